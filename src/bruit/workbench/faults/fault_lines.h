// The line of each fault in a schedule, without its time. scenario_text.h shows the lines, and
// declares the to_text() that writes them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

// What the lines of one schedule share.
struct FaultContext {
  // `nodes` outlives the object.
  explicit FaultContext(std::span<const std::string> nodes);

  std::span<const std::string> names;
  std::unordered_map<std::string_view, std::uint32_t> numbers;  // positions in `names`
  std::size_t partition_bytes = 0;  // the memory of the partitions that have been read
};

// `words` come from schedule_words() and begin with the keyword. Throws std::invalid_argument.
Fault read_fault(std::span<const std::string_view> words, FaultContext& context);
// The same for a line of a history, which may also report that a member has left.
Fault read_reported_fault(std::span<const std::string_view> words, FaultContext& context);

}  // namespace bruit::workbench
