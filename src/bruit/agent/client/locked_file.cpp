#include "bruit/agent/client/locked_file.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <filesystem>
#include <stdexcept>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/stop_request.h"

namespace bruit::agent {
namespace {

// The bytes whose record locks the owner and its running command hold. A process keeps such a lock
// across exec but does not pass it to its children, so no daemon inherits it.
constexpr off_t owner_byte = 0;
constexpr off_t command_byte = 1;

struct flock lock_of(off_t byte) {
  struct flock lock{};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  lock.l_start = byte;
  lock.l_len = 1;
  return lock;
}

}  // namespace

LockedFile::LockedFile(const std::string& path, std::string_view title, std::string_view role)
    : file_(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)) {
  if (!file_.is_open())
    throw std::runtime_error(fmt::format("cannot open {}: {}", title, last_error()));
  if (!try_lock()) {
    throw std::runtime_error(
        fmt::format("{} is in use by another process. Give each {} its own file", title, role));
  }
  await_command(role);
}

bool LockedFile::try_lock() const {
  struct flock wanted = lock_of(owner_byte);
  // An owner that was just killed may not have exited yet.
  for (int attempt = 0; attempt < 20; ++attempt) {
    if (::fcntl(file_.get(), F_SETLK, &wanted) == 0) return true;
    if (errno != EACCES && errno != EAGAIN) return true;  // The file system has no locks.
    pause_for(std::chrono::milliseconds(50));
  }
  return false;
}

// If that command ended after the next ones, an older value would take effect last.
void LockedFile::await_command(std::string_view role) const {
  for (int attempt = 0;; ++attempt) {
    struct flock held = lock_of(command_byte);
    if (::fcntl(file_.get(), F_GETLK, &held) != 0 || held.l_type == F_UNLCK) return;
    if (attempt == 10) {
      report(fmt::format("waiting for the previous {}'s command, process {}", role, held.l_pid));
    }
    pause_for(std::chrono::milliseconds(50));
  }
}

void LockedFile::lock_as_command() const {
  // Closing any descriptor of the file releases the lock, and scripts use the numbers below 10.
  const int kept = ::fcntl(file_.get(), F_DUPFD, 10);
  ::close(file_.get());
  struct flock wanted = lock_of(command_byte);
  ::fcntl(kept, F_SETLK, &wanted);
}

}  // namespace bruit::agent
