#include "bruit/workbench/nodes/processes/process_host.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <system_error>
#include <thread>
#include <utility>

#include "bruit/platform/processes.h"
#include "bruit/workbench/nodes/processes/foreign_program.h"
#include "bruit/workbench/nodes/processes/node_diagnosis.h"
#include "bruit/workbench/nodes/processes/process_reports.h"

namespace bruit::workbench {
namespace {

namespace asio = boost::asio;
using platform::WaitState;

WaitState wait_state_of(NodeProcess& process) {
  if (process.unread_bytes() > 0) return WaitState::busy;
  const WaitState state = platform::wait_state(process.child().pid());
  // The node may have written or ended just before it was inspected, so these checks come second.
  // The clock must not advance before the event loop has reported either.
  if (state == WaitState::input && process.has_unread_output()) return WaitState::busy;
  return process.child().has_ended() ? WaitState::busy : state;
}

std::set<pid_t> children_of_this_process() {
  std::set<pid_t> children;
  for (const Descendant& each : descendants_of(::getpid())) children.insert(each.ancestor);
  return children;
}

}  // namespace

struct ProcessHost::Node {
  Node(std::uint32_t number, asio::io_context& io, const Program& program,
       NodeProcess::Buffers& buffers, NodeProcess::Callbacks callbacks)
      : index(number), process(io, program, buffers, std::move(callbacks)) {}

  std::uint32_t index;
  NodeProcess process;
  bool dirty = false;  // in unflushed_
  bool end_reported = false;
  bool killed = false;  // by the nemesis
  bool frozen = false;  // the same
  bool waits = false;   // for input, as it was seen; nothing has come since
};

ProcessHost::ProcessHost(asio::io_context& io, const Program& program, const TestOptions& options,
                         const std::filesystem::path& log_folder, HostContext& context,
                         Callbacks callbacks)
    : options_(options),
      context_(context),
      callbacks_(std::move(callbacks)),
      not_ours_(children_of_this_process()),
      child_signal_(io, SIGCHLD),
      io_(io),
      files_(program, options, log_folder, context),
      lines_(options, context) {}

void ProcessHost::start(const std::function<bool()>& go_on) {
  allow_files_for_nodes(options_.load.nodes.size());
  for (std::uint32_t i = 0; i < options_.load.nodes.size(); ++i) {
    if (!go_on()) return;
    nodes_.push_back(launch(i));
  }
  for (const auto& node : nodes_) node->process.watch();
  on_child_signal();
}

ProcessHost::~ProcessHost() { stop(); }

std::unique_ptr<ProcessHost::Node> ProcessHost::launch(std::uint32_t index) {
  // The callbacks are for the node that they are part of, and so none comes before it is there.
  const auto self = std::make_shared<Node*>(nullptr);
  const Program program = files_.prepare(index);
  auto node = std::make_unique<Node>(
      index, io_, program, buffers_,
      NodeProcess::Callbacks{
          .on_stdout_line = [this, self](std::string_view line) { on_line(**self, line); },
          .on_endless_line =
              [this, self](std::string_view line) { fail(**self, endless_line_text(line)); },
          .on_stdout_closed = [this, self] { on_stdout_closed(**self); },
          .on_stderr_line =
              [this, index](std::string_view line) { files_.log(index, line, callbacks_.now()); },
          .after_stderr = [this, index] { files_.flush_log(index); },
          .after_input = [this] { callbacks_.after_input(); }});
  *self = node.get();
  lines_.on_launch(index);
  if (node->process.child().is_run_by_sh()) {
    report_run_by_sh(context_, index, program.path(), options_.policy.strict, callbacks_.now());
  }
  guardian_.watch(node->process.child().pid());
  return node;
}

void ProcessHost::look_for_ends() {
  // Guess: an interpreter needs a hundredth of a second to end. Who only waits is not waited for.
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
  for (const auto& node : nodes_) {
    if (stopped_) return;
    if (node->killed || node->frozen) continue;
    ChildProcess& child = node->process.child();
    while (!child.has_ended() && std::chrono::steady_clock::now() < deadline &&
           platform::wait_state(child.pid()) == WaitState::busy) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    if (child.has_ended()) report_end(*node);
  }
}

void ProcessHost::tell_of_silence(std::span<const std::uint64_t> unanswered) {
  // A look takes up to a second; what several nodes suffer from is mostly the same.
  constexpr int looks_max = 3;
  int looks = 0;
  for (const auto& node : nodes_) {
    const std::uint64_t count = unanswered[node->index];
    if (stopped_ || node->killed || node->frozen || count == 0) continue;
    const std::string why = ++looks <= looks_max
                                ? workbench::explain_late_silence(node->process, lines_.reader())
                                : std::string("the cause was not investigated");
    for (std::uint64_t i = 0; i < count; ++i) {
      context_.lapse(node->index, Lapse::silent, why, callbacks_.now());
    }
  }
}

void ProcessHost::stop() {
  if (std::exchange(stopped_, true)) return;
  boost::system::error_code ignored;
  child_signal_.cancel(ignored);
  const std::vector<pid_t> left_behind = end_descendants();
  // One that is waited for while all others still compute would take its turn among them.
  for (const auto& node : nodes_) node->process.child().signal(SIGKILL);
  for (const auto& node : nodes_) node->process.child().kill();
  // Orphans have become children of this process, which buries them.
  for (const pid_t pid : left_behind) wait_for_end(pid);
  for (const auto& node : nodes_) node->process.close();
}

void ProcessHost::deliver(std::uint32_t index, Packet&& packet, Time) {
  Node& node = *nodes_[index];
  if (node.killed) return;
  if (const std::size_t waiting = node.process.unwritten_bytes();
      waiting > NodeStreams::unread_limit) {
    fail(node, unread_stdin_text(waiting));
    return;
  }
  lines_.write(packet, index, node.process.input());
  node.waits = false;
  if (!std::exchange(node.dirty, true)) unflushed_.push_back(index);
}

void ProcessHost::kill(std::uint32_t index, std::uint32_t, Time) {
  Node& node = *nodes_[index];
  const pid_t group = node.process.child().pid();
  node.killed = true;
  node.process.child().kill();
  guardian_.forget(group);
  node.process.close();
}

void ProcessHost::restart(std::uint32_t index, Time) {
  try {
    dead_.push_back(std::exchange(nodes_[index], launch(index)));
  } catch (const std::exception& error) {
    callbacks_.fail({fmt::format("node {} could not be restarted: {}", options_.load.nodes[index],
                                 error.what()),
                     index});
    return;
  }
  nodes_[index]->process.watch();
}

void ProcessHost::wipe_disk(std::uint32_t index, Time) { files_.remove_folder(index); }

void ProcessHost::pause(std::uint32_t index, Time) {
  nodes_[index]->frozen = true;
  nodes_[index]->process.child().signal(SIGSTOP);
}

void ProcessHost::resume(std::uint32_t index, Time) {
  nodes_[index]->frozen = false;
  nodes_[index]->waits = false;
  nodes_[index]->process.child().signal(SIGCONT);
}

void ProcessHost::flush() {
  for (const auto index : std::exchange(unflushed_, {})) {
    nodes_[index]->dirty = false;
    nodes_[index]->process.flush();
  }
}

ClusterWaitState ProcessHost::wait_state() {
  ClusterWaitState cluster;
  for (const auto& node : nodes_) {
    if (node->killed || node->frozen || node->waits) continue;
    const WaitState state = wait_state_of(node->process);
    node->waits = state == WaitState::input;
    if (node->waits) lines_.on_idle(node->index);
    cluster.add({.node = node->index, .state = state});
  }
  if (cluster.overall != WaitState::input) return cluster;
  // What a node has left to itself may keep the time for it.
  for (const pid_t pid : living_orphans()) {
    cluster.add({.node = std::nullopt, .state = platform::wait_state(pid)});
  }
  return cluster;
}

bool ProcessHost::all_rest() const {
  return std::all_of(nodes_.begin(), nodes_.end(),
                     [](const auto& node) { return node->killed || node->frozen || node->waits; });
}

std::vector<pid_t> ProcessHost::living_orphans() {
  std::vector<pid_t> living = platform::children_of(::getpid());
  std::erase_if(living, [this](pid_t pid) {
    const bool is_node = std::any_of(nodes_.begin(), nodes_.end(), [pid](const auto& node) {
      return node->process.child().pid() == pid;
    });
    return is_node || pid == guardian_.pid() || not_ours_.contains(pid) ||
           ::waitpid(pid, nullptr, WNOHANG) != 0;
  });
  return living;
}

void ProcessHost::on_stdout_closed(Node& node) {
  if (node.process.child().has_ended()) {
    report_end(node);
  } else {
    fail(node, closed_stdout_text);
  }
}

void ProcessHost::on_line(Node& node, std::string_view line) {
  if (stopped_) return;
  if (const auto wrong = lines_.read(node.index, line, callbacks_.now())) fail(node, *wrong);
}

void ProcessHost::on_child_signal() {
  child_signal_.async_wait([this](const boost::system::error_code& error, int) {
    if (error || stopped_) return;
    for (const auto& node : nodes_) {
      if (!node->killed && node->process.child().has_ended() && !stopped_) report_end(*node);
    }
    if (stopped_) return;
    living_orphans();
    on_child_signal();
  });
}

void ProcessHost::report_end(Node& node) {
  if (std::exchange(node.end_reported, true)) return;
  // What it printed before its end may still be in the pipes, and explain it: a usage text on
  // stdout, for example, is reported as the line that is not a message.
  node.process.drain_stdout();
  node.process.end_stdout_line();
  const std::size_t unread = node.process.unread_bytes();
  end_test(node,
           early_end_text(node.process.child().how_it_ended()) +
               lines_.describe_input(node.index, unread),
           lines_.handled_packet(node.index, unread));
}

std::string ProcessHost::last_words(std::uint32_t index) const {
  return lines_.describe_swap(index) + workbench::last_words(nodes_[index]->process) +
         foreign_program_words(files_.program().path());
}

std::string ProcessHost::explain_silence(std::uint32_t index) {
  return stopped_ ? std::string()
                  : workbench::explain_silence(nodes_[index]->process, lines_.reader());
}

std::vector<pid_t> ProcessHost::end_descendants() {
  std::map<pid_t, std::uint32_t> node_of;
  for (const auto& node : nodes_) node_of[node->process.child().pid()] = node->index;
  std::vector<pid_t> ended;
  for (const auto& process : lasting_descendants([&](const Descendant& each) {
         return !not_ours_.contains(each.ancestor) && each.pid != guardian_.pid() &&
                !node_of.contains(each.pid);
       })) {
    // What a node that has ended leaves is adopted by this process, but stays in the node's group.
    const pid_t group = ::getpgid(process.pid);
    auto node = node_of.find(process.ancestor);
    if (node == node_of.end()) node = node_of.find(group);
    if (!ends_with_its_node(process.command)) {
      context_.left_behind(node == node_of.end() ? std::nullopt : std::optional(node->second),
                           left_behind_text(process.pid, process.command));
    }
    if (!node_of.contains(group)) ::kill(process.pid, SIGKILL);
    ended.push_back(process.pid);
  }
  return ended;
}

void ProcessHost::fail(Node& node, std::string_view what) {
  std::string text(what);
  if (node.process.child().has_ended())
    text += "\n  then it " + node.process.child().how_it_ended();
  end_test(node, text);
}

// The node's first failure counts; whatever follows in the same moment is its consequence.
void ProcessHost::end_test(Node& node, std::string_view why,
                           std::optional<std::uint64_t> handled_packet) {
  if (stopped_) return;
  callbacks_.fail(
      {fmt::format("node {} {}{}", options_.load.nodes[node.index], why, last_words(node.index)),
       node.index, /*is_timeout=*/false, handled_packet});
}

}  // namespace bruit::workbench
