// OutsideLog: the uses of files outside the hosts' own directories, by their paths.
#pragma once

#include <cstdint>
#include <ctime>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/host/missed_changes.h"
#include "bruit/sandbox/outside_files.h"
#include "bruit/sandbox/private_files.h"

namespace bruit::sandbox {

struct Machine;
struct Thread;

class OutsideLog {
 public:
  // Call this before each system call of a host runs.
  void on_call(const Machine& machine, const Thread& thread);
  // The same for an open() of an absolute path with these flags, which change nothing.
  void on_lookup(const Machine& machine, const std::string& path, int flags);
  void on_listing(const Machine& machine, const std::string& directory);

  MissedChanges& missed_changes() { return missed_changes_; }
  const MissedChanges& missed_changes() const { return missed_changes_; }

  // `began` is the start of the test, on the clock that dates files.
  OutsideFiles files(std::timespec began) const;
  std::vector<UnsharedFile> unshared_files() const;
  std::vector<std::string> uncompiled_modules(std::uint32_t host) const;

 private:
  enum class Access : std::uint8_t {
    examine,  // as by stat()
    read,
    execute,
    list,
    change,
    replace,  // It creates the file, or discards its contents.
    remove,
  };
  struct Use {
    bool was_read = false;  // as it was before the test
    bool is_replaced = false;
    bool is_written = false;
  };
  // The hosts that have used a path, whether they have their own copy of it or not.
  struct Users {
    std::set<std::uint32_t> examiners;
    std::set<std::uint32_t> readers;
    std::set<std::uint32_t> copy_writers;
    std::set<std::uint32_t> copy_owners;  // They have replaced or removed their copy.
  };

  // Returns whether the access concerns the real file.
  bool note_user(const Machine& machine, const std::string& path, Access access);
  std::set<std::uint32_t> readers_of(const std::string& path, const Users& users) const;
  bool is_listed_for_output(const std::string& directory, std::uint32_t host) const;
  void on_open(const Machine& machine, const Thread& thread);
  // The first also tells `missed_changes_`. Both ignore an empty path.
  void note(const Machine& machine, const std::string& path, Access access);
  void record(const Machine& machine, const std::string& path, Access access);
  void on_rename(const Machine& machine, const std::string& from, const std::string& to);
  void on_use_of_descriptor(const Machine& machine, const Thread& thread, Access access);

  MissedChanges missed_changes_;
  std::map<std::string, Use> uses_;
  std::map<std::string, Users> users_;
  std::map<std::string, std::set<std::uint32_t>> listed_;                // with the hosts
  std::map<std::uint32_t, std::set<std::string>> uncompiled_in_images_;  // sources, by host
};

}  // namespace bruit::sandbox
