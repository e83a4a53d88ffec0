// Screen: where a text is shown. A terminal gets colours and lines that fit, and a pipe or a file
// gets the text as it is.
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

namespace bruit::terminal {

// The default is a file.
struct Screen {
  bool is_terminal = false;
  std::size_t columns = 80;
  bool rewrites_lines = false;  // It obeys escape sequences, which the shell of Emacs does not.
  bool has_colour = false;      // It also does that, and NO_COLOR is empty or not set.
};

Screen screen_of(std::FILE* stream);

enum class Tone : std::uint8_t { plain, strong, good, bad, doubtful };

// Line breaks at the end of `text` stay outside the colour.
std::string painted(std::string_view text, Tone tone, const Screen& screen);

// Returns `text` in lines of up to `columns`, each after `indent` spaces. It breaks between words,
// and after the commas of a word that is too long for a line. It never breaks between backticks,
// because a command must survive being copied.
std::string wrapped(std::string_view text, std::size_t columns, std::size_t indent);

// On a terminal, wraps the lines of `text`. An indented line is a quote or an item of a list, and
// continues further in. An indented command of bruit or docker stays whole, so that it can be
// copied. Every line gains `indent` spaces, also in a file.
std::string fitted(std::string_view text, const Screen& screen, std::size_t indent = 0);

// The same for a text whose first line is a verdict, which gets the tone.
std::string with_verdict(std::string_view text, Tone tone, const Screen& screen);

// Prints a note, a warning or an error on stderr, fitted to its screen.
template <typename... Args>
void warn(fmt::format_string<Args...> format, Args&&... args) {
  const std::string text = fmt::format(format, std::forward<Args>(args)...);
  std::fputs(fitted(text, screen_of(stderr)).c_str(), stderr);
}

}  // namespace bruit::terminal
