// Words of commands that people are told to type.
#pragma once

#include <string>
#include <string_view>

namespace bruit {

// One word for a shell, whatever is in it.
inline std::string in_shell_quotes(std::string_view word) {
  std::string text = "'";
  for (const char letter : word) {
    if (letter == '\'') text += "'\\'";
    text += letter;
  }
  return text + "'";
}

// The same, with quotes only if it needs them.
inline std::string word_for_shell(const std::string& word) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:=,+@%";
  if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) return word;
  return in_shell_quotes(word);
}

}  // namespace bruit
