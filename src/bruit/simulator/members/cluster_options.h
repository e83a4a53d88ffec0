// ClusterOptions: the options of the members of a simulated open cluster.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "bruit/core/keys/options.h"
#include "bruit/core/strategy_options.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

struct ClusterOptions {
  // They apply to every member that runs on one machine.
  struct Machine {
    core::RoundsOptions rounds;
    std::optional<Duration> journal_sync{};  // how long a write takes; no journal without it
    bool avoids_hub = false;                 // the same in each of its runs
  };

  std::vector<Machine> machines;
  Duration remove_after{};
  // The host appends this many bytes to each value of a client, and removes them on delivery.
  std::size_t value_padding = 0;
  std::optional<core::keys::Options> keys{};  // set if clients write keys
  bool shares_one_name = false;               // as the only seed; it lists every running process
  // Unless they are set, the members have the defaults of core::Member::Options.
  std::optional<Duration> key_wait_max{}, write_timeout{};
};

// Returns the options that `test` and `rounds` give. With EnvironmentOptions::random_options the
// seed determines the retention, the journals, `remove_after`, the sizes of values and messages,
// and the number of origins that an exchange lists, the limits of the keys' messages, the seeds,
// how long a member waits for keys and for its journal, and which members avoid the hub. A
// machine's options do not depend on later machines.
ClusterOptions cluster_options(const TestOptions& test, const core::RoundsOptions& rounds);

}  // namespace bruit::workbench
