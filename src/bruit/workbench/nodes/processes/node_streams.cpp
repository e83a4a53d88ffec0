#include "bruit/workbench/nodes/processes/node_streams.h"

#include <utility>

namespace bruit::workbench {
namespace {

// As many as Maelstrom keeps for its crash message.
constexpr std::size_t kept_stderr_lines = 32;
// A longer line on stderr is cut there.
constexpr std::size_t stderr_line_limit = 64 * 1024;

// Calls `on_line` for every complete line of `pending` + `bytes`; what is left stays in `pending`.
template <typename OnLine>
void split_lines(std::string& pending, std::string_view bytes, OnLine on_line) {
  for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    if (pending.empty()) {
      on_line(bytes.substr(0, end));
    } else {
      pending.append(bytes.substr(0, end));
      on_line(std::exchange(pending, {}));
    }
    bytes.remove_prefix(end + 1);
  }
  pending.append(bytes);
}

}  // namespace

void NodeStreams::take_stdout(std::string_view bytes) {
  split_lines(out_pending_, bytes, [this](std::string_view line) {
    ++lines_;
    receivers_.on_stdout_line(line);
  });
  if (out_pending_.size() > stdout_line_limit) receivers_.on_endless_line(out_pending_);
}

void NodeStreams::take_stderr(std::string_view bytes) {
  split_lines(err_pending_, bytes, [this](std::string_view line) { stderr_line(line); });
  if (err_pending_.size() > stderr_line_limit) stderr_line(std::exchange(err_pending_, {}));
  receivers_.after_stderr();
}

void NodeStreams::stderr_line(std::string_view line) {
  if (last_stderr_.size() == kept_stderr_lines) last_stderr_.pop_front();
  last_stderr_.emplace_back(line);
  receivers_.on_stderr_line(line);
}

void NodeStreams::drain_stderr() {
  if (!err_pending_.empty()) stderr_line(std::exchange(err_pending_, {}));
}

void NodeStreams::end_stdout_line() {
  if (out_pending_.empty()) return;
  ++lines_;
  receivers_.on_stdout_line(std::exchange(out_pending_, {}));
}

}  // namespace bruit::workbench
