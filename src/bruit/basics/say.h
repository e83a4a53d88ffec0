// What people are told beside the results, on stderr.
#pragma once

#include <fmt/format.h>

#include <cstdio>
#include <string>
#include <utility>

namespace bruit::workbench {

// As fmt::print(out, ...), but nothing ends because nobody reads it any more. What is missing on
// stdout is noticed when the command ends.
template <typename... Args>
void say_to(std::FILE* out, fmt::format_string<Args...> format, Args&&... args) {
  const std::string text = fmt::format(format, std::forward<Args>(args)...);
  std::fputs(text.c_str(), out);
}

template <typename... Args>
void say(fmt::format_string<Args...> format, Args&&... args) {
  say_to(stderr, format, std::forward<Args>(args)...);
}

}  // namespace bruit::workbench
