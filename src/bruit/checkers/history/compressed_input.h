// Text files that may be compressed with gzip (RFC 1952), or have a byte order mark.
#pragma once

#include <cstddef>
#include <cstdint>
#include <istream>
#include <memory>
#include <stdexcept>
#include <string>

namespace bruit::workbench {

// Limits on stored files, in bytes after decompression. docs/workbench/histories.md lists them for
// users.

// A history or a trace.
inline constexpr std::uint64_t input_size_max = std::uint64_t{4} << 30U;
// A file that is parsed as a whole, such as results.edn.
inline constexpr std::uint64_t results_size_max = std::uint64_t{256} << 20U;
// One entry of a history or one line of a trace. Twice the longest line that a node may print.
inline constexpr std::size_t entry_size_max = std::size_t{128} << 20U;
// Entries (invocations and completions) of a history. Transactions are stored more compactly.
inline constexpr std::uint64_t history_entries_max = 4'000'000;
inline constexpr std::uint64_t txn_history_entries_max = 16'000'000;

// A file that cannot be opened, or that ends or is damaged within its compressed data. what() says
// why, without the file's name.
class InputError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// The compressed data end too early, as those of a process that was killed. All that is there has
// been read.
class InputCutShort : public InputError {
 public:
  using InputError::InputError;
};

// The content of the file as UTF-8. Throws InputError here, or later from the stream's operations,
// if the file is damaged or has more than `size_max` bytes after decompression. A regular file that
// is too large is refused here, before any of it is parsed.
std::unique_ptr<std::istream> open_input(const std::string& path,
                                         std::uint64_t size_max = input_size_max);

// The same content as one string.
std::string read_input(const std::string& path, std::uint64_t size_max);

}  // namespace bruit::workbench
