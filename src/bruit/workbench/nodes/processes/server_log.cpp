#include "bruit/workbench/nodes/processes/server_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/say.h"

namespace bruit::workbench {

ServerLog::ServerLog(const std::filesystem::path& log_folder, std::string node,
                     const Secrets& secrets, bool is_printed,
                     std::function<void(std::string_view, LogNote)> on_line)
    : node_(std::move(node)),
      secrets_(secrets),
      is_printed_(is_printed),
      on_line_(std::move(on_line)),
      file_(log_folder / (node_ + ".server.log")) {}

void ServerLog::write(std::string_view bytes) {
  constexpr std::size_t line_size_max = 64 * 1024;
  for (const char byte : bytes) {
    if (byte != '\n') begun_line_ += byte;
    if (byte == '\n' && begun_line_.empty()) file_.write_line({});
    if (byte == '\n') end_line();
    if (begun_line_.size() < line_size_max) continue;
    const std::size_t end =
        std::max(secrets_.safe_cut_of(begun_line_, line_size_max), line_size_max / 2);
    std::string rest = begun_line_.substr(end);
    begun_line_.resize(end);
    end_line();
    begun_line_ = std::move(rest);
  }
  file_.flush();
}

void ServerLog::note(std::string_view what, LogNote kind) {
  end_line();
  cause_.clear();
  note_ = kind;
  write(fmt::format("[bruit: {}]\n", what));
  note_ = LogNote::none;
}

void ServerLog::end_line() {
  constexpr std::size_t lines_kept = 12;
  if (begun_line_.empty()) return;
  if (!secrets_.empty()) begun_line_ = secrets_.hide(begun_line_);
  file_.write_line(begun_line_);
  on_line_(begun_line_, note_);
  if (is_printed_) say("{} server: {}\n", node_, begun_line_);
  if (last_lines_.size() == lines_kept) {
    // Go prints the cause of a crash before the stacks of its threads.
    const std::string& oldest = last_lines_.front();
    if (oldest.starts_with("panic: ") || oldest.starts_with("fatal error: ")) cause_ = oldest;
    last_lines_.pop_front();
  }
  last_lines_.push_back(std::exchange(begun_line_, {}));
}

std::string ServerLog::last_words() const {
  if (last_lines_.empty() && begun_line_.empty()) {
    return fmt::format("\n  (the server of {} wrote nothing)", node_);
  }
  std::string text = fmt::format("\n  the log of the server of {} ends with:", node_);
  if (!cause_.empty()) text += "\n    " + excerpt(cause_) + "\n    ...";
  for (const std::string& line : last_lines_) text += "\n    " + excerpt(line);
  return begun_line_.empty() ? text : text + "\n    " + excerpt(secrets_.hide(begun_line_));
}

}  // namespace bruit::workbench
