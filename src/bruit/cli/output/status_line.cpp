#include "bruit/cli/output/status_line.h"

#include <fmt/format.h>

#include <cstdio>

#include "bruit/basics/say.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

using std::chrono::steady_clock;

constexpr auto interval_without_terminal = std::chrono::seconds(5);
constexpr const char* clear_line = "\r\x1b[K";

}  // namespace

StatusLine::StatusLine(std::chrono::milliseconds interval, First first)
    : terminal_(terminal::screen_of(stderr).rewrites_lines),
      interval_(terminal_ ? steady_clock::duration(interval) : interval_without_terminal),
      last_(first == First::at_once ? steady_clock::time_point{} : steady_clock::now()) {}

StatusLine::~StatusLine() {
  if (terminal_) workbench::say("{}", clear_line);
}

bool StatusLine::due() {
  const auto now = steady_clock::now();
  if (now - last_ < interval_) return false;
  last_ = now;
  return true;
}

void StatusLine::show(std::string_view text) {
  if (terminal_) {
    // A longer one would scroll, and stay.
    workbench::say("{}{}", clear_line, text.substr(0, terminal::screen_of(stderr).columns - 1));
    std::fflush(stderr);
  } else {
    workbench::say("{}\n", text);
  }
}

void StatusLine::print_above(std::string_view lines) const {
  workbench::say("{}{}", terminal_ ? clear_line : "", lines);
}

}  // namespace bruit::cli
