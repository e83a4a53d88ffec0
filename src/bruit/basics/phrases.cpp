#include "bruit/basics/phrases.h"

#include <fmt/format.h>

#include <cctype>
#include <chrono>

namespace bruit::workbench {

std::string moment_text(core::Duration time) {
  const auto whole = std::chrono::floor<std::chrono::milliseconds>(time);
  return fmt::format("{:.3f} s", std::chrono::duration<double>(whole).count());
}

std::string at_time(core::Duration time) { return "at " + moment_text(time); }

std::string enumerate(std::span<const std::string> items, std::size_t shown,
                      std::string_view before_last) {
  if (items.size() == shown + 1) ++shown;
  const std::size_t left_out = items.size() > shown ? items.size() - shown : 0;
  const std::size_t named = items.size() - left_out;
  std::string text;
  for (std::size_t i = 0; i < named; ++i) {
    const bool last = i + 1 == items.size();
    if (i > 0) text += last ? fmt::format(" {} ", before_last) : ", ";
    text += items[i];
  }
  if (left_out > 0) text += fmt::format(" {} {} more", before_last, left_out);
  return text;
}

std::string count_of(std::uint64_t count, std::string_view noun, std::string_view many) {
  if (count == 1) return fmt::format("1 {}", noun);
  return many.empty() ? fmt::format("{} {}s", count, noun) : fmt::format("{} {}", count, many);
}

std::string capitalised(std::string_view text) {
  std::string sentence(text);
  if (!sentence.empty())
    sentence.front() =
        static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));
  return sentence;
}

std::string found_in_words(std::string_view what, std::string_view name, std::uint64_t count) {
  return fmt::format("{} ({}, found {}).", capitalised(what), name,
                     count == 1 ? "once" : fmt::format("{} times", count));
}

}  // namespace bruit::workbench
