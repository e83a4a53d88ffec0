// NamedOperation: an operation that a verdict names, with all that is needed to show it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/speakers.h"

namespace bruit::workbench {

// Times count from the start of the load.
struct NamedOperation {
  std::uint64_t index = 0;  // of its last entry in history.edn
  std::string label{};      // "T1"; empty if the verdict has no name for it
  std::int64_t process = 0;
  std::string node{};
  Duration invoked{};
  std::optional<Duration> completed{};
  std::string text{};  // "read [0 3] -> ok"

  Duration end() const { return completed.value_or(invoked); }
};

// The first few operations that `cited` names by either of their entries, each once and in that
// order. Linear in the history for each of them.
std::vector<NamedOperation> name_operations(std::span<const Citation> cited, const History& history,
                                            const Speakers& speakers);

// "write [0 3] -> ok", "read [0 nil] -> failed :key-does-not-exist". `last` is the completion of an
// operation, or else its invocation.
std::string describe_operation(const Op& last, const History& history);

}  // namespace bruit::workbench
