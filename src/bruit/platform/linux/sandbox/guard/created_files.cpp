#include "bruit/platform/linux/sandbox/guard/created_files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "bruit/platform/linux/proc_file.h"
#include "bruit/platform/linux/sandbox/host/extended_status.h"
#include "bruit/platform/linux/sandbox/throw_error.h"
#include "bruit/platform/private_files.h"

namespace bruit::platform {

std::string ledger_of_created_files() {
  static const Descriptor ledger(
      static_cast<int>(::syscall(SYS_memfd_create, "created files", MFD_CLOEXEC)));
  return proc_directory(::getpid()) + "/fd/" + std::to_string(ledger.get());
}

namespace sandbox {

CreatedFiles::CreatedFiles(std::string ledger)
    : path_(std::move(ledger)), ledger_(::open(path_.c_str(), O_RDWR | O_APPEND | O_CLOEXEC)) {
  if (!ledger_.is_open()) throw_error("cannot open the list of created files");
}

CreatedFiles::Identity CreatedFiles::identity_of(const Descriptor& file) {
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) throw_error("has a file that bruit cannot examine");
  ExtendedStatus extended{};
  ::syscall(SYS_statx, file.get(), "", AT_EMPTY_PATH, ExtendedStatus::has_birth, &extended);
  if ((extended.mask & ExtendedStatus::has_birth) == 0) extended.birth = {};
  return {status.st_dev, status.st_ino, static_cast<std::uint64_t>(extended.birth.seconds),
          extended.birth.nanoseconds};
}

Descriptor CreatedFiles::lock() const {
  Descriptor locked(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  while (::flock(locked.get(), LOCK_EX) != 0) {
    if (errno != EINTR) throw_error("cannot lock the list of created files");
  }
  return locked;
}

void CreatedFiles::add(const Descriptor& file, bool is_visible_to_others) {
  const Identity identity = identity_of(file);
  known_.insert(identity);
  if (is_visible_to_others && ::write(ledger_.get(), &identity, sizeof identity) < 0) {
    throw_error("cannot extend the list of created files");
  }
}

bool CreatedFiles::contain(const Descriptor& file) {
  const Identity wanted = identity_of(file);
  if (known_.contains(wanted)) return true;
  const Descriptor locked = lock();
  for (Identity next{}; ::pread(ledger_.get(), &next, sizeof next, read_bytes_) == sizeof next;
       read_bytes_ += sizeof next) {
    known_.insert(next);
  }
  return known_.contains(wanted);
}

void CreatedFiles::make_directories(const std::filesystem::path& path) {
  const Descriptor locked = lock();
  std::filesystem::path directory;
  for (const std::filesystem::path& name : path) {
    if (std::error_code ignored; !std::filesystem::create_directory(directory /= name, ignored))
      continue;
    add(Descriptor(::open(directory.c_str(), O_PATH | O_CLOEXEC)), /*is_visible_to_others=*/true);
  }
}

}  // namespace sandbox
}  // namespace bruit::platform
