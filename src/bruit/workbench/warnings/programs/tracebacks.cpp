#include "bruit/workbench/warnings/programs/tracebacks.h"

#include <fmt/format.h>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"

namespace bruit::workbench {

void Tracebacks::on_log_line(std::uint32_t node, LogOrigin origin, std::string_view line,
                             Time now) {
  if (origin.source != LogSource::node) return;
  ++lines_[node];
  if (awaits_error_ && node == first_->node) {
    if (line.starts_with("  File ")) first_->frame = line.substr(2);
    awaits_error_ = line.starts_with(' ');
    if (!awaits_error_) first_->error = line;
    return;
  }
  const bool is_python = line.starts_with("Traceback (most recent call last)");
  const bool is_java = line.starts_with("Exception in thread \"");
  const bool is_rust = line.starts_with("thread '") && line.find(" panicked at ") < line.size();
  if (!is_python && !is_java && !is_rust) return;
  if (count_++ > 0) {
    if (node != first_->node) other_nodes_.insert(node);
    return;
  }
  first_ = Traceback{.node = node, .at = now, .line = lines_[node]};
  awaits_error_ = is_python;
  if (!is_python) first_->error = line;
}

std::string Tracebacks::describe(std::span<const std::string> nodes) const {
  const auto& [node, at, line, error, frame] = *first_;
  const std::string what =
      error.empty() || frame.empty() ? error + frame : fmt::format("{} ({})", error, frame);
  std::vector<std::string> others;
  others.reserve(other_nodes_.size());
  for (const std::uint32_t other : other_nodes_) others.push_back(nodes[other]);
  return fmt::format(
      "The log of {0} has a traceback, so one of its threads or tasks may have died: {1}. See line "
      "{2} of node-logs/{0}.log{3}.",
      nodes[node], excerpt(what), line, others.empty() ? "" : ", and also " + enumerate(others));
}

}  // namespace bruit::workbench
