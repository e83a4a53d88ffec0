#include "bruit/search/jobs/warm_starts.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cstdlib>

namespace bruit::workbench {

WarmStarts::WarmStarts(const std::filesystem::path& folder) {
  std::string name = folder / "warm-starts-XXXXXX";
  file_ = platform::Descriptor(::mkstemp(name.data()));
  if (!file_.is_open()) return;
  ::unlink(name.c_str());
  ::fcntl(file_.get(), F_SETFD, FD_CLOEXEC);
}

std::string WarmStarts::path() const {
  if (!file_.is_open()) return {};
  return fmt::format("/proc/{}/fd/{}", ::getpid(), file_.get());
}

}  // namespace bruit::workbench
