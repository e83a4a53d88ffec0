#include "bruit/workbench/nodes/processes/node_diagnosis.h"

#include <fmt/format.h>

#include <optional>
#include <variant>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"

namespace bruit::workbench {
namespace {

// A message that a node printed only when its stdin was closed.
struct HeldBack {
  std::string message;
  std::string_view or_is_slow;  // to be added to the question whether it flushes its stdout
};

// Closes it. Nothing if no message comes: last words, "bye", do not mean that it had held one back.
std::optional<HeldBack> take_held_back(NodeStreams& node, maelstrom::MessageReader& reader) {
  // Who waits for its stdin has done all that it will do. Of any other nobody knows whether the end
  // of its stdin made it print.
  const bool rested = node.is_idle();
  const std::string text = node.output_without_stdin();
  const std::string line = text.substr(0, text.find('\n'));
  if (!std::holds_alternative<maelstrom::Message>(reader.read(line))) return std::nullopt;
  return HeldBack{excerpt(line), rested ? "" : ", and that a reply does not take this long"};
}

}  // namespace

std::string last_words(NodeStreams& node) {
  node.drain_stderr();
  const auto& lines = node.last_stderr();
  if (lines.empty()) return "\n  (it wrote nothing to stderr)";
  std::string text = lines.size() == 1
                         ? std::string("\n  its last line on stderr:")
                         : fmt::format("\n  its last {} lines on stderr:", lines.size());
  for (const auto& line : lines) text += "\n    " + excerpt(line);
  return text;
}

std::string explain_silence(NodeStreams& node, maelstrom::MessageReader& reader) {
  node.drain_stderr();
  for (const auto& line : node.last_stderr()) {
    if (std::holds_alternative<maelstrom::Message>(reader.read(line))) {
      return "\n  it printed a message on stderr. Write messages to stdout";
    }
  }
  if (!node.begun_line().empty()) {
    return fmt::format(
        "\n  its stdout has an incomplete line. End each message with a line break and flush "
        "stdout. The line so far: {}",
        excerpt(node.begun_line()));
  }
  const std::uint64_t lines = node.line_count();
  const std::string others =
      fmt::format("\n  it has printed {} so far, but not this reply", count_of(lines, "line"));
  if (const std::size_t unread = node.unread_bytes(); unread > 0) {
    if (lines > 0) return others;
    return fmt::format(
        "\n  it has not read its stdin: {} bytes are waiting{}", unread,
        node.is_computing()
            ? ". It is using the CPU, so it may start slowly or the machine may be busy"
            : "");
  }
  const auto held_back = take_held_back(node, reader);
  if (!held_back) return lines > 0 ? others : "\n  it has read its stdin and printed nothing";
  return fmt::format(
      "\n  it printed only when its stdin was closed: {}\n  Check that stdout is flushed after "
      "each message{}. Many languages buffer output to a pipe",
      held_back->message, held_back->or_is_slow);
}

std::string explain_late_silence(NodeStreams& node, maelstrom::MessageReader& reader) {
  node.drain_stderr();
  if (node.stdin_is_closed()) return "it has closed its stdin, so it cannot receive messages";
  if (!node.begun_line().empty()) {
    return fmt::format(
        "its stdout has an incomplete line. Flush stdout after each message. The line so far: {}",
        excerpt(node.begun_line()));
  }
  // One that has too much to do looks the same as one that is stuck.
  const std::string_view state =
      node.is_computing()
          ? "it is using the CPU. Check for an infinite loop, or lower the load"
          : "it is blocked on something else. Check for a deadlock, a sleep, or a handler that "
            "waits for a reply without reading stdin";
  if (const std::size_t unread = node.unread_bytes(); unread > 0) {
    return fmt::format("it has not read the last {} bytes of its stdin; {}", unread, state);
  }
  if (const auto held_back = take_held_back(node, reader)) {
    return fmt::format(
        "it printed only when its stdin was closed. Check that stdout is flushed after each "
        "message{}. It then printed: {}",
        held_back->or_is_slow, held_back->message);
  }
  return node.is_computing() ? std::string(state)
                             : "it has read the requests but printed no reply. Check "
                               "whether nodes are waiting for each other";
}

}  // namespace bruit::workbench
