#include "bruit/workbench/nodes/applications/shell_tokens.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

class ShellSplitter {
 public:
  explicit ShellSplitter(std::string_view text) : text_(text) {}

  ShellTokens run() && {
    while (at_ < text_.size() && result_.is_whole) take_token();
    return std::move(result_);
  }

 private:
  bool take(std::string_view sign) {
    const bool is_next = text_.substr(at_).starts_with(sign);
    if (is_next) at_ += sign.size();
    return is_next;
  }

  void skip_to_line_end() { at_ = std::min(text_.find('\n', at_), text_.size()); }

  void take_token() {
    if (take(" ") || take("\t") || take("\\\n")) return;
    if (text_[at_] == '#') return skip_to_line_end();
    const std::size_t begin = at_;
    const bool is_operator = std::ranges::any_of(
        std::initializer_list<std::string_view>{"&&", "||", "|&", "|", "&", ";", "\n"},
        [this](std::string_view sign) { return take(sign); });
    while (!is_operator && at_ < text_.size() && !ends_word(text_[at_])) {
      if (take("<<<") || take(">&") || take("<&") || take(">|")) continue;
      take("<<") ? take_end_mark() : take_part(/*is_quoted=*/false);
    }
    if (!result_.is_whole) return;
    result_.tokens.push_back({text_.substr(begin, at_ - begin), is_operator});
    if (text_[begin] == '\n') skip_here_documents();
  }

  static bool ends_word(char c) { return std::string_view(" \t\n;&|").contains(c); }

  void take_end_mark() {
    take("-");
    while (take(" ") || take("\t")) {
    }
    std::string mark;
    for (; at_ < text_.size() && !ends_word(text_[at_]); ++at_) {
      if (!std::string_view("'\"\\").contains(text_[at_])) mark += text_[at_];
    }
    end_marks_.push_back(std::move(mark));
  }

  void skip_here_documents() {
    for (const std::string& mark : std::exchange(end_marks_, {})) {
      for (bool has_ended = false; !has_ended && at_ < text_.size(); take("\n")) {
        const std::size_t begin = at_;
        skip_to_line_end();
        has_ended = trim(text_.substr(begin, at_ - begin)) == mark;
      }
    }
  }

  // One character, or a whole quote, expansion or subshell.
  void take_part(bool is_quoted) {
    if (take("\\")) {
      at_ = std::min(at_ + 1, text_.size());
    } else if (!is_quoted && take("'")) {
      take_plainly_until('\'', /*has_escapes=*/false);
    } else if (take("`")) {
      take_plainly_until('`', /*has_escapes=*/true);
    } else if (take("\"")) {
      take_parts_until("\"", /*is_quoted=*/true);
    } else if (take("${")) {
      take_parts_until("}", is_quoted);
    } else if (take("$(") || (!is_quoted && take("("))) {
      take_parts_until(")", /*is_quoted=*/false);
    } else {
      ++at_;
    }
  }

  void take_plainly_until(char end, bool has_escapes) {
    while (at_ < text_.size() && text_[at_] != end)
      at_ += has_escapes && text_[at_] == '\\' ? 2 : 1;
    result_.is_whole = result_.is_whole && at_ < text_.size();
    at_ = std::min(at_ + 1, text_.size());
  }

  // A `case` in a subshell has lone parentheses.
  void take_parts_until(std::string_view end, bool is_quoted) {
    constexpr int nesting_max = 20;
    result_.is_whole = result_.is_whole && ++nesting_ <= nesting_max;
    while (!take(end)) {
      const std::string_view rest = text_.substr(at_);
      const bool begins_word = end == ")" && (ends_word(text_[at_ - 1]) || text_[at_ - 1] == '(');
      if (rest.empty() || (begins_word && rest.starts_with("case "))) result_.is_whole = false;
      if (!result_.is_whole) return void(at_ = text_.size());
      begins_word&& rest.starts_with('#') ? skip_to_line_end() : take_part(is_quoted);
    }
    --nesting_;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  int nesting_ = 0;                     // within a word
  std::vector<std::string> end_marks_;  // of the here-documents that follow the current line
  ShellTokens result_;
};

}  // namespace

ShellTokens split_shell_script(std::string_view script) { return ShellSplitter(script).run(); }

}  // namespace bruit::workbench
