// ImportFile: the keys of an export, line by line. It can be read twice, because input that is no
// regular file is first copied to a temporary one.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/agent/client/backup/key_line.h"
#include "bruit/agent/client/system_calls.h"

namespace bruit::agent {

// Every function throws std::runtime_error with a message for the user.
class ImportFile {
 public:
  // An empty path stands for standard input.
  explicit ImportFile(const std::string& path);

  // Whether the file has keys and nothing else. Its last line may be cut off, as that of a failed
  // export is. It reads the whole file, and does not throw.
  bool is_export();

  // Returns nothing at the end.
  std::optional<SavedKey> next();
  // It precedes the first next().
  void rewind();
  // Of the latest key.
  std::size_t line() const { return line_; }
  // Such as "keys.jsonl, line 7".
  std::string place_of(std::size_t line) const;

 private:
  std::size_t read_more();
  void copy_to_temporary_file();
  std::optional<std::string_view> next_line();
  [[noreturn]] void fail(std::string_view action) const;

  std::string title_;
  Descriptor file_;
  off_t start_ = 0;
  std::string buffer_;
  std::size_t consumed_ = 0;
  std::size_t line_ = 0;
  bool is_cut_off_ = false;  // the latest line starts as one of `export` does, but has no end
};

}  // namespace bruit::agent
