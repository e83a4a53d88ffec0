#include "bruit/basics/excerpt.h"

#include <fmt/format.h>

#include "bruit/basics/utf8.h"

namespace bruit::workbench {
namespace {

constexpr unsigned char first_printable = 0x20;
constexpr unsigned char delete_character = 0x7f;

void append_printable(std::string& out, std::string_view text) {
  while (!text.empty()) {
    const std::size_t valid = find_invalid_utf8(text).value_or(text.size());
    for (const char c : text.substr(0, valid)) {
      const auto byte = static_cast<unsigned char>(c);
      if ((byte < first_printable && c != '\t') || byte == delete_character) {
        out += fmt::format("\\x{:02x}", byte);
      } else {
        out += c;
      }
    }
    text.remove_prefix(valid);
    if (text.empty()) return;
    out += fmt::format("\\x{:02x}", static_cast<unsigned char>(text.front()));
    text.remove_prefix(1);
  }
}

}  // namespace

std::string excerpt(std::string_view line) {
  std::string out;
  std::string_view shown = line.substr(0, excerpt_limit);
  if (shown.size() < line.size()) {
    // Not in the middle of a character: its first byte is at most three bytes back.
    std::size_t end = shown.size();
    while (end > 0 && shown.size() - end < 3 && is_continuation(line[end])) --end;
    if (!is_continuation(line[end])) shown = shown.substr(0, end);
  }
  append_printable(out, shown);
  if (shown.size() < line.size()) out += fmt::format("... ({} bytes)", line.size());
  return out;
}

std::string excerpt_of_end(std::string_view line, std::size_t size) {
  if (line.size() <= size) return excerpt(line);
  line.remove_prefix(line.size() - size);
  while (!line.empty() && is_continuation(line.front())) line.remove_prefix(1);
  return "…" + excerpt(line);
}

std::string fit_to_show(std::string_view sentence) {
  std::string out;
  if (sentence.size() <= sentence_limit) {
    append_printable(out, sentence);
    return out;
  }
  std::size_t left = sentence_limit / 2;
  std::size_t right = sentence.size() - sentence_limit / 2;
  while (left > 0 && is_continuation(sentence[left])) --left;
  while (right < sentence.size() && is_continuation(sentence[right])) ++right;
  append_printable(out, sentence.substr(0, left));
  out += fmt::format("... ({} bytes) ...", right - left);
  append_printable(out, sentence.substr(right));
  return out;
}

}  // namespace bruit::workbench
