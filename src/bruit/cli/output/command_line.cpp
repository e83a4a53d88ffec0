#include "bruit/cli/output/command_line.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string_view>

#include "bruit/text/shell_word.h"

namespace bruit::cli {

std::string in_quotes(std::string_view word) { return in_shell_quotes(word); }

std::vector<std::string> words_of(const CLI::Option& option) {
  if (option.count() == 0) return {};
  const std::string name = option.get_name();
  if (option.get_items_expected_max() == 0) return {name};
  const auto& values = option.results();
  if (option.get_delimiter() != '\0') {
    return {name, fmt::format("{}", fmt::join(values, std::string(1, option.get_delimiter())))};
  }
  std::vector<std::string> words;
  for (const std::string& value : values) words.insert(words.end(), {name, value});
  return words;
}

std::string shell_line(const std::vector<std::string>& words) {
  std::vector<std::string> parts;
  for (const std::string& word : words) parts.push_back(word_for_shell(word));
  return fmt::format("{}", fmt::join(parts, " "));
}

}  // namespace bruit::cli
