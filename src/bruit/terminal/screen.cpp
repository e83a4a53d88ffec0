#include "bruit/terminal/screen.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "bruit/text/typed_text.h"

namespace bruit::terminal {
namespace {

constexpr std::size_t no_position = std::string_view::npos;
constexpr std::size_t hanging_indent = 2;

std::string_view variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// The position of the first space from `from` on that is not between backticks, or else the size.
std::size_t end_of_word(std::string_view text, std::size_t from) {
  for (std::size_t at = text.find_first_not_of(' ', from); at < text.size(); ++at) {
    if (text[at] == ' ') return at;
    const std::size_t closing = text[at] == '`' ? text.find('`', at + 1) : no_position;
    if (closing != no_position) at = closing;
  }
  return text.size();
}

std::string_view first_line_within(std::string_view text, std::size_t width) {
  if (text.size() <= width) return text;
  std::size_t end = end_of_word(text, 0);
  if (end > width) {
    const std::size_t comma = text.substr(0, width).rfind(',');
    return text.substr(0, comma == no_position || text.find('`') < comma ? end : comma + 1);
  }
  while (end_of_word(text, end) <= width) end = end_of_word(text, end);
  return text.substr(0, end);
}

}  // namespace

Screen screen_of(std::FILE* stream) {
  const int descriptor = ::fileno(stream);
  if (::isatty(descriptor) != 1) return {};
  Screen screen{.is_terminal = true, .rewrites_lines = variable("TERM") != "dumb"};
  screen.has_colour = screen.rewrites_lines && variable("NO_COLOR").empty();
  winsize size{};
  if (::ioctl(descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) screen.columns = size.ws_col;
  return screen;
}

std::string painted(std::string_view text, Tone tone, const Screen& screen) {
  constexpr std::array attributes{"", "1", "1;32", "1;31", "1;33"};  // of ECMA-48, by Tone
  const std::size_t end = text.find_last_not_of('\n') + 1;
  if (!screen.has_colour || tone == Tone::plain || end == 0) return std::string(text);
  return fmt::format("\x1b[{}m{}\x1b[0m{}", attributes.at(static_cast<std::size_t>(tone)),
                     text.substr(0, end), text.substr(end));
}

std::string wrapped(std::string_view text, std::size_t columns, std::size_t indent) {
  const std::size_t width = columns > indent ? columns - indent : 1;
  const std::string margin(indent, ' ');
  std::string lines;
  while (!text.empty()) {
    std::string_view item = take_line(text);
    do {
      const std::string_view line = first_line_within(item, width);
      lines.append(line.empty() ? "" : margin).append(line).append("\n");
      item.remove_prefix(line.size());
      item.remove_prefix(std::min(item.find_first_not_of(' '), item.size()));
    } while (!item.empty());
  }
  return lines;
}

std::string fitted(std::string_view text, const Screen& screen, std::size_t indent) {
  const bool ends_line = text.empty() || text.ends_with('\n');
  std::string lines;
  while (!text.empty()) {
    const std::string_view line = take_line(text);
    const std::size_t margin = std::min(line.find_first_not_of(' '), line.size());
    const bool is_command = margin > 0 && (line.substr(margin).starts_with("bruit ") ||
                                           line.substr(margin).starts_with("docker "));
    const std::size_t rest_indent = indent + (margin > 0 ? margin + hanging_indent : 0);
    const bool stays_whole = !screen.is_terminal || is_command || rest_indent > screen.columns / 2;
    const std::string_view first =
        stays_whole ? line : first_line_within(line, screen.columns - indent);
    lines.append(line.empty() ? 0 : indent, ' ').append(first).append("\n");
    const std::size_t rest = std::min(line.find_first_not_of(' ', first.size()), line.size());
    lines += wrapped(line.substr(rest), screen.columns, rest_indent);
  }
  if (!ends_line) lines.pop_back();
  return lines;
}

std::string with_verdict(std::string_view text, Tone tone, const Screen& screen) {
  const std::size_t end = std::min(text.find('\n'), text.size());
  return painted(fitted(text.substr(0, end), screen), tone, screen) +
         fitted(text.substr(end), screen);
}

}  // namespace bruit::terminal
