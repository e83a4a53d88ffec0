// EdnScanner: goes through the EDN of a stream, hundreds of megabytes a second.
//
// The text is never held as a whole: only from the last mark on, which a reader sets between two
// pieces that it reads at a time. Where the text in memory ends within a piece, NeedMore is thrown,
// and after read_more() the reader begins again at the mark. So nothing has to ask at each byte
// whether there is another one, and no value is built unless it is asked for.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/edn.h"

namespace bruit::workbench {

class EdnScanner {
 public:
  // Thrown within a piece that is not in memory to its end.
  struct NeedMore {};

  // `file` is what errors call the text.
  EdnScanner(std::istream& in, std::string_view file);

  // A piece begins here.
  void mark() { mark_ = position_; }
  // Forgets what is before the mark, reads more, and goes back to it.
  void read_more();

  const char* position() const { return position_; }
  void go_to(const char* position) { position_ = position; }

  // Whether the text ends here.
  bool at_end() const {
    if (position_ < end()) return false;
    if (!is_whole_) throw NeedMore{};
    return true;
  }
  // The byte here; '\0' at the end.
  char peek() const { return at_end() ? '\0' : *position_; }
  void skip() { ++position_; }
  // Whitespace, comments and discarded forms.
  void skip_space() {
    while (!at_end()) {
      if (class_of(*position_) == space) {
        ++position_;
      } else if (!skip_comment()) {
        return;
      }
    }
  }

  // Up to the next delimiter or whitespace; may be empty.
  std::string_view take_token() {
    const char* const begin = position_;
    while (!at_end() && !ends_token(*position_)) ++position_;
    return {begin, static_cast<std::size_t>(position_ - begin)};
  }
  // '[' or '(': then the bracket that closes it. Else nothing happens, and '\0' comes back.
  char take_opening() {
    const char c = peek();
    if (c != '[' && c != '(') return '\0';
    ++position_;
    return c == '[' ? ']' : ')';
  }
  bool take_nil() {
    const char* const begin = position_;
    if (peek() == 'n' && take_token() == "nil") return true;
    position_ = begin;
    return false;
  }
  // A number from 0 to `most`, if there is one, printed as Clojure prints it.
  std::optional<std::uint32_t> take_small_integer(std::uint32_t most) {
    const char* const begin = position_;
    std::uint64_t value = 0;
    while (!at_end() && class_of(*position_) == digit) {
      value = 10 * value + static_cast<std::uint64_t>(*position_ - '0');
      if (value > most) break;
      ++position_;
    }
    const bool ends = at_end() || ends_token(*position_);
    // Clojure reads octal after a leading zero, and no such thing is ever printed.
    const bool plain = position_ - begin == 1 || (position_ > begin && *begin != '0');
    if (ends && plain) return static_cast<std::uint32_t>(value);
    position_ = begin;
    return std::nullopt;
  }
  // Whether a number begins here.
  bool is_number() const { return class_of(peek()) == digit || peek() == '-'; }
  // From 0 to `most`. `what` is what errors say was expected.
  std::int64_t take_integer(const char* what, std::int64_t most);
  // The text of a string, without its quotes and with its escapes.
  std::string_view take_string();
  // The text of the value that begins here. Only brackets and strings are looked at.
  std::string_view take_form();
  // The value that begins here.
  Edn take_value();
  // For a field that no checker reads: what Clojure prints but EDN lacks, such as a regular
  // expression, makes the whole value a string.
  Edn take_printed_value();
  // If a JSON object begins here, rewrites it to EDN (json_entry.h). The position does not change.
  // The object is then in memory to its end, so reading it does not throw NeedMore.
  void convert_json_object();

  // Errors with line and column: of a problem, or of what should be here, or at an earlier place,
  // instead of what is. Throw HistoryError.
  [[noreturn]] void fail(const char* at, std::string_view problem);
  [[noreturn]] void expected(const char* what) { expected(what, position_); }
  [[noreturn]] void expected(const char* what, const char* at);

 private:
  enum ByteClass : std::uint8_t { other, space, delimiter, digit };

  static constexpr std::array<ByteClass, 256> byte_classes = [] {
    std::array<ByteClass, 256> table{};
    for (const char c : {' ', ',', '\t', '\n', '\v', '\f', '\r', '\x1c', '\x1d', '\x1e', '\x1f'}) {
      table[static_cast<unsigned char>(c)] = space;
    }
    for (const char c : {'(', ')', '[', ']', '{', '}', '"', ';'}) {
      table[static_cast<unsigned char>(c)] = delimiter;
    }
    for (char c = '0'; c <= '9'; ++c) table[static_cast<unsigned char>(c)] = digit;
    return table;
  }();
  static ByteClass class_of(char c) { return byte_classes[static_cast<unsigned char>(c)]; }
  static bool ends_token(char c) { return class_of(c) == space || class_of(c) == delimiter; }

  const char* end() const { return buffer_.data() + size_; }
  void require_utf8();
  bool skip_comment();
  void discard();
  bool take_dispatch();
  std::string shown(const char* at) const;
  void count_lines(const char* position);

  std::istream& in_;
  std::string_view file_;
  std::vector<char> buffer_;
  std::size_t size_ = 0;
  bool is_whole_ = false;  // nothing comes after what is in memory
  const char* position_ = nullptr;
  const char* mark_ = nullptr;
  std::size_t discards_ = 0;  // one within the other
  std::size_t line_ = 1;      // of the buffer's beginning
  std::size_t column_ = 1;
};

}  // namespace bruit::workbench
