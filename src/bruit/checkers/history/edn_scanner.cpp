#include "bruit/checkers/history/edn_scanner.h"

#include <algorithm>
#include <cstring>
#include <istream>

#include <fmt/format.h>

#include "bruit/basics/utf8.h"
#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/reading/json_entry.h"
#include "bruit/text/read_number.h"

namespace bruit::workbench {

EdnScanner::EdnScanner(std::istream& in, std::string_view file) : in_(in), file_(file) {
  read_more();
}

void EdnScanner::read_more() {
  count_lines(mark_);
  const std::size_t kept = mark_ == nullptr ? 0 : static_cast<std::size_t>(end() - mark_);
  if (kept > entry_size_max) {
    throw HistoryError(file_, line_,
                       fmt::format("an entry exceeds the size limit of {} MiB; check that the file "
                                   "is a history and that its brackets and quotes are closed",
                                   entry_size_max >> 20U));
  }
  if (kept > 0) std::memmove(buffer_.data(), mark_, kept);
  size_ = kept;
  constexpr std::size_t chunk = std::size_t{1} << 20U;
  if (buffer_.size() < size_ + chunk) {
    buffer_.resize(std::max(std::min(2 * buffer_.size(), entry_size_max), size_ + chunk));
  }
  in_.read(buffer_.data() + size_, static_cast<std::streamsize>(buffer_.size() - size_));
  size_ += static_cast<std::size_t>(in_.gcount());
  if (in_.bad()) throw HistoryError(file_, 0, "cannot be read to its end");
  if (!in_) is_whole_ = true;
  mark_ = position_ = buffer_.data();
  discards_ = 0;
  require_utf8();
}

// The readers skip comments and unknown fields, so they would not see every byte. The last
// character may be cut off, by the end of the buffer or by a crash of the file's writer.
void EdnScanner::require_utf8() {
  const std::optional<std::size_t> at = find_invalid_utf8({buffer_.data(), size_});
  if (!at) return;
  const std::string_view rest(buffer_.data() + *at, size_ - *at);
  const bool is_cut_off = rest.size() < utf8_length(rest.front()) &&
                          std::ranges::all_of(rest.substr(1), is_continuation);
  if (is_cut_off) return;
  fail(rest.data(), fmt::format("byte {:#x} is not UTF-8. Save the file as UTF-8",
                                static_cast<unsigned char>(rest.front())));
}

// Takes line and column from the buffer's beginning to a place in it.
void EdnScanner::count_lines(const char* position) {
  const char* const buffer_end = end();
  for (const char* c = buffer_.data(); c < position; ++c) {
    if (*c == '\n' || (*c == '\r' && c + 1 < buffer_end && c[1] != '\n')) {
      ++line_;
      column_ = 1;
    } else {
      ++column_;
    }
  }
}

void EdnScanner::fail(const char* at, std::string_view problem) {
  count_lines(at);
  throw HistoryError(file_, line_, fmt::format("column {}: {}", column_, problem));
}

void EdnScanner::expected(const char* what, const char* at) {
  fail(at, fmt::format("expected {}, found {}", what, shown(at)));
}

std::string EdnScanner::shown(const char* at) const {
  if (at == end()) return "the end of the file";
  const std::string_view rest(at, static_cast<std::size_t>(end() - at));
  if (rest.starts_with("\xc2\xa0")) return "a non-breaking space (U+00A0)";
  if (rest.starts_with("\xe2\x80\x9c")) return "a typographic quotation mark (U+201C)";
  if (rest.starts_with("\xef\xbb\xbf")) return "a byte order mark inside the file";
  if (rest.front() == '"') return "a string";
  if (rest.front() == '\0') return "a zero byte";
  constexpr std::size_t shown_max = 40;
  const char* last = at;
  while (last < end() && !ends_token(*last)) ++last;
  if (last == at) ++last;
  std::string text(at, static_cast<std::size_t>(last - at));
  for (char& c : text) {
    if (c < ' ' || c > '~') c = '?';
  }
  if (text.size() > shown_max) text = text.substr(0, shown_max) + "…";
  return "'" + text + "'";
}

// Whether there was a comment here, or a discarded form.
bool EdnScanner::skip_comment() {
  if (*position_ == ';') {
    while (!at_end() && *position_ != '\n' && *position_ != '\r') ++position_;
    return true;
  }
  if (*position_ != '#') return false;
  if (position_ + 1 == end() && !is_whole_) throw NeedMore{};
  if (position_ + 1 == end() || position_[1] != '_') return false;
  discard();
  return true;
}

// "#_" and the form behind it, which may begin with another one.
void EdnScanner::discard() {
  if (++discards_ > edn_depth_max) {
    fail(position_, fmt::format("nested deeper than the limit of {} levels", edn_depth_max));
  }
  position_ += 2;
  skip_space();
  take_form();
  --discards_;
}

std::string_view EdnScanner::take_form() {
  const char* const begin = position_;
  std::size_t depth = 0;
  while (true) {
    if (at_end()) expected(depth == 0 ? "a value" : "the end of a value");
    bool is_value = true;  // else one has to follow
    switch (*position_) {
      case '(':
      case '[':
      case '{':
        if (++depth > edn_depth_max + 1) {
          fail(position_, fmt::format("nested deeper than the limit of {} levels", edn_depth_max));
        }
        ++position_;
        break;
      case ')':
      case ']':
      case '}':
        if (depth == 0) expected("a value");
        --depth;
        ++position_;
        break;
      case '"':
        take_string();
        break;
      case '\\':
        ++position_;
        if (!at_end()) ++position_;  // the character may be a delimiter
        take_token();
        break;
      case '#':
        is_value = take_dispatch();
        break;
      default:
        if (take_token().empty()) expected("a value");
        break;
    }
    if (depth == 0 && is_value) return {begin, static_cast<std::size_t>(position_ - begin)};
    skip_space();
  }
}

// "##Inf" or Clojure's #'name, which are values; else the '#' of a set, of Clojure's #"pattern" or
// of a tag, after which one follows.
bool EdnScanner::take_dispatch() {
  ++position_;
  if (peek() == '{' || peek() == '"') return false;
  const bool is_symbolic = peek() == '#' || peek() == '\'';
  if (take_token().empty()) expected("a tag after '#'");
  return is_symbolic;
}

std::string_view EdnScanner::take_string() {
  const char* const begin = position_;
  ++position_;
  while (true) {
    if (at_end()) expected("'\"' that closes the string here", begin);
    const char c = *position_++;
    if (c == '"') return {begin + 1, static_cast<std::size_t>(position_ - begin - 2)};
    if (c == '\\' && !at_end()) ++position_;
  }
}

Edn EdnScanner::take_value() {
  const char* const begin = position_;
  const std::string_view text = take_form();
  try {
    return parse_edn(text);
  } catch (const EdnError& error) {
    // Its place is counted from the beginning of the value.
    const char* at = begin;
    for (std::size_t line = 1; line < error.line(); ++line) {
      at = std::find(at, position_, '\n') + 1;
    }
    fail(at + error.column() - 1, error.problem());
  }
}

Edn EdnScanner::take_printed_value() {
  const std::string_view text = take_form();
  try {
    return parse_edn(text);
  } catch (const EdnError&) {
    return text;
  }
}

void EdnScanner::convert_json_object() {
  const char* const begin = position_;
  ++position_;
  skip_space();
  const bool is_json = peek() == '"';
  position_ = begin;
  if (!is_json) return;
  const std::size_t size = take_form().size();
  position_ = begin;
  const char* const wrong = rewrite_json_entry({buffer_.data() + (begin - buffer_.data()), size});
  if (wrong != nullptr) expected("a JSON value", wrong);
}

std::int64_t EdnScanner::take_integer(const char* what, std::int64_t most) {
  const char* const begin = position_;
  const std::int64_t number = read_number<std::int64_t>(take_token()).value_or(-1);
  if (number < 0 || number > most) expected(what, begin);
  return number;
}

}  // namespace bruit::workbench
