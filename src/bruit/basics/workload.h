// Workload: what the clients of a test do, and how many of their operations must succeed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace bruit::workbench {

// workbench/workloads/ has a file for each.
enum class Workload : std::uint8_t {
  broadcast,
  echo,
  unique_ids,
  g_set,
  g_counter,
  pn_counter,
  lin_kv,
  kafka,
  txn_list_append,
  txn_rw_register,
  application  // It has no name for --workload, because --app selects it.
};
// lin-kv gives each key to a group of two clients for each node (Maelstrom, workload/lin_kv.clj).
constexpr std::uint32_t fewest_clients_per_node(Workload workload) {
  return workload == Workload::lin_kv ? 2 : 1;
}
constexpr bool has_transactions(Workload workload) {
  return workload == Workload::txn_list_append || workload == Workload::txn_rw_register;
}
// One request reads what a client has stored. A log needs a series of polls.
constexpr bool can_read_back(Workload workload) {
  return workload != Workload::echo && workload != Workload::unique_ids &&
         workload != Workload::kafka && workload != Workload::application;
}
// After the load the network heals, nodes recover, and then each client reads once more.
constexpr bool has_final_reads(Workload workload) {
  switch (workload) {
    case Workload::broadcast:
    case Workload::g_set:
    case Workload::g_counter:
    case Workload::pn_counter:
    case Workload::kafka:
    case Workload::application:
      return true;
    case Workload::echo:
    case Workload::unique_ids:
    case Workload::lin_kv:
    case Workload::txn_list_append:
    case Workload::txn_rw_register:
      return false;
  }
  return false;
}

std::string_view to_string(Workload workload);
std::optional<Workload> parse_workload(std::string_view name);
// The names that parse_workload() accepts, in the order of the enumeration.
std::vector<std::string> workload_list();

// What --availability asks for.
struct NoAvailabilityGoal {
  friend bool operator==(const NoAvailabilityGoal&, const NoAvailabilityGoal&) = default;
};
// Every operation must succeed.
struct TotalAvailability {
  friend bool operator==(const TotalAvailability&, const TotalAvailability&) = default;
};
struct AvailabilityFraction {
  double at_least = 0;  // 0 to 1
  friend bool operator==(const AvailabilityFraction&, const AvailabilityFraction&) = default;
};
using AvailabilityGoal = std::variant<NoAvailabilityGoal, TotalAvailability, AvailabilityFraction>;

}  // namespace bruit::workbench
