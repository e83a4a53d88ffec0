#include "bruit/agent/client/backup/export_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>
#include <stdexcept>

#include "bruit/agent/client/stop_request.h"
#include "bruit/agent/protocol/limits.h"

namespace bruit::agent {

ExportFile::ExportFile(const std::string& path) : title_(path.empty() ? "standard output" : path) {
  struct stat status{};
  if (path.empty() || path == "/dev/stdout") {
    close_output_to_others(S_IRWXU);
    file_ = Descriptor(::dup(STDOUT_FILENO));
  } else if (::stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode)) {
    file_ = Descriptor(::open(path.c_str(), O_WRONLY));
  } else {
    // A symbolic link stays, and its target is replaced.
    std::error_code error;
    const std::filesystem::path resolved = std::filesystem::canonical(path, error);
    target_ = error ? path : resolved.string();
    temporary_ = target_ + ".partial-XXXXXX";
    file_ = Descriptor(::mkstemp(temporary_.data()));
  }
  if (!file_.is_open()) fail();
}

ExportFile::~ExportFile() {
  if (!temporary_.empty()) ::unlink(temporary_.c_str());
}

void ExportFile::write(std::string_view line) {
  constexpr std::size_t buffer_bytes_max = 256 * kibibyte;
  buffer_ += line;
  // The end of the last line stays behind, so that `import` refuses an export that has failed.
  constexpr std::size_t withheld_bytes = std::string_view("}\n").size();
  if (buffer_.size() >= buffer_bytes_max) flush(buffer_.size() - withheld_bytes);
}

void ExportFile::flush(std::size_t bytes) {
  for (std::string_view rest(buffer_.data(), bytes); !rest.empty();) {
    throw_if_stop_requested();
    const auto size = ::write(file_.get(), rest.data(), rest.size());
    if (size < 0 && errno != EINTR) fail();
    if (size > 0) rest.remove_prefix(static_cast<std::size_t>(size));
  }
  buffer_.erase(0, bytes);
}

void ExportFile::finish() {
  flush(buffer_.size());
  if (temporary_.empty()) return;
  if (!platform::rename_durably(file_, temporary_, target_)) fail();
  temporary_.clear();
}

void ExportFile::fail() const {
  throw std::runtime_error(fmt::format("cannot write {}: {}", title_, last_error()));
}

}  // namespace bruit::agent
