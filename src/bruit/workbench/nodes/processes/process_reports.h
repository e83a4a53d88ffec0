// What both hosts of programs report about a node's process. Each text follows "node n1 ".
#pragma once

#include <fmt/format.h>
#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

#include "bruit/basics/excerpt.h"
#include "bruit/workbench/nodes/host.h"
#include "bruit/workbench/nodes/processes/node_streams.h"

namespace bruit::workbench {

inline constexpr std::string_view closed_stdout_text =
    "closed its stdout. A node must keep stdout open until its stdin ends";

inline std::string endless_line_text(std::string_view line) {
  return fmt::format(
      "printed more than {} MB without a line break; expected one message per line\n  it begins: "
      "{}",
      NodeStreams::stdout_line_limit >> 20, excerpt(line));
}

inline std::string unread_stdin_text(std::size_t bytes) {
  return fmt::format("does not read its stdin: {} MB are waiting", bytes >> 20);
}

inline std::string early_end_text(std::string_view how_it_ended) {
  return fmt::format("{} during the test. A node must run until its stdin ends", how_it_ended);
}

// Erlang starts these helpers, which end by themselves when the node does.
inline bool ends_with_its_node(std::string_view command) {
  const std::string_view program = command.substr(0, command.find(' '));
  return program.ends_with("erl_child_setup") || program.ends_with("inet_gethost");
}

// For HostContext::left_behind().
inline std::string left_behind_text(pid_t pid, std::string_view command) {
  return fmt::format(
      "process {}, `{}`; Maelstrom would not stop it (a wrapper script should `exec` the node)",
      pid, excerpt(command));
}

// Reports a script without a #! line. Throws std::runtime_error if `is_strict`.
inline void report_run_by_sh(HostContext& context, std::uint32_t node, const std::string& path,
                             bool is_strict, Time now) {
  if (is_strict) {
    throw std::runtime_error(fmt::format(
        "cannot execute {} (a script needs a first line such as #!/usr/bin/env python3)", path));
  }
  context.lapse(node, Lapse::no_interpreter_line,
                fmt::format("{}, which /bin/sh runs, as under Maelstrom", path), now);
}

}  // namespace bruit::workbench
