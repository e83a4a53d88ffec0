#include "bruit/workbench/nodes/processes/sandboxed_node.h"

#include <algorithm>
#include <stdexcept>
#include <system_error>
#include <utility>

namespace bruit::workbench {

SandboxedNode::SandboxedNode(sandbox::Tracer& tracer, const Program& program,
                             sandbox::Sandbox::Options options, Receivers receivers)
    : NodeStreams(std::move(receivers)), now_(options.now) {
  if (options.directory.empty()) options.directory = node_directory;
  options.on_stderr = [this](std::string_view bytes) { take_stderr(bytes); };
  options.on_stdout = [this](std::string_view bytes) {
    if (!last_output_) return take_stdout(bytes);
    if (last_output_->size() < stdout_line_limit) last_output_->append(bytes);
  };
  is_run_by_sh_ = start_program(program, [&](std::vector<std::string> command) {
    options.command = std::move(command);
    try {
      sandbox_ = std::make_unique<sandbox::Sandbox>(tracer, options);
      return 0;
    } catch (const std::system_error& error) {
      return error.code().value();
    }
  });
}

void SandboxedNode::run(sandbox::Sandbox::Nanos now) { sandbox_->run(now_ = now); }

bool SandboxedNode::is_computing() const {
  const auto& incidents = sandbox_->incidents();
  return std::ranges::any_of(incidents, [](const sandbox::Incident& each) {
    return each.kind == sandbox::Incident::Kind::polls ||
           each.kind == sandbox::Incident::Kind::interrupted;
  });
}

std::string SandboxedNode::output_without_stdin() {
  const auto end = now_ + std::chrono::seconds(1);
  last_output_.emplace();
  sandbox_->close_input();
  try {
    for (std::optional due = now_; due && *due <= end; due = sandbox_->next_timer()) {
      run(std::max(*due, now_ + std::chrono::milliseconds(1)));
      if (sandbox_->status() || last_output_->contains('\n')) break;
    }
  } catch (const std::runtime_error&) {  // it spins, and prints nothing more
  }
  return *last_output_;
}

}  // namespace bruit::workbench
