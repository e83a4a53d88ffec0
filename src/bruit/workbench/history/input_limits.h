// Limits on the stored files that the workbench reads. Sizes count the bytes after decompression.
// docs/histories.md lists them for users; edn.h and maelstrom/json.h limit the nesting.
#pragma once

#include <cstddef>
#include <cstdint>

namespace bruit::workbench {

// A history or a trace.
inline constexpr std::uint64_t input_size_max = std::uint64_t{4} << 30U;
// A file that is parsed as a whole, such as results.edn.
inline constexpr std::uint64_t results_size_max = std::uint64_t{256} << 20U;
// One entry of a history or one line of a trace. Twice the longest line that a node may print.
inline constexpr std::size_t entry_size_max = std::size_t{128} << 20U;
// Entries (invocations and completions) of a history. Transactions are stored more compactly.
inline constexpr std::uint64_t history_entries_max = 4'000'000;
inline constexpr std::uint64_t txn_history_entries_max = 32'000'000;

}  // namespace bruit::workbench
