#include "bruit/cli/hints/argument_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/locale/utf.hpp>
#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/cli/hints/stray_argument.h"
#include "bruit/terminal/hints.h"
#include "bruit/text/suggestion.h"

namespace bruit::cli {
namespace {

struct OddCharacter {
  std::size_t at = 0;
  std::size_t size = 0;
  std::string name;
};

// Finds a carriage return, or punctuation that a word processor puts in place of a dash, a quote
// or a space.
std::optional<OddCharacter> find_odd_character(std::string_view word) {
  for (const auto* next = word.begin(); next != word.end();) {
    const auto at = static_cast<std::size_t>(next - word.begin());
    const auto code = boost::locale::utf::utf_traits<char>::decode(next, word.end());
    const auto size = static_cast<std::size_t>(next - word.begin()) - at;
    if (code == U'\r')
      return {{at, size, "a carriage return, as in a script with Windows line ends"}};
    if ((code >= U'\u2000' && code <= U'\u206f') || code == U'\u00a0' || code == U'\u2212') {
      return {{at, size, fmt::format("a typographic character (U+{:04X})", code)}};
    }
  }
  return std::nullopt;
}

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// Returns `word` with a dash in place of each such character.
std::string with_ascii_punctuation(std::string word) {
  while (const auto odd = find_odd_character(word)) word.replace(odd->at, odd->size, "-");
  return word;
}

// Returns the long flag that `word` spells, whatever dashes or blanks it starts with.
std::string spelled_flag(const std::string& word) {
  const std::string plain = with_ascii_punctuation(word);
  const std::size_t begin = std::min(plain.find_first_not_of("- "), plain.size());
  return "--" + plain.substr(begin, plain.find_first_of("= ", begin) - begin);
}

bool is_command_named(const CLI::App& command, const std::string& word) {
  return !word.empty() && !command.get_disabled() && command.get_name() == word;
}

class ArgumentChecker {
 public:
  explicit ArgumentChecker(const CLI::App& app) { enter(app); }

  std::vector<std::string> check(std::span<const std::string> words) {
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::string& word = words[i];
      if (word == "--") {
        for (const std::string& argument : words.subspan(i + 1)) check_node_argument(argument);
        break;
      }
      if (const CLI::App* command = find_subcommand(word)) {
        enter(*command);
      } else if (!is_flag_syntax(word)) {
        check_positional(word);
      } else if (const CLI::Option* option = command_->get_option_no_throw(word)) {
        const bool takes_value = option->get_items_expected_max() > 0;
        if (takes_value && i + 1 < words.size()) check_value(word, words[++i]);
      } else if (word[1] != '-') {
        check_single_dash(word);
      }
    }
    return std::move(warnings_);
  }

 private:
  static bool is_flag_syntax(std::string_view word) {
    const std::size_t dashes = word.find_first_not_of('-');
    return (dashes == 1 || dashes == 2) && is_ascii_letter(word[dashes]);
  }

  void enter(const CLI::App& command) {
    command_ = &command;
    flags_ = terminal::long_flags_of(command);
  }

  const CLI::App* find_subcommand(const std::string& word) const {
    const auto found = command_->get_subcommands(
        [&](const CLI::App* one) { return is_command_named(*one, word); });
    return found.empty() ? nullptr : found.front();
  }

  bool is_long_flag(const std::string& name) const { return std::ranges::contains(flags_, name); }

  // "-wecho" and "-nnode1" are short flags with values. "-nemesis" and "-nemsis" are not.
  void check_single_dash(const std::string& word) const {
    const std::string flag = spelled_flag(word);
    if (flag == "--help" || flag.size() < 4) return;  // -help prints the help already
    const std::string meant = is_long_flag(flag) ? flag : nearest_name(flag, flags_);
    const bool may_be_short_flag = command_->get_option_no_throw(word.substr(0, 2)) != nullptr;
    const bool has_digit = flag.find_first_of("0123456789") != std::string::npos;
    constexpr std::size_t telling_size = 8;
    const bool is_typo = !meant.empty() && meant[2] == flag[2] && !has_digit &&
                         flag.size() >= telling_size && meant.size() >= telling_size;
    if (meant.empty() || (may_be_short_flag && meant != flag && !is_typo)) return;
    throw std::invalid_argument(fmt::format(
        "{} is not a valid flag, because a long flag needs two dashes. Did you mean {}?",
        workbench::excerpt(word), meant));
  }

  void check_value(const std::string& flag, const std::string& value) {
    if (flag == "--bin" && names_application(value)) refuse_argument(*command_, value);
    if (const auto odd = find_odd_character(value); odd && value.ends_with('\r')) {
      warn_of(value, *odd, "Save the script with LF line ends");
    } else if (with_ascii_punctuation(value).starts_with("--") &&
               is_long_flag(spelled_flag(value))) {
      warnings_.push_back(
          fmt::format("{0} is taken as the value of {1}, not as a flag. Give {1} a value",
                      workbench::excerpt(value), flag));
    }
  }

  void check_positional(const std::string& word) {
    // Other commands reject a stray word.
    if (command_->get_option_no_throw("arguments") == nullptr) return;
    const std::string flag = spelled_flag(word);
    const std::string shown = workbench::excerpt(word);
    const auto odd = find_odd_character(word);
    if (odd && is_long_flag(flag)) {
      warnings_.push_back(fmt::format(
          "{0} has no effect: \"{1}\" contains {2}, so it is an argument for the node. Retype it "
          "as {0}",
          flag, shown, odd->name));
    } else if (is_long_flag(flag) && word != "node") {  // as in --bin /usr/bin/env node
      warnings_.push_back(fmt::format(
          "{0} has no effect: \"{1}\" is an argument for the node. Retype it as {0}, or put -- "
          "before the node's arguments",
          flag, shown));
    } else {
      check_node_argument(word);
    }
  }

  void check_node_argument(const std::string& word) {
    const auto odd = find_odd_character(word);
    if (!odd) return;
    const std::size_t prefix = with_ascii_punctuation(word).find_first_not_of("- ");
    if (prefix > 0 || word.ends_with('\r')) warn_of(word, *odd, "Retype it with ASCII characters");
  }

  void warn_of(const std::string& word, const OddCharacter& odd, std::string_view remedy) {
    warnings_.push_back(fmt::format("the argument \"{}\" contains {}. {}", workbench::excerpt(word),
                                    odd.name, remedy));
  }

  const CLI::App* command_ = nullptr;
  std::vector<std::string> flags_;
  std::vector<std::string> warnings_;
};

}  // namespace

std::vector<std::string> check_arguments(const CLI::App& app, std::span<const std::string> words) {
  return ArgumentChecker(app).check(words);
}

std::vector<std::string> keep_end_of_flags(const CLI::App& app, std::vector<std::string> words) {
  const auto end = std::ranges::find(words, "--");
  const CLI::App* command = &app;
  const CLI::Option* last_flag = nullptr;
  for (auto word = words.begin(); word != end; ++word) {
    const auto named = command->get_subcommands(
        [&](const CLI::App* one) { return is_command_named(*one, *word); });
    if (!named.empty()) command = named.front();
    if (!word->starts_with('-')) continue;
    const std::string name = word->substr(0, word->starts_with("--") ? word->find('=') : 2);
    if (const CLI::Option* flag = command->get_option_no_throw(name)) last_flag = flag;
  }
  const bool is_list = last_flag != nullptr && last_flag->get_items_expected_max() > 0 &&
                       last_flag->get_allow_extra_args();
  if (is_list && end != words.end()) words.insert(end, "--");
  return words;
}

std::vector<std::string> describe_odd_characters(std::span<const std::string> words) {
  std::vector<std::string> notes;
  for (const std::string& word : words) {
    if (const auto odd = find_odd_character(word)) {
      notes.push_back(fmt::format("\"{}\" contains {}", workbench::excerpt(word), odd->name));
    }
  }
  return notes;
}

}  // namespace bruit::cli
