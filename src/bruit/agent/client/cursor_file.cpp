#include "bruit/agent/client/cursor_file.h"

#include <fmt/format.h>

#include <array>
#include <stdexcept>
#include <utility>

#include "bruit/text/typed_text.h"

namespace bruit::agent {

CursorFile::CursorFile(std::string path, std::string topic)
    : path_(std::move(path)),
      topic_(std::move(topic)),
      file_(path_, "the cursor " + path_, "subscriber") {
  load();
}

void CursorFile::load() {
  std::array<char, 1024> bytes{};
  const auto size = ::pread(file_.get(), bytes.data(), bytes.size(), 0);
  if (size < 0) {
    throw std::runtime_error(fmt::format("cannot read the cursor {}: {}", path_, last_error()));
  }
  const std::string_view text =
      trim(without_byte_order_mark({bytes.data(), static_cast<std::size_t>(size)}));
  if (text.empty()) return;
  const std::string_view first_line = text.substr(0, text.find_first_of("\r\n"));
  initial_ = StreamId::parse(trim(first_line));
  if (!initial_) {
    throw std::runtime_error(fmt::format(
        "{} is not a cursor: its first line is not an id such as 17-42 in ASCII. Name a new file",
        path_));
  }
  const std::string_view topic = trim(text.substr(first_line.size()));
  if (!topic.empty() && topic != trim(topic_)) {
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
  if (is_first) sync_parent_directory(path_);
}

}  // namespace bruit::agent
