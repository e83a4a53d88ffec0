#include "bruit/basics/workload.h"

#include <algorithm>
#include <array>
#include <cstddef>

namespace bruit::workbench {
namespace {

// In the order of Workload.
constexpr auto workload_names = std::to_array<std::string_view>(
    {"broadcast", "echo", "unique-ids", "g-set", "g-counter", "pn-counter", "lin-kv", "kafka",
     "txn-list-append", "txn-rw-register"});
static_assert(workload_names.size() == static_cast<std::size_t>(Workload::application));

}  // namespace

std::string_view to_string(Workload workload) {
  if (workload == Workload::application) return "application";
  return workload_names.at(static_cast<std::size_t>(workload));
}

std::optional<Workload> parse_workload(std::string_view name) {
  const auto found = std::ranges::find(workload_names, name);
  if (found == workload_names.end()) return std::nullopt;
  return static_cast<Workload>(found - workload_names.begin());
}

std::vector<std::string> workload_list() { return {workload_names.begin(), workload_names.end()}; }

}  // namespace bruit::workbench
