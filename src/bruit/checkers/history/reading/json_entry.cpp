#include "bruit/checkers/history/reading/json_entry.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

namespace bruit::workbench {
namespace {

class JsonEntryRewriter {
 public:
  explicit JsonEntryRewriter(std::span<char> entry) : entry_(entry) {}

  const char* run() {
    while (at_ < entry_.size()) {
      const char c = entry_[at_];
      if (c == '"') {
        rewrite_string();
      } else if (is_separator(c)) {
        rewrite_separator(c);
      } else if (!rewrite_literal()) {
        return &entry_[at_];
      }
    }
    return nullptr;
  }

 private:
  static bool is_separator(char c) { return std::string_view(" \t\r\n,:[]{}\"").contains(c); }
  static bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

  // Replaces the text up to `end` with `text`, which is not longer, and pads it with spaces.
  void replace(std::size_t end, std::string_view text) {
    const auto target = entry_.subspan(at_, end - at_);
    std::fill(std::copy(text.begin(), text.end(), target.begin()), target.end(), ' ');
    at_ = end;
  }

  void rewrite_separator(char c) {
    if (c == '[' || c == '{') ++depth_;
    if (c == ']' || c == '}') --depth_;
    if (c == ':') entry_[at_] = ' ';
    if (depth_ == 1 && (c == ':' || c == ',')) expects_key_ = c == ',';
    ++at_;
  }

  bool rewrite_literal() {
    std::size_t end = at_;
    while (end < entry_.size() && !is_separator(entry_[end])) ++end;
    const std::string_view token(&entry_[at_], end - at_);
    if (token == "null") {
      replace(end, "nil");
      return true;
    }
    const bool is_number = is_decimal_digit(token.front()) ||
                           (token.size() > 1 && token[0] == '-' && is_decimal_digit(token[1]));
    if (!is_number && token != "true" && token != "false") return false;
    at_ = end;
    return true;
  }

  void rewrite_string() {
    std::string content;
    std::size_t end = at_ + 1;
    for (; end + 1 < entry_.size() && entry_[end] != '"'; ++end) {
      if (entry_[end] == '\\') {
        ++end;
        if (entry_[end] != '/') content += '\\';  // EDN does not have the escape \/
      }
      content += entry_[end];
    }
    end = std::min(end + 1, entry_.size());
    const bool is_number = !content.empty() && std::ranges::all_of(content, is_decimal_digit);
    if (depth_ == 1 && expects_key_ && !content.empty()) {
      key_ = keyword(content == "final" ? "final?" : content);
      replace(end, key_);
    } else if (depth_ == 1 && key_ == ":process" && is_number) {
      replace(end, content);
    } else if (depth_ == 1 && (key_ == ":type" || key_ == ":f" || key_ == ":process")) {
      replace(end, keyword(content));
    } else if (content.size() + 2 <= end - at_) {
      replace(end, '"' + content + '"');
    } else {
      at_ = end;
    }
  }

  // Characters that a keyword cannot contain become hyphens.
  static std::string keyword(std::string_view name) {
    if (name.starts_with(':')) name.remove_prefix(1);
    std::string result = ":";
    for (const char c : name) {
      const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
      const bool is_allowed =
          is_letter || is_decimal_digit(c) || std::string_view("?_./").contains(c);
      result += is_allowed ? c : '-';
    }
    return result;
  }

  std::span<char> entry_;
  std::size_t at_ = 0;
  int depth_ = 0;
  bool expects_key_ = true;
  std::string key_;  // the latest key of the entry itself
};

}  // namespace

const char* rewrite_json_entry(std::span<char> entry) { return JsonEntryRewriter(entry).run(); }

}  // namespace bruit::workbench
