#include "bruit/search/jobs/warm_starts.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cstdlib>
#include <utility>

#include "bruit/sandbox/tapes.h"

namespace bruit::workbench {
namespace {

platform::Descriptor create_file_in(const std::filesystem::path& folder) {
  std::string name = folder / "warm-starts-XXXXXX";
  platform::Descriptor file(::mkostemp(name.data(), O_CLOEXEC));
  if (file.is_open()) ::unlink(name.c_str());
  return file;
}

}  // namespace

WarmStarts::WarmStarts(const std::filesystem::path& folder)
    : folder_(folder), file_(create_file_in(folder)) {}

// The tests that run keep the file that they have opened, and path() stays the same.
void WarmStarts::make_room_for(std::uint64_t seed) {
  if (std::exchange(seed_, seed) == seed || !file_.is_open() ||
      std::cmp_less(::lseek(file_.get(), 0, SEEK_END), sandbox::tape_bytes_max / 4)) {
    return;
  }
  ::dup2(create_file_in(folder_).get(), file_.get());
  ::fcntl(file_.get(), F_SETFD, FD_CLOEXEC);
}

std::string WarmStarts::path() const {
  if (!file_.is_open()) return {};
  return fmt::format("/proc/{}/fd/{}", ::getpid(), file_.get());
}

}  // namespace bruit::workbench
