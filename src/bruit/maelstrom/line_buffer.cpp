#include "bruit/maelstrom/line_buffer.h"

#include <algorithm>

namespace bruit::maelstrom {
namespace {

std::string_view without_carriage_return(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

}  // namespace

std::span<char> LineBuffer::prepare(std::size_t size) {
  if (begin_ == end_) {
    begin_ = scanned_ = end_ = 0;
    if (bytes_.size() > keep_) std::vector<char>().swap(bytes_);
  }
  if (bytes_.size() - end_ < size) {
    // Move the unfinished line to the front; grow if that is not enough.
    if (begin_ > 0) {
      std::copy(bytes_.begin() + static_cast<std::ptrdiff_t>(begin_),
                bytes_.begin() + static_cast<std::ptrdiff_t>(end_), bytes_.begin());
    }
    scanned_ -= begin_;
    end_ -= begin_;
    begin_ = 0;
    if (bytes_.size() - end_ < size) {
      const std::size_t wanted =
          std::max(end_ + size, std::min(2 * bytes_.size(), line_size_max_ + size));
      bytes_.reserve(wanted);  // resize() alone would double the capacity
      bytes_.resize(wanted);
    }
  }
  return std::span(bytes_).subspan(end_);
}

std::optional<std::string_view> LineBuffer::next_line() {
  const std::string_view bytes(bytes_.data(), end_);
  while (scanned_ < end_) {
    scanned_ = std::min(bytes.find('\n', scanned_), end_);
    const std::string_view line = bytes.substr(begin_, scanned_ - begin_);
    if (line.size() > line_size_max_ && !std::exchange(is_skipping_, true)) ++skipped_;
    if (scanned_ == end_) break;
    begin_ = ++scanned_;
    if (!std::exchange(is_skipping_, false)) return without_carriage_return(line);
  }
  if (is_skipping_) begin_ = end_;
  return std::nullopt;
}

std::optional<std::string_view> LineBuffer::take_rest() {
  if (begin_ == end_) return std::nullopt;
  const std::string_view line(bytes_.data() + begin_, end_ - begin_);
  begin_ = scanned_ = end_;
  return without_carriage_return(line);
}

}  // namespace bruit::maelstrom
