#include "bruit/agent/protocol/log_priority.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdlib>

namespace bruit::agent {
namespace {

// A process whose output was redirected still inherits the variable, so systemd.exec(5) says to
// compare it with the stream.
bool is_error_stream_journal() {
  const char* const named = std::getenv("JOURNAL_STREAM");
  struct stat stream{};
  return named != nullptr && ::fstat(STDERR_FILENO, &stream) == 0 &&
         fmt::format("{}:{}", stream.st_dev, stream.st_ino) == named;
}

}  // namespace

std::string_view priority_prefix(LogPriority priority) {
  static const bool is_journal = is_error_stream_journal();
  constexpr std::array<std::string_view, 3> prefixes{"<6>", "<4>", "<3>"};
  return is_journal ? prefixes.at(static_cast<std::size_t>(priority)) : "";
}

}  // namespace bruit::agent
