// AnyWorkload: the workloads whose histories bruit can check.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "bruit/workbench/options/options.h"

namespace bruit::workbench {

// Jepsen's workloads that Maelstrom lacks. bruit checks their histories, but does not run them.
enum class JepsenWorkload : std::uint8_t { set, set_full, counter, bank, mutex, queue };

using AnyWorkload = std::variant<Workload, JepsenWorkload>;

std::string_view workload_name(AnyWorkload workload);
std::vector<AnyWorkload> all_workloads();
std::vector<std::string> all_workload_names();
// Also accepts Jepsen's names for lin-kv: register and cas-register.
std::optional<AnyWorkload> parse_any_workload(std::string_view name);

// The values of :f that the checker of `workload` understands.
std::span<const std::string_view> operations_of(AnyWorkload workload);
bool is_operation_of(AnyWorkload workload, std::string_view f);

}  // namespace bruit::workbench
