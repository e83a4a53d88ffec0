#include "bruit/cli/output/gnuplot.h"

#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string_view>

#include "bruit/cli/output/command_line.h"
#include "bruit/platform/search_path.h"

namespace bruit::cli {

void require_gnuplot() {
  if (platform::find_on_path("gnuplot")) return;
  throw std::invalid_argument(
      "--plot needs the program gnuplot, which is not installed (Debian: apt-get install "
      "gnuplot-nox); --csv writes the same data for other plotting programs");
}

void run_gnuplot(const std::string& script) {
  // What it says is only of interest if it fails: fonts that it misses are nobody's business.
  std::string said = (std::filesystem::temp_directory_path() / "bruit-gnuplot-XXXXXX").string();
  const int file = ::mkstemp(said.data());
  if (file < 0) throw std::runtime_error("gnuplot cannot be started: no temporary file");
  ::close(file);
  // If it ends at once, writing to it must fail and not end this program.
  const auto usual = std::signal(SIGPIPE, SIG_IGN);
  std::FILE* pipe = ::popen(("gnuplot --default-settings - 2>" + in_quotes(said)).c_str(), "w");
  const bool written =
      pipe != nullptr && std::fwrite(script.data(), 1, script.size(), pipe) == script.size();
  const bool worked = pipe != nullptr && ::pclose(pipe) == 0 && written;
  std::signal(SIGPIPE, usual);
  std::ifstream in(said);
  const std::string errors{std::istreambuf_iterator<char>(in), {}};
  std::error_code ignored;
  std::filesystem::remove(said, ignored);
  if (!worked) throw std::runtime_error("gnuplot failed: " + errors);
}

std::string gnuplot_quoted(const std::string& text) {
  std::string quoted = "'";
  for (const char c : text) quoted.append(c == '\'' ? 2 : 1, c);
  return quoted + "'";
}

}  // namespace bruit::cli
