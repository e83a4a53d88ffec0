// Disk: an undo log of the writes that no sync has covered, so that a power cut can lose them.
//
// It covers the contents and sizes of files. Changes of directories, truncations and writes through
// a mapping are durable at once, so the model errs towards losing less.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "bruit/platform/descriptor.h"

namespace bruit::platform::sandbox {

class Disk {
 public:
  // A sync covers the writes that were made before it began.
  struct Sync {
    ino_t inode = 0;  // 0 for all files
    std::uint64_t writes = 0;
  };

  // Call this before a write to the file that `path` opens. No offset means an append. Returns
  // false if the file cannot be read, so that the write cannot be undone.
  bool note_write(ino_t inode, const std::string& path, std::optional<off_t> offset,
                  std::size_t size);
  Sync begin_sync(ino_t inode) const { return {inode, writes_}; }
  void complete(const Sync& sync);
  // Returns how many writes were undone. Throws std::runtime_error.
  std::size_t cut_power();

 private:
  struct Write {
    std::uint64_t number = 0;
    off_t size_before = 0;
    off_t offset = 0;
    std::string bytes_before{};
  };
  struct File {
    Descriptor descriptor;     // It also keeps the inode from being reused.
    std::deque<Write> writes;  // `size_before` never descends.
  };

  // Returns the size of the file, beyond which a truncation has made the log obsolete.
  static off_t follow_truncation(File& file);

  std::map<ino_t, File> files_;
  std::uint64_t writes_ = 0;
};

}  // namespace bruit::platform::sandbox
