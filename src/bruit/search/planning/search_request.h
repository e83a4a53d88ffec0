// SearchRequest: what a user asks of a search, as plain data. A field that is empty or unset leaves
// the choice to planning.h.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/options/sandbox_request.h"

namespace bruit::workbench {

// What one word of --kinds stands for.
struct NamedKinds {
  std::vector<FaultKind> kinds{};
  // The word is `chaos` or `all`, so a search without virtual time omits the kinds that need it.
  bool is_optional = false;
  bool is_all = false;  // For an application, the word also stands for the kinds of sockets.
};

struct SearchRequest {
  enum class Time : std::uint8_t { any, virtual_time, skip_waiting, real_time };

  // --- The subject, which is a built-in strategy if the request has neither of the first two ---

  std::string program{};
  std::shared_ptr<const Application> application{};
  std::vector<std::string> arguments{};
  bool has_node_directories = false;  // One of the arguments has {node}.
  SandboxRequest sandbox{};

  // --- The tests ---

  std::uint64_t seed = 0;
  std::optional<Workload> workload{};
  std::string challenge{};  // the name of a single one
  std::optional<std::uint32_t> nodes_max{};
  std::optional<std::uint32_t> exact_nodes{};
  // The list is empty for `none`.
  std::optional<std::vector<NamedKinds>> kinds{};
  std::vector<std::string> kind_words{};  // of --kinds
  bool skips_initial_sync = false;
  std::optional<std::uint64_t> event_limit{};
  Time time = Time::any;
  bool can_skip_waiting = true;  // The system shows whether a process waits.
  // Only counts bound the search, so it must not depend on the speed of the machine.
  bool is_counted = false;

  // --- The verdict ---

  std::string consistency_models{};
  bool strict = false;
  bool complete = true;
  std::vector<std::string> fails_on{};
  std::vector<std::string> ignored{};  // as SearchPolicy::ignored

  bool are_kinds_from_file() const { return application && kind_words.empty(); }
  bool is_of_strategy() const { return program.empty() && !application; }
  bool allows_virtual_time() const {
    return !is_of_strategy() && (time == Time::any || time == Time::virtual_time);
  }
  // Whether the tests with HuntTime::usual skip idle time.
  bool skips_waiting() const { return time != Time::real_time && can_skip_waiting; }
};

}  // namespace bruit::workbench
