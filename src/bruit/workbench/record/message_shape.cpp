#include "bruit/workbench/record/message_shape.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view any_value = "#";

bool is_decimal(char c) { return c >= '0' && c <= '9'; }
bool is_capital(char c) { return c >= 'A' && c <= 'Z'; }
bool is_small(char c) { return c >= 'a' && c <= 'z'; }
// The bytes outside ASCII belong to the words of other languages.
bool is_of_message_word(char c) {
  return is_decimal(c) || is_capital(c) || is_small(c) || static_cast<unsigned char>(c) > '\x7f';
}

bool is_listed_in(std::string_view words, const std::string& word) {
  return words.contains(" " + word + " ");
}

// The errors that RFC 9110 and RFC 6585 define.
bool is_http_error(const std::string& word) {
  return is_listed_in(
      " 400 401 402 403 404 405 406 407 408 409 410 411 412 413 414 415 416 417 421 422 426 428 "
      "429 431 500 501 502 503 504 505 511 ",
      word);
}

// A part of a hash or of a UUID may have no digit, and neither may a name of mktemp.
bool is_identifier(std::string_view word, std::string_view before) {
  constexpr std::size_t hash_size_min = 4;
  if (std::ranges::any_of(word, is_decimal) || before.ends_with("tmp.")) return true;
  if (word.starts_with("tmp") && word != "tmp") return true;
  return word.size() >= hash_size_min &&
         word.find_first_not_of("abcdefABCDEF") == std::string_view::npos;
}

// A line of a source file follows, as in "shop_test.go:404", or the number of a test of TAP.
bool precedes_position(std::string_view before) {
  const std::string_view word = before.substr(before.find_last_of(" \t\"") + 1);
  return before.ends_with("not ok ") || (word.ends_with(':') && word.find('.') < word.size());
}

class MessageShaper {
 public:
  explicit MessageShaper(std::string_view text) : text_(text) {}

  std::string run() && {
    while (at_ < text_.size()) {
      if (is_of_message_word(text_[at_])) {
        take_word();
      } else if (!take_list()) {
        // Comparisons tell assertions apart. Other signs mostly join the parts of a value.
        if (std::string_view("<>=!").contains(text_[at_])) {
          words_.emplace_back(1, text_[at_]);
        }
        ++at_;
      }
    }
    std::string shape;
    for (const std::string& word : words_) shape.append(shape.empty() ? "" : " ").append(word);
    return shape;
  }

 private:
  bool follows_value() const { return !words_.empty() && words_.back() == any_value; }

  void add_value() {
    if (!follows_value()) words_.emplace_back(any_value);
  }

  // Braces with a colon are an object, whose words often name the error. The brackets around one
  // plain word or status are no list either, as in "[ERROR]" or "<Response [404]>".
  bool take_list() {
    const char open = text_[at_];
    if (open != '[' && open != '{') return false;
    const char close = open == '[' ? ']' : '}';
    std::size_t end = at_ + 1;
    for (int depth = 1; end < text_.size(); ++end) {
      depth += text_[end] == open ? 1 : text_[end] == close ? -1 : 0;
      if (depth == 0) break;
    }
    const std::string inside(text_.substr(at_ + 1, end - at_ - 1));
    const bool is_tag =
        !inside.empty() && inside.find_first_of(",'\"") == std::string::npos &&
        (is_capital(inside.front()) || (at_ > 0 && text_.substr(end).starts_with("]>")));
    if (open == '{' ? inside.contains(':') : is_tag) return false;
    add_value();
    at_ = end + 1;
    return true;
  }

  // A number in a path, a list, a time or an address is no status.
  bool is_status(const std::string& word, std::size_t begin) const {
    const std::string_view before = text_.substr(0, begin);
    const auto joins_digit = [&](std::ptrdiff_t place, std::ptrdiff_t step) {
      const auto is_sign = [](char c) { return std::string_view(".,:-/ ").find(c) < 6; };
      const auto exists = [&] { return place >= 0 && place < std::ssize(text_); };
      const std::ptrdiff_t first = place;
      while (exists() && is_sign(text_[static_cast<std::size_t>(place)])) place += step;
      return exists() && is_decimal(text_[static_cast<std::size_t>(place)]) &&
             text_[static_cast<std::size_t>(first)] != ' ' &&
             (step > 0 || text_.substr(static_cast<std::size_t>(place + 1), 2) != ": ");
    };
    if (!std::ranges::all_of(word, is_decimal) || before.ends_with('/') || before.ends_with('#') ||
        precedes_position(before) || joins_digit(static_cast<std::ptrdiff_t>(begin) - 1, -1) ||
        joins_digit(static_cast<std::ptrdiff_t>(at_), 1)) {
      return false;
    }
    const auto previous = std::find_if(words_.rbegin(), words_.rend(),
                                       [](const std::string& each) { return each != "="; });
    const std::string name = previous == words_.rend() ? "" : *previous;
    constexpr std::size_t code_size_max = 5;
    return (word.size() <= code_size_max && is_listed_in(" statu statuscode code errno ", name)) ||
           (is_http_error(word) && name != "id");
  }

  void take_word() {
    const std::size_t begin = at_;
    while (at_ < text_.size() && is_of_message_word(text_[at_])) ++at_;
    const std::string_view typed = text_.substr(begin, at_ - begin);
    std::string word = ascii_lower(typed);
    if (is_status(word, begin)) return words_.push_back(std::move(word));
    const bool is_date =
        is_capital(typed.front()) && is_listed_in(
                                         " mon tue wed thu fri sat sun jan feb mar apr may jun jul "
                                         "aug sep oct nov dec am pm ",
                                         word);
    if (is_date || is_identifier(typed, text_.substr(0, begin))) return add_value();
    if (word.size() > 2 && word.ends_with('s') && word != "was") word.pop_back();  // a plural
    if (word == "are") word = "is";
    if (word == "were") word = "was";
    if (follows_value() && is_listed_in(" and ms s sec second millisecond min minute ", word)) {
      return;
    }
    words_.push_back(std::move(word));
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::vector<std::string> words_;
};

}  // namespace

std::string shape_of_message(std::string_view message) { return MessageShaper(message).run(); }

}  // namespace bruit::workbench
