#include "bruit/agent/client/cursor_file.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "bruit/agent/client/stop_request.h"

namespace bruit::agent {
namespace {

// The bytes whose record locks a subscriber and its running command hold. A process keeps such a
// lock across exec but does not pass it to its children, so no daemon inherits it.
constexpr off_t subscriber_byte = 0;
constexpr off_t command_byte = 1;

struct flock lock_of(off_t byte) {
  struct flock lock {};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  lock.l_start = byte;
  lock.l_len = 1;
  return lock;
}

}  // namespace

CursorFile::CursorFile(std::string path, std::string topic)
    : path_(std::move(path)),
      topic_(std::move(topic)),
      file_(::open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666)) {
  if (!file_) {
    throw std::runtime_error(fmt::format("cannot open the cursor {}: {}", path_, last_error()));
  }
  lock();
  await_command();
  load();
}

void CursorFile::lock() {
  struct flock wanted = lock_of(subscriber_byte);
  // A subscriber that was just killed may not have exited yet.
  for (int attempt = 0; attempt < 20; ++attempt) {
    if (::fcntl(file_.get(), F_SETLK, &wanted) == 0) return;
    if (errno != EACCES && errno != EAGAIN) return;  // The file system has no locks.
    pause_for(std::chrono::milliseconds(50));
  }
  throw std::runtime_error(fmt::format(
      "the cursor {} is in use by another process. Give each subscriber its own file", path_));
}

// If that command ended after the next ones, an older value would take effect last.
void CursorFile::await_command() const {
  for (int attempt = 0;; ++attempt) {
    struct flock held = lock_of(command_byte);
    if (::fcntl(file_.get(), F_GETLK, &held) != 0 || held.l_type == F_UNLCK) return;
    if (attempt == 10) {
      report(fmt::format("waiting for the previous subscriber's command, process {}", held.l_pid));
    }
    pause_for(std::chrono::milliseconds(50));
  }
}

void CursorFile::lock_as_command() const {
  // Closing any descriptor of the file releases the lock, and scripts use the numbers below 10.
  const int kept = ::fcntl(file_.get(), F_DUPFD, 10);
  ::close(file_.get());
  struct flock wanted = lock_of(command_byte);
  ::fcntl(kept, F_SETLK, &wanted);
}

void CursorFile::load() {
  std::array<char, 1024> bytes{};
  const auto size = ::pread(file_.get(), bytes.data(), bytes.size(), 0);
  if (size < 0) {
    throw std::runtime_error(fmt::format("cannot read the cursor {}: {}", path_, last_error()));
  }
  const std::string_view text =
      trimmed(without_byte_order_mark({bytes.data(), static_cast<std::size_t>(size)}));
  if (text.empty()) return;
  const std::string_view first_line = text.substr(0, text.find_first_of("\r\n"));
  initial_ = StreamId::parse(trimmed(first_line));
  if (!initial_) {
    throw std::runtime_error(fmt::format(
        "{} is not a cursor: its first line is not an id such as 17-42 in ASCII. Name a new file",
        path_));
  }
  const std::string_view topic = trimmed(text.substr(first_line.size()));
  if (!topic.empty() && topic != trimmed(topic_)) {
    throw std::runtime_error(fmt::format(
        "the cursor {} belongs to the topic \"{}\". Give each topic its own file", path_, topic));
  }
}

void CursorFile::save(StreamId id) {
  const std::string text =
      fmt::format("{:<{}}\n{}\n", StreamIdText(id).view(), StreamId::text_size_max, topic_);
  const auto size = static_cast<off_t>(text.size());
  const bool is_first = !std::exchange(is_synchronized_, true);
  if (::pwrite(file_.get(), text.data(), text.size(), 0) != size ||
      (is_first && (::ftruncate(file_.get(), size) != 0 || ::fsync(file_.get()) != 0))) {
    throw std::runtime_error(fmt::format("cannot write the cursor {}: {}", path_, last_error()));
  }
  if (!is_first) return;
  const auto parent = std::filesystem::absolute(path_).parent_path();
  if (const Descriptor directory(::open(parent.c_str(), O_RDONLY)); directory) {
    ::fsync(directory.get());
  }
}

}  // namespace bruit::agent
