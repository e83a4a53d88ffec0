#include "bruit/workbench/nodes/processes/log_traceback.h"

#include <fmt/format.h>

#include <cstdint>
#include <fstream>
#include <optional>
#include <vector>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/phrases.h"

namespace bruit::workbench {
namespace {

struct LoggedTraceback {
  std::uint64_t line = 0;  // where it begins, from 1
  std::string error;
};

// Python indents the frames, and prints the exception after them.
std::string error_after_frames(std::istream& log) {
  std::string frame;
  for (std::string line; std::getline(log, line);) {
    if (line.starts_with("  File ")) frame = line.substr(2);
    if (line.starts_with(' ')) continue;
    return frame.empty() ? line : fmt::format("{} ({})", line, frame);
  }
  return frame;
}

std::optional<LoggedTraceback> first_traceback_in(const std::filesystem::path& file) {
  std::ifstream log(file, std::ios::binary);
  std::uint64_t number = 0;
  for (std::string line; std::getline(log, line);) {
    ++number;
    if (line.starts_with("Traceback (most recent call last)")) {
      return LoggedTraceback{number, error_after_frames(log)};
    }
    const bool is_java = line.starts_with("Exception in thread \"");
    const bool is_rust = line.starts_with("thread '") && line.find(" panicked at ") < line.size();
    if (is_java || is_rust) return LoggedTraceback{number, line};
  }
  return std::nullopt;
}

}  // namespace

std::string traceback_note(const std::filesystem::path& log_folder,
                           std::span<const std::string> nodes) {
  std::string note;
  std::vector<std::string> others;
  for (const std::string& node : nodes) {
    const auto found = first_traceback_in(log_folder / (node + ".log"));
    if (!found) continue;
    if (note.empty()) {
      note = fmt::format(
          "{}{} has a traceback, so one of its threads or tasks may have died: {}. See line {} of "
          "node-logs/{}.log",
          traceback_note_start, node, excerpt(found->error), found->line, node);
    } else {
      others.push_back(node);
    }
  }
  if (note.empty()) return note;
  return note + (others.empty() ? "." : fmt::format(", and also {}.", enumerate(others)));
}

}  // namespace bruit::workbench
