// CommitCount: a small file beside a journal with the number of its latest transaction.
//
// A write-ahead log that has lost its end looks like one whose writer was killed earlier, so the
// evidence must be outside the log. The file is written after each commit and never synced. It is
// therefore exact after a kill, can lag after a power cut, and is never ahead of an intact journal.
#pragma once

#include <cstdint>
#include <filesystem>

namespace bruit::journal {

// The journal's lock protects the file. Errors are ignored, since a journal works without it.
class CommitCount {
 public:
  explicit CommitCount(const std::filesystem::path& journal);
  // Removes the file if store() has opened it: a clean end leaves no write-ahead log.
  ~CommitCount();
  CommitCount(const CommitCount&) = delete;
  CommitCount& operator=(const CommitCount&) = delete;

  // `salt` identifies the journal. Returns zero if the file is absent, damaged or another
  // journal's.
  std::uint64_t load(std::uint64_t salt) const;
  void store(std::uint64_t salt, std::uint64_t count);

 private:
  std::filesystem::path file_;
  int descriptor_ = -1;
};

}  // namespace bruit::journal
