// ServerLog: the output of one node's server, through all its restarts.
#pragma once

#include <deque>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "bruit/workbench/network/log_source.h"
#include "bruit/workbench/nodes/processes/node_log.h"
#include "bruit/workbench/options/secrets.h"

namespace bruit::workbench {

class ServerLog {
 public:
  // Writes `log_folder`/<node>.server.log, and also prints each line if `is_printed`. `on_line`
  // gets each line that is not empty. All three get the lines without `secrets`, which outlives the
  // log. Throws std::system_error.
  ServerLog(const std::filesystem::path& log_folder, std::string node, const Secrets& secrets,
            bool is_printed, std::function<void(std::string_view, LogNote)> on_line);
  ~ServerLog() { end_line(); }
  ServerLog(const ServerLog&) = delete;
  ServerLog& operator=(const ServerLog&) = delete;

  void write(std::string_view bytes);
  // Adds a line about what bruit did to the server.
  void note(std::string_view what, LogNote kind = LogNote::other);
  // Passes on a last line that has no line break.
  void end_line();
  // In the form of Host::last_words().
  std::string last_words() const;

 private:
  std::string node_;
  const Secrets& secrets_;
  bool is_printed_;
  std::function<void(std::string_view, LogNote)> on_line_;
  NodeLog file_;
  std::string begun_line_;
  LogNote note_ = LogNote::none;  // of `begun_line_`
  std::deque<std::string> last_lines_;
  std::string cause_;  // an earlier line that names the cause of a crash
};

}  // namespace bruit::workbench
