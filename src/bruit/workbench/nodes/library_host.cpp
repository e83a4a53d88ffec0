#include "bruit/workbench/nodes/library_host.h"

#include <fmt/format.h>

#include <utility>

#include "bruit/basics/excerpt.h"

namespace bruit::workbench {
namespace {

// Enough to see why a node gave up.
constexpr std::size_t last_logged_most = 5;

}  // namespace

LibraryHost::LibraryHost(const TestOptions& options, HostContext& context,
                         std::unique_ptr<Programs> programs, const maelstrom::NodeOptions& node,
                         OnLog on_log)
    : options_(options),
      context_(context),
      programs_(std::move(programs)),
      node_options_(node),
      on_log_(std::move(on_log)),
      lines_(options, context),
      incarnations_(options.seed),
      nodes_(options.load.nodes.size()) {
  scatter(nodes_, options.seed, options.environment.start_spread);
  for (std::uint32_t i = 0; i < nodes_.size(); ++i) begin(i);
}

maelstrom::Node* LibraryHost::node(std::uint32_t node) {
  auto& process = nodes_[node].process;
  return process == nullptr ? nullptr : process->node();
}

void LibraryHost::begin(std::uint32_t node) {
  const std::uint64_t incarnation = incarnations_.next();
  maelstrom::NodeOptions options = node_options_;
  options.seed = incarnation;
  options.storage = nodes_[node].storage;
  options.log.write = [this, node](maelstrom::LogLevel level, std::string_view text) {
    if (on_log_) on_log_(node, now_, level, text);
    if (level < maelstrom::LogLevel::warning) return;
    auto& last = nodes_[node].last_logged;
    if (last.size() == last_logged_most) last.pop_front();
    last.push_back(fmt::format("{}: {}", to_string(level), excerpt(text)));
  };
  nodes_[node].process = std::make_unique<maelstrom::NodeProcess>(
      programs_->program(node, incarnation, *this), std::move(options));
}

void LibraryHost::deliver(std::uint32_t node, Packet&& packet, Time now) {
  now_ = now;
  if (!nodes_[node].postpone(node, packet, context_, now)) handle(node, packet, now);
}

void LibraryHost::handle(std::uint32_t node, const Packet& packet, Time now) {
  Node& state = nodes_[node];
  input_.clear();
  lines_.write(packet, node, input_);
  input_.pop_back();  // the line break
  state.process->receive(input_, state.clock.shown(now));
  collect(node, now);
}

void LibraryHost::tick(std::uint32_t node, Time now) {
  now_ = now;
  Node& state = nodes_[node];
  for (const Packet& packet : state.take_start()) handle(node, packet, now);
  if (state.is_due(now)) run_timer(node, now);
}

void LibraryHost::run_timer(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  if (state.process == nullptr) return;
  state.process->tick(state.clock.shown(now));
  collect(node, now);
}

void LibraryHost::collect(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  // By turns, so that neither has to grow again.
  output_.clear();
  std::swap(output_, state.process->output());
  for (std::string_view rest = output_; !rest.empty();) {
    const std::size_t end = rest.find('\n');
    if (const auto wrong = lines_.read(node, rest.substr(0, end), now)) {
      context_.fail(
          {fmt::format("node {} {}{}", options_.load.nodes[node], *wrong, last_words(node)), node});
      return;
    }
    rest.remove_prefix(end + 1);
  }
  state.arm(node, state.process->next_tick(), context_, now);
}

std::string LibraryHost::last_words(std::uint32_t node) const {
  const auto& last = nodes_[node].last_logged;
  if (last.empty()) return {};
  std::string text = "\n  its last log lines:";
  for (const auto& line : last) text += "\n    " + line;
  return text;
}

void LibraryHost::kill(std::uint32_t node, std::uint32_t /*unsynced_kept*/, Time now) {
  now_ = now;
  nodes_[node].process.reset();
  nodes_[node].die();
}

void LibraryHost::restart(std::uint32_t node, Time now) {
  now_ = now;
  begin(node);
}

void LibraryHost::pause(std::uint32_t node, Time) { nodes_[node].pause(); }

void LibraryHost::resume(std::uint32_t node, Time now) {
  now_ = now;
  for (const Packet& packet : nodes_[node].resume()) handle(node, packet, now);
  // A tick that came while it was frozen is made up for; one that is to come stays requested.
  run_timer(node, now);
}

void LibraryHost::set_disk(std::uint32_t node, DiskState state, Time) {
  nodes_[node].storage->set_full(state.full);
}

void LibraryHost::wipe_disk(std::uint32_t node, Time) { nodes_[node].storage->wipe(); }

void LibraryHost::set_clock_rate(std::uint32_t node, std::int64_t parts_per_million, Time now) {
  now_ = now;
  Node& state = nodes_[node];
  state.set_clock_rate(parts_per_million, now);
  if (state.process != nullptr && !state.paused()) collect(node, now);
}

}  // namespace bruit::workbench
