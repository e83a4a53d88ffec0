#include "bruit/workbench/faults/schedule_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <stdexcept>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

// Word processors replace arrows as they are typed.
std::string standard_schedule_word(std::string_view word) {
  if (word == "\xE2\x86\x92") return "->";
  if (word == "\xE2\x86\x94") return "<->";
  return ascii_lower(word);
}

}  // namespace

std::vector<std::string> schedule_words(std::string_view line,
                                        const std::function<bool(std::string_view)>& is_node) {
  line = trim(line.substr(0, line.find('#')));
  std::vector<std::string> words;
  while (!line.empty()) {
    const std::size_t size = std::max<std::size_t>(line.find_first_of(" \t\r;,"), 1);
    const std::string_view part = line.substr(0, line[0] == ';' || line[0] == ',' ? 1 : size);
    line = trim(line.substr(part.size()));
    const bool is_name = is_node(part) || (!words.empty() && words.back() == "keep");
    std::string word = is_name ? std::string(part) : standard_schedule_word(part);
    const bool continues =
        !words.empty() &&
        (word == "," || (words.back().ends_with(',') && !word.ends_with("->")) ||
         (!is_name && is_bare_number(words.back()) && !core::standard_time_unit(word).empty()));
    if (continues) {
      words.back() += word;
    } else {
      words.push_back(std::move(word));
    }
  }
  return words;
}

std::string schedule_word_of_path(std::string_view path) {
  constexpr std::string_view special = "%#;,";
  std::string word;
  for (const char letter : path) {
    const bool is_plain = letter > ' ' && letter <= '~' && !special.contains(letter);
    word += is_plain ? std::string(1, letter)
                     : fmt::format("%{:02X}", static_cast<unsigned char>(letter));
  }
  return word;
}

std::string path_of_schedule_word(std::string_view word) {
  std::string path;
  for (std::size_t at = 0; at < word.size(); ++at) {
    auto byte = static_cast<unsigned char>(word[at]);
    if (byte == '%') {
      const std::string_view digits = word.substr(at + 1, 2);
      const char* const end = digits.data() + digits.size();
      if (digits.size() < 2 || std::from_chars(digits.data(), end, byte, 16).ptr != end) {
        throw std::invalid_argument(fmt::format(
            "\"{}\" is not a valid path; expected two hexadecimal digits after each %", word));
      }
      at += digits.size();
    }
    path += static_cast<char>(byte);
  }
  return path;
}

}  // namespace bruit::workbench
