// WatchState: what the commands of `watch` have applied, in memory and in the file of --state.
//
// The file is a log of lines, with keys as key_text.h escapes them:
//
//     bruit-agent watch 1 DATABASE PATTERN
//     ? KEY         a command for the key has started
//     = HASH KEY    a command has applied the value with this hash
//     - KEY         a command has applied the delete
//
// The process locks FILE.lock, because it replaces FILE when that has grown.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/locked_file.h"

namespace bruit::agent {

// The functions throw std::runtime_error with a message for the user.
class WatchState {
 public:
  // The hash of each applied value. Nothing stands for a command that may have run in part.
  using Applied = std::map<std::string, std::optional<std::uint64_t>, std::less<>>;

  explicit WatchState(const WatchOptions& options);

  const Applied& applied() const { return applied_; }
  // Null stands for an absent key, here and below.
  bool has_applied(std::string_view key, const std::string* value) const;
  // It waits for the disk, or after a power failure a key could stay applied without a record.
  void mark(const std::string& key);
  void record(const std::string& key, const std::string* value);
  // Null without a file.
  const LockedFile* lock() const { return lock_ ? &*lock_ : nullptr; }

 private:
  void load();
  bool load_line(std::string_view line);
  void append(const std::string& line);
  void rewrite();
  [[noreturn]] void fail(std::string_view action) const;

  std::string path_, header_;
  std::optional<LockedFile> lock_;
  Descriptor file_;
  std::size_t lines_ = 0;
  Applied applied_;
};

}  // namespace bruit::agent
