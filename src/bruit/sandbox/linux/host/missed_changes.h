// MissedChanges: notices when private files make one host, which runs the steps, and any other host
// see different contents at one path.
//
// A host misses a change if it reads or executes a file that a host of the other side has changed.
// A stat() does not count, because test runners and loggers examine files that they never read. For
// the same reason a listing counts only on the other hosts. Two of those never miss each other's
// changes, since replicas keep their own data under one name.
//
// A host *owns* a file that it has created or truncated, and may always execute that. It may read
// it unless the other side has since given the file other contents. Both sides can so build one
// program, whereas a log that `setup` has emptied does not hide a service's errors from the check.
//
// Paths are those of the machine.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "bruit/sandbox/private_files.h"

namespace bruit::sandbox {

struct Machine;
class View;

class MissedChanges {
 public:
  enum class Reading : std::uint8_t {
    plain,
    creating,  // It would create a missing file, such as a lock, so an empty one is the same as
               // none.
    executing,
  };

  // Without this call, no change is ever missed.
  void compare_with(std::uint32_t host) { step_host_ = host; }
  const std::optional<UnsharedFile>& first() const { return first_; }
  bool are_opposed(std::uint32_t host, std::uint32_t other) const {
    return step_host_ && (host == step_host_) != (other == step_host_);
  }

  // Call these before the host's system call runs.
  void on_read(const Machine& machine, const std::string& path, Reading reading = Reading::plain);
  void on_listing(const Machine& machine, const std::string& directory);
  // Hosts often create the same directory. So opening one counts only if the machine lacks it, in
  // which case no listing follows.
  void on_open_directory(const Machine& machine, const std::string& path);
  void on_change(const Machine& machine, const std::string& path);
  // The host creates or truncates the file, or else removes it.
  void on_replacement(const Machine& machine, const std::string& path, bool is_removal);
  void on_rename(const Machine& machine, const std::string& from, const std::string& to);
  // The host opens the file so that it could read it.
  void expect_reads(const Machine& machine, const std::string& path);

  // A change may come after the reader has opened the file. So each read() of a file counts that
  // one side has opened for reading and the other for writing. Most tests have no such file.
  bool has_contested_files() const { return !contested_.empty(); }
  bool is_contested(const std::string& path) const { return contested_.contains(path); }

 private:
  struct Users {
    std::set<std::uint32_t> readers;
    std::set<std::uint32_t> writers;
    // For each owner: View::hash_of_copy() of each opposed host when it became that, unless zero.
    std::map<std::uint32_t, std::map<std::uint32_t, std::size_t>> owners;
    // By host: the change that its copy lacks, if it has got this name by a rename.
    std::map<std::uint32_t, UnsharedFile> renamed;
  };

  std::optional<UnsharedFile> change_missed_by(const Machine& machine, const std::string& path,
                                               Reading reading) const;
  // Null for the host of the steps itself, and if that has changed nothing.
  const View* changed_view_of_steps(const Machine& machine) const;
  void note_contest(const Machine& machine, const std::string& path,
                    const std::set<std::uint32_t>& others);

  std::optional<std::uint32_t> step_host_;
  std::optional<UnsharedFile> first_;
  std::map<std::string, Users> users_;
  std::set<std::string> contested_;
};

}  // namespace bruit::sandbox
