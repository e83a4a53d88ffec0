#include "bruit/workbench/nodes/processes/host_inspector.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "bruit/core/check.h"

namespace bruit::workbench {
namespace {

// A signal from the terminal reaches a waiting guest within this real time.
constexpr std::chrono::milliseconds user_look_interval(50);

void await_user(const sandbox::UserWait& wait, Duration length) {
  pollfd stream{.fd = -1, .events = 0, .revents = 0};
  if (wait.for_input) stream = {.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
  if (wait.for_output) stream = {.fd = STDOUT_FILENO, .events = POLLOUT, .revents = 0};
  const auto timeout =
      std::min(std::chrono::ceil<std::chrono::milliseconds>(length), user_look_interval);
  ::poll(&stream, 1, static_cast<int>(timeout.count()));
}

bool has_crashed_process(const std::vector<sandbox::ProcessEntry>& processes) {
  return std::ranges::any_of(processes, [](const auto& each) { return each.crash != 0; });
}

}  // namespace

void HostInspector::stop(Time now, std::optional<std::uint32_t> broken) {
  host_.failure_.clear();
  host_.now_ = now;
  halt_at_crashes(false);
  if (host_.sockets_) host_.sockets_->traffic().flush();
  if (!host_.commands_) return;
  host_.end_faults_of_programs(now);
  for (std::uint32_t index = 0; index < host_.nodes_.size(); ++index) {
    SandboxHost::Node& node = host_.nodes_[index];
    node.changes_until_halt = 0;
    if (index == broken || has_crashed_process(processes(index))) node.has_exited = true;
  }
  host_.nodes_[step_host].is_paused = true;
}

std::vector<sandbox::ProcessEntry> HostInspector::processes(std::uint32_t index) const {
  const sandbox::Sandbox* const sandbox = host_.nodes_[index].sandbox();
  if (sandbox == nullptr) return {};
  std::vector<sandbox::ProcessEntry> entries = sandbox->processes();
  for (auto& each : entries) each.command = secrets_of(host_.options_).hide(each.command);
  return entries;
}

void HostInspector::write_core(std::uint32_t index, pid_t real_id, int descriptor) const {
  if (const auto* const sandbox = host_.nodes_[index].sandbox()) {
    sandbox->write_core(real_id, descriptor);
  }
}

bool HostInspector::is_running(std::uint32_t index) const {
  const SandboxHost::Node& node = host_.nodes_[index];
  return node.command && !node.is_paused && !node.has_exited && node.halted_at.empty();
}

void HostInspector::recover(Duration length) {
  BRUIT_CHECK(host_.commands_);
  host_.nodes_[step_host].is_paused = true;  // The end of a fault may have restarted it.
  for (std::uint32_t index = step_host + 1; index < host_.nodes_.size(); ++index) {
    if (!host_.nodes_[index].command || is_running(index)) continue;
    host_.kill(index, 0, now());
    host_.restart(index, now());
  }
  const Time end = now() + length;
  while (now() < end && !host_.callbacks_.should_stop()) {
    run_due_hosts();
    host_.now_ = std::clamp(next_due(), now(), end);
  }
}

// Its first process only waits, so the guest finds the host's files and address without a service.
void HostInspector::launch_stand_in(std::uint32_t index) {
  SandboxHost::Node& node = host_.nodes_[index];
  frozen_ = std::move(node.command);
  sandbox::Sandbox::Options options = host_.sandbox_of_host(index);
  options.command = shell_words("read nothing");
  host_.complete(index, options);
  if (!std::exchange(node.has_files, true) && host_.services_[index].is_prepared()) {
    options.host->prepared_files = host_.prepared_files_->archive_of(index);
  }
  node.command = std::make_unique<sandbox::Sandbox>(host_.tracer_, std::move(options));
  node.halted_at.clear();
  node.is_paused = node.has_exited = false;
}

std::optional<int> HostInspector::run_guest(std::uint32_t index, const std::string& command,
                                            sandbox::Guest guest) {
  BRUIT_CHECK(host_.commands_ && !guest_host_);
  const ServiceHost& service = host_.services_[index];
  SandboxHost::Node& node = host_.nodes_[index];
  guest_host_ = index;
  try {
    if (!is_running(index)) launch_stand_in(index);
    node.command->end_server();
    node.command->start_server(
        {.command = shell_words(command),
         .directory = service.image ? service.image->files.directory
                                    : host_.options_.environment.application->directory,
         .on_output = {},
         .guest = guest});
  } catch (const std::system_error& error) {
    if (!service.image || error.code() != std::errc::no_such_file_or_directory) throw;
    throw std::runtime_error(fmt::format(
        "the image of {} has no /bin/sh, so no command can run there. Reach the service from "
        "another host, as with --inspect {}, or use --gdb or --core",
        service.name, step_host_name));
  }
  sandbox::Sandbox& sandbox = *node.command;
  node.has_input = true;
  node.busy_until = now();
  while (!host_.callbacks_.should_stop()) {
    run_due_hosts();
    if (sandbox.server_status()) return sandbox.server_status();
    if (const std::optional<int> status = sandbox.status()) {
      throw std::runtime_error(fmt::format(
          "the service {} {}, which has ended the command on its host too. Inspect a later moment "
          "to see its files, or another host",
          service.name, describe_end(*status)));
    }
    pass_time(sandbox);
  }
  return std::nullopt;
}

void HostInspector::run_due_hosts() {
  host_.advance_network();
  for (std::uint32_t index = 0; index < host_.nodes_.size(); ++index) {
    if (index != guest_host_ && host_.next_supervision(index) <= now()) host_.supervise(index);
    if (host_.next_run(host_.nodes_[index]) <= now()) run_service(index);
  }
}

void HostInspector::run_service(std::uint32_t index) {
  SandboxHost::Node& node = host_.nodes_[index];
  const std::string& name = host_.services_[index].name;
  try {
    node.command->run(host_.begin_run(node));
  } catch (const std::runtime_error& error) {
    if (index == guest_host_) {
      throw std::runtime_error(fmt::format("a program on {} {}", name, error.what()));
    }
    node.has_exited = true;
    on_news(fmt::format("{} {}. It does not run any more", name, error.what()));
  }
  host_.advance_network();
  if (index == guest_host_ || node.has_exited) return;
  if (const auto status = node.command->server_status()) host_.end_health_check(index, status);
  if (const auto status = node.command->status()) {
    on_news(fmt::format("{} {}", name, describe_end(*status)));
    host_.end_command(index, status);
  }
}

Time HostInspector::next_due() const {
  Time due = host_.network_tick_;
  for (std::uint32_t index = 0; index < host_.nodes_.size(); ++index) {
    due = std::min(due, host_.next_run(host_.nodes_[index]));
    if (index != guest_host_) due = std::min(due, host_.next_supervision(index));
  }
  return due;
}

// Time stands still while the guest waits only for the user. A client that waits for both the user
// and a reply would never get that reply then, so time follows real time for it. Otherwise time
// jumps to the next event, as it does in a test.
void HostInspector::pass_time(sandbox::Sandbox& sandbox) {
  const sandbox::UserWait wait = sandbox.user_wait();
  const Time due = std::max(next_due(), now());
  const bool awaits_user = wait.for_input || wait.for_output;
  bool has_waited = false;
  if (!wait.for_more) anchor_.reset();
  if (wait.for_more) {
    if (!anchor_) anchor_ = {Clock::now(), now()};
    const auto reached = [this] { return anchor_->simulated + (Clock::now() - anchor_->real); };
    has_waited = due > reached();
    if (has_waited) await_user(wait, std::min<Duration>(due - reached(), user_look_interval));
    host_.now_ = std::min(due, reached());
  } else if (awaits_user || due == Time::max()) {
    await_user(wait, user_look_interval);
    has_waited = true;
  } else {
    host_.now_ = due;
  }
  if (!has_waited && Clock::now() < next_look_) return;
  next_look_ = Clock::now() + user_look_interval;
  sandbox.note_user();
  SandboxHost::Node& node = host_.nodes_[guest_host_.value()];
  node.has_input = true;
  node.busy_until = now();
}

}  // namespace bruit::workbench
