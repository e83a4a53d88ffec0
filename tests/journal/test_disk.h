// TestDisk: a disk in memory, as SQLite sees one, that can be full and can lose its power.
//
// What was not synced when the power went is there, or not, or there in part: each write for
// itself, so that later ones may have come and earlier ones not.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace bruit::journal {

class TestDisk {
 public:
  TestDisk();
  ~TestDisk();
  TestDisk(const TestDisk&) = delete;
  TestDisk& operator=(const TestDisk&) = delete;

  // For JournalFile.
  const char* name() const { return name_.c_str(); }

  // The file is there, and synced.
  void add_file(const std::string& name, const std::string& bytes) {
    files_[name] = std::make_shared<Content>(Content{bytes, bytes, {}});
  }

  const std::string& file(const std::string& name) const { return files_.at(name)->now; }

  struct Traffic {
    std::uint64_t reads = 0;   // calls
    std::uint64_t writes = 0;  // calls
    std::uint64_t bytes_written = 0;
  };
  // Returns the traffic since the previous call.
  Traffic take_traffic() { return std::exchange(traffic_, {}); }

  // Writes of blocks, syncs, truncations and deletions so far.
  std::uint64_t steps() const { return steps_; }
  // The syncs that did not ask for F_FULLFSYNC, where a system has that.
  std::uint64_t weak_syncs() const { return weak_syncs_; }
  // The power goes at that step: it and all after it fail.
  void cut_at(std::uint64_t step) { cut_at_ = step; }
  // What survived is there again. Who had files open must have closed them.
  void power_on(std::uint64_t seed);

  // Syncs fail, and nobody knows what of the writes before them comes to stay.
  void fail_syncs(bool fail) { syncs_fail_ = fail; }

  // Files together hold at most so much.
  void limit(std::uint64_t bytes) { limit_ = bytes; }

 private:
  struct Change {
    std::int64_t offset = 0;
    std::string bytes;
    bool truncates = false;  // to `offset`
  };
  struct Content {
    std::string now;
    std::string synced;
    std::vector<Change> unsynced;
  };
  struct File;
  struct Methods;

  bool has_power() const { return steps_ < cut_at_; }
  bool step() { return ++steps_ < cut_at_ || cut_at_ == never; }
  static void apply(const Change& change, std::size_t length, std::string& content);

  static constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();
  std::string name_;
  sqlite3_vfs vfs_{};
  std::map<std::string, std::shared_ptr<Content>> files_;
  Traffic traffic_;
  std::uint64_t steps_ = 0;
  std::uint64_t weak_syncs_ = 0;
  std::uint64_t cut_at_ = never;
  std::uint64_t limit_ = never;
  bool syncs_fail_ = false;
};

}  // namespace bruit::journal
