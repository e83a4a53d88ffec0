// Identities: which process had which member id and when. It checks that of two processes with one
// id, the one that connected earlier keeps it, unless the two connected within two seconds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/core/member.h"
#include "bruit/core/time.h"

namespace bruit::workbench {

class Identities {
 public:
  explicit Identities(std::size_t node_count) : current_(node_count), saved_(node_count) {}

  // From now on a clock may run fast or slow by this fraction.
  void on_drift(double drift) { drift_ = drift; }
  void on_start(std::uint32_t node, core::NodeId id, core::Time now);
  void on_stop(std::uint32_t node, core::Time now);
  void on_connected(std::uint32_t node, core::Time now);
  void on_snapshot(std::uint32_t node, core::Time now);
  void on_revert(std::uint32_t node, core::Time now);
  // Returns what is wrong, as a predicate whose subject is the node.
  std::optional<std::string> on_new_id(std::uint32_t node, core::NodeId id, core::Time now);

 private:
  // The time for which one process had one id.
  struct Tenure {
    std::uint32_t node = 0;
    core::NodeId id;
    core::Time began;
    std::optional<core::Time> connected{};
    core::Time ended = core::Time::max();
  };

  void begin(const Tenure& tenure);

  double drift_ = 0;
  std::vector<Tenure> tenures_;
  std::vector<std::size_t> current_;  // by node: its latest tenure
  std::vector<Tenure> saved_;         // by node: that of its snapshot, which ends at the snapshot
};

}  // namespace bruit::workbench
