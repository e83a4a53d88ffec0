// Text files that may be compressed with gzip (RFC 1952), have a byte order mark, or be in UTF-16.
#pragma once

#include <cstdint>
#include <istream>
#include <memory>
#include <stdexcept>
#include <string>

#include "bruit/workbench/history/input_limits.h"

namespace bruit::workbench {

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
