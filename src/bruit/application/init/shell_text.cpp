#include "bruit/application/init/shell_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <stdexcept>
#include <utility>

#include "bruit/application/init/references.h"
#include "bruit/text/shell_word.h"

namespace bruit::application {
namespace {

constexpr std::string_view blanks = " \t\n";

bool is_among(char letter, std::string_view letters) { return letters.contains(letter); }

// Removes the first word from `text`, which begins with it. It ends at one of `ends`.
std::string take_word(std::string_view& text, std::string_view ends) {
  std::string word;
  char quote = 0;
  for (; !text.empty() && (quote != 0 || !is_among(text.front(), ends)); text.remove_prefix(1)) {
    const char letter = text.front();
    const bool escapes = letter == '\\' && text.size() > 1 && quote != '\'' &&
                         (quote == 0 || is_among(text[1], "\"\\$`\n"));
    if (escapes) {
      text.remove_prefix(1);
      if (text.front() != '\n') word += text.front();
    } else if (letter == quote || (quote == 0 && is_among(letter, "'\""))) {
      quote = quote == 0 ? letter : '\0';
    } else {
      word += letter;
    }
  }
  if (quote != 0) throw std::invalid_argument("a quote is not closed");
  return word;
}

std::vector<std::vector<std::string>> split_commands(std::string_view text) {
  std::vector<std::vector<std::string>> commands(1);
  for (char previous = 0; !text.empty();) {
    const char letter = text.front();
    if (!is_among(letter, " \t\n;&|()<>")) {
      commands.back().push_back(take_word(text, " \t\n;&|()<>"));
    } else {
      if (is_among(letter, "\n;&|(") && !is_among(previous, "<>")) commands.emplace_back();
      text.remove_prefix(1);
    }
    previous = letter;
  }
  return commands;
}

}  // namespace

std::vector<std::string> split_words(std::string_view text) {
  std::vector<std::string> words;
  while (true) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(blanks)));
    if (text.empty()) return words;
    if (text.starts_with("\\\n")) {
      text.remove_prefix(2);
    } else {
      words.push_back(take_word(text, blanks));
    }
  }
}

std::string join_words(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    if (!line.empty()) line += ' ';
    if (word.empty()) line += "''";
    for (const auto& [kind, text] : parts_of(word)) {
      const std::string quote = kind == TextPart::Kind::mark ? "\"" : "";
      line += kind == TextPart::Kind::literal ? word_for_shell(text)
                                              : fmt::format("{0}${{{1}}}{0}", quote, text);
    }
  }
  return line;
}

std::string replace_word(std::string text, const std::string& from, const std::string& to,
                         bool may_be_directory) {
  std::string result;
  std::size_t done = 0;
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += from.size()) {
    const char before = at == 0 ? ' ' : text[at - 1];
    const char after = at + from.size() == text.size() ? ' ' : text[at + from.size()];
    if (!is_among(before, " \t\n'\";&|(=") ||
        !(is_among(after, " \t\n'\";&|)") || (may_be_directory && after == '/'))) {
      continue;
    }
    result.append(text, done, at - done).append(to);
    done = at + from.size();
  }
  return result.append(text, done);
}

std::optional<std::uint16_t> port_of_localhost_in(std::string_view text) {
  for (const std::string_view host : {"localhost:", "127.0.0.1:", "0.0.0.0:"}) {
    const std::size_t at = text.find(host);
    if (at == std::string_view::npos) continue;
    std::uint16_t port = 0;
    std::from_chars(text.data() + at + host.size(), text.data() + text.size(), port);
    if (port > 0) return port;
  }
  return std::nullopt;
}

std::vector<std::string> programs_of(std::string_view command) {
  constexpr std::array prefixes{"exec",  "env",   "if", "then", "else", "elif",
                                "while", "until", "do", "!",    "{"};
  constexpr std::array built_in{"cd",    "export", "set",    ".",    ":",    "[",    "fi",
                                "done",  "for",    "}",      "wait", "exit", "trap", "ulimit",
                                "umask", "unset",  "source", "case", "esac"};
  const auto is_prefix = [&](const std::string& word) {
    return std::ranges::count(prefixes, word) > 0 || word.contains('=');
  };
  std::vector<std::string> programs;
  std::vector<std::vector<std::string>> commands;
  try {
    commands = split_commands(command);
  } catch (const std::invalid_argument&) {
    return programs;  // A comment may have a single quote. The shell reports a real error.
  }
  bool has_moved = false;
  for (const std::vector<std::string>& words : commands) {
    const auto first = std::ranges::find_if_not(words, is_prefix);
    if (first == words.end()) continue;
    has_moved = has_moved || *first == "cd";
    if (std::ranges::count(built_in, *first) > 0 || first->find_first_of("$`#*") < first->size() ||
        first->starts_with('-') ||
        (has_moved && first->find('/') < first->size() && !first->starts_with('/'))) {
      continue;
    }
    programs.push_back(*first);
    if (first->ends_with("sh") && words.end() - first > 2 && first[1].starts_with('-') &&
        first[1].ends_with('c')) {
      std::ranges::move(programs_of(first[2]), std::back_inserter(programs));
    }
  }
  return programs;
}

std::vector<std::string> with_shell(std::vector<std::string> words,
                                    const std::vector<std::string>& shell) {
  if (!words.empty() && words.front() == shell_keyword)
    words.insert_range(words.erase(words.begin()), shell);
  return words;
}

}  // namespace bruit::application
