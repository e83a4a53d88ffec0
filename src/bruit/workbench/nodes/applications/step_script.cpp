#include "bruit/workbench/nodes/applications/step_script.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <initializer_list>
#include <sstream>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/workbench/nodes/applications/shell_tokens.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view failure_mark = "bruit-failed-command:";

struct ScriptCommand {
  std::size_t begin = 0;
  std::size_t end = 0;
  bool follows_and = false;
};

bool is_word_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

// Finds the commands that line breaks, `;` and `&&` separate.
class ScriptScanner {
 public:
  explicit ScriptScanner(std::string_view text) : text_(text) {}

  // Returns none for a script with a construct that it does not follow, or that would see the
  // variable, the trap or their effect on `$?`.
  std::vector<ScriptCommand> run() && {
    for (const std::string_view sign : {"$?", "${?", "<<", "PIPESTATUS"}) {
      if (text_.contains(sign)) return {};
    }
    const ShellTokens script = split_shell_script(text_);
    for (const auto& [text, is_operator] : script.tokens) {
      is_operator ? take_operator(text) : take_word(text);
    }
    if (!script.is_whole || !is_understood_ || depth_ != 0) return {};
    return std::move(commands_);
  }

 private:
  void take_operator(std::string_view sign) {
    if (sign == "&&") {
      separate(/*is_and=*/true);
    } else if (sign == "\n" || sign == ";") {
      if (!awaits_operand_) separate(/*is_and=*/false);
    } else {
      begins_command_ = true;
      awaits_operand_ = awaits_operand_ || sign != "&";
    }
  }

  void separate(bool is_and) {
    begins_command_ = true;
    awaits_operand_ = is_and;
    if (depth_ > 0) return;
    is_open_ = false;
    follows_and_ = is_and;
  }

  void take_word(std::string_view word) {
    const auto begin = static_cast<std::size_t>(word.data() - text_.data());
    at_ = begin + word.size();
    if (!std::exchange(is_open_, true)) commands_.push_back({begin, at_, follows_and_});
    commands_.back().end = at_;
    awaits_operand_ = false;
    note_word(word, /*is_first=*/commands_.back().begin == begin);
  }

  void note_word(std::string_view word, bool is_first) {
    const bool traces = is_after_set_ && word.find_first_of("xv") != std::string_view::npos &&
                        (word.starts_with('-') || word == "xtrace" || word == "verbose");
    if (traces || word.ends_with("()")) is_understood_ = false;
    if (!begins_command_) return;
    const std::size_t next = std::min(text_.find_first_not_of(" \t", at_), text_.size());
    const bool keeps_status = word == "exit" && is_first &&
                              (next == text_.size() || text_[next] == '\n' || text_[next] == ';');
    if (keeps_status || is_word_among(word, {"exec", "case", "[[", "function", "alias"})) {
      is_understood_ = false;
    }
    is_after_set_ = word == "set";
    if (is_word_among(word, {"if", "for", "while", "until", "{"})) ++depth_;
    if (is_word_among(word, {"fi", "done", "}"})) --depth_;
    begins_command_ = is_word_among(
        word, {"if", "then", "elif", "else", "while", "until", "do", "{", "!", "fi", "done", "}"});
  }

  std::string_view text_;
  std::size_t at_ = 0;  // the end of the latest word
  std::vector<ScriptCommand> commands_;
  int depth_ = 0;  // of compound commands
  bool is_understood_ = true;
  bool is_open_ = false;  // The next word belongs to the last of `commands_`.
  bool follows_and_ = false;
  bool awaits_operand_ = false;  // A line break does not end the command.
  bool begins_command_ = true;   // The next word may be a reserved one.
  bool is_after_set_ = false;
};

std::string on_one_line(std::string_view command) {
  std::istringstream words{std::string(command)};
  std::string line;
  for (std::string word; words >> word;) {
    if (word != "\\") line.append(line.empty() ? "" : " ").append(word);
  }
  return excerpt(line);
}

}  // namespace

StepScript::StepScript(std::string_view typed) : text_(typed) {
  const std::vector<ScriptCommand> commands = ScriptScanner(typed).run();
  if (commands.size() < 2) return;
  text_ = fmt::format("trap '[ $? = 0 ] || echo {}$bruit_command' EXIT; ", failure_mark);
  std::size_t copied = 0;
  for (const auto& [begin, end, follows_and] : commands) {
    text_ += fmt::format("{}bruit_command={}{} ", typed.substr(copied, begin - copied),
                         commands_.size(), follows_and ? " &&" : ";");
    copied = begin;
    commands_.push_back(on_one_line(typed.substr(begin, end - begin)));
  }
  text_ += typed.substr(copied);
}

std::string StepScript::take_output(std::string_view bytes) {
  std::string rest(bytes);
  const std::size_t mark = bytes.rfind(failure_mark);
  if (mark == std::string_view::npos) return rest;
  std::size_t index = 0;
  const auto [end, error] = std::from_chars(bytes.data() + mark + failure_mark.size(),
                                            bytes.data() + bytes.size(), index);
  if (error != std::errc() || index >= commands_.size()) return rest;
  failed_command_ = commands_[index];
  return rest.erase(mark, static_cast<std::size_t>(end - bytes.data()) - mark + 1);
}

}  // namespace bruit::workbench
