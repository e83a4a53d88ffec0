// RepeatCheck: runs a test in virtual time again, and finds where the two runs differ.
//
// As a log of the first run, it writes what the nodes print on stdout to messages.log. The second
// run goes to the directory second-run, which is kept only if the runs differ.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/nodes/processes/node_log.h"
#include "bruit/workbench/runs/virtual_time_report.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class RepeatCheck final : public EventLog {
 public:
  // `folder` is that of the run. `options` outlives the object. Throws std::system_error.
  RepeatCheck(const TestOptions& options, const std::filesystem::path& folder);

  void on_sent(const Packet& packet) override;

  // Call it once, after the first run, whose report is `first` and gets the outcome. Returns the
  // first difference in words, or nothing. The other arguments are those of run_sandboxes().
  std::optional<std::string> run_again(const Program& program, VirtualTimeReport& first,
                                       const std::function<void(const Progress&)>& on_progress,
                                       const std::atomic<bool>* stop);

 private:
  const TestOptions& options_;
  std::filesystem::path folder_;
  std::optional<NodeLog> messages_;  // closed before the comparison
};

}  // namespace bruit::workbench
