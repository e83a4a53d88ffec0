// A line that is rewritten has to be one line.
#include "bruit/cli/output/status_line.h"

#include <gtest/gtest.h>
#include <pty.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string>

namespace bruit::cli::status_line_test {
namespace {

// What is seen of 100 letters on 40 columns of this kind of terminal.
std::string shown_on(const char* kind) {
  ::setenv("TERM", kind, 1);
  int master = -1;
  int slave = -1;
  const winsize size{.ws_row = 24, .ws_col = 40, .ws_xpixel = 0, .ws_ypixel = 0};
  EXPECT_EQ(::openpty(&master, &slave, nullptr, nullptr, &size), 0);
  const int usual = ::dup(STDERR_FILENO);
  ::dup2(slave, STDERR_FILENO);
  {
    StatusLine line(std::chrono::milliseconds(0), StatusLine::First::at_once);
    line.show(std::string(100, 'x'));
  }
  ::dup2(usual, STDERR_FILENO);
  std::array<char, 1000> written{};
  const auto count = ::read(master, written.data(), written.size());
  for (const int descriptor : {master, slave, usual}) ::close(descriptor);
  return {written.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0))};
}

TEST(StatusLine, FitsIntoTheTerminal) {
  const std::string shown = shown_on("xterm");
  EXPECT_EQ(std::count(shown.begin(), shown.end(), 'x'), 39);
}

TEST(StatusLine, IsALineAmongOthersWhereNoneCanBeWrittenAgain) {
  EXPECT_EQ(shown_on("dumb"), std::string(100, 'x') + "\r\n");
}

}  // namespace
}  // namespace bruit::cli::status_line_test
