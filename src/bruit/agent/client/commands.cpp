#include "bruit/agent/client/commands.h"

#include <chrono>
#include <cstdio>
#include <future>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <utility>
#include <vector>

#include "bruit/agent/client/connection.h"
#include "bruit/agent/protocol/text.h"
#include "bruit/terminal/screen.h"
#include "bruit/terminal/table.h"

namespace bruit::agent {
namespace {

// The agent aligns its table without knowing the terminal. At least two spaces separate its cells.
std::string folded_table(const std::string& aligned, const terminal::Screen& screen) {
  std::optional<terminal::Table> table;
  bool fits = true;
  std::istringstream lines(aligned);
  for (std::string line; std::getline(lines, line);) {
    fits = fits && line.size() <= screen.columns;
    std::vector<std::string> cells;
    for (std::size_t begin = 0; begin < line.size();) {
      const std::size_t end = line.find("  ", begin);
      cells.push_back(line.substr(begin, end - begin));
      begin = line.find_first_not_of(' ', end);
    }
    if (cells.empty() || (table && cells.size() != table->columns())) return aligned;
    if (table) {
      table->add(std::move(cells));
    } else {
      table.emplace(std::move(cells));
    }
  }
  return fits ? aligned : table->text(screen);
}

}  // namespace

void report(std::string_view message, LogPriority priority) {
  terminal::warn("{}bruit-agent: {}\n", priority_prefix(priority), one_line(message));
}

void print(std::string_view text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size() || std::fflush(stdout) != 0) {
    throw std::runtime_error("cannot write to standard output: " + last_error());
  }
}

int administer(const std::string& socket, std::string_view action, std::string_view argument,
               bool json) {
  Connection connection(socket);
  const std::string_view format = json ? "JSON" : "TEXT";
  std::future<Reply> call = std::async(std::launch::async, [&] {
    return action == "remove" || !argument.empty()
               ? connection.call({"BRUIT", action, argument, format})
               : connection.call({"BRUIT", action, format});
  });
  if (action == "leave" && call.wait_for(std::chrono::seconds(4)) != std::future_status::ready) {
    report(
        "waiting up to 30 s for a staying agent to take over the messages and keys. `members` "
        "shows which agents are suspected or missing, and `leave --force` gives the data up");
  }
  const Reply reply = call.get();
  if (reply.is_error) throw std::runtime_error(reply.reason());
  const terminal::Screen screen = terminal::screen_of(stdout);
  const bool is_table = action == "members" && !json;
  print(is_table && screen.is_terminal ? folded_table(reply.text, screen) : reply.text);
  return 0;
}

}  // namespace bruit::agent
