#include "bruit/simulator/in_process_host.h"

#include <algorithm>
#include <utility>

#include "bruit/core/value_set.h"

namespace bruit::workbench {

InProcessHost::InProcessHost(const core::StrategyOptions& options, std::uint32_t node_count,
                             HostContext& context, std::uint64_t seed, StrategyFactory factory,
                             Duration start_spread, Pending pending)
    : options_(options),
      watches_pending_(pending == Pending::watched),
      context_(context),
      factory_(std::move(factory)),
      nodes_(node_count),
      incarnations_(seed) {
  scatter(nodes_, seed, start_spread);
  if (options.rounds.retention != core::Retention{}) logs_.resize(node_count);
}

void InProcessHost::add_journals(Duration sync) {
  for (Node& node : nodes_) node.journal = std::make_unique<Journal>(sync);
}

void InProcessHost::begin(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  core::StrategyOptions options = options_;
  options.rounds.equal_values_are_one = true;  // The challenges broadcast a set.
  options.incarnation = incarnations_.next();
  context_.started(node, state.journal != nullptr && !state.journal->disk.is_empty(), now);
  core::JournalState stored;
  if (state.journal != nullptr) {
    stored = state.journal->disk.state(now);
    options.journal = state.journal->disk.journal();
    options.journal_state = &stored;
    core::ValueSet shown;
    for (const core::Entry& entry : *options.journal) {
      if (!shown.insert(entry.value)) continue;
      const ElementId element = context_.visible(node, entry.value.bytes(), now);
      context_.entry(node, element, entry, true, now);
      state.visible.push_back(element);
    }
  }
  const core::Members members(core::NodeId{node}, static_cast<std::uint32_t>(nodes_.size()));
  state.strategy = factory_(options, members, state.clock.shown(now));
}

void InProcessHost::deliver(std::uint32_t node, Packet&& packet, Time now) {
  if (!nodes_[node].postpone(node, packet, context_, now)) handle(node, std::move(packet), now);
}

void InProcessHost::handle(std::uint32_t node, Packet&& packet, Time now) {
  if (const auto* request = std::get_if<Request>(&packet.payload)) {
    answer(node, packet.source, *request, now);
    return;
  }
  const auto* message = std::get_if<core::Message>(&packet.payload);
  Node& state = nodes_[node];
  // Only strategies send to strategies here, what comes before a node's start waits for it, and
  // the network holds back what is for a dead one.
  BRUIT_CHECK(message != nullptr && state.strategy != nullptr);
  state.strategy->receive(core::NodeId{packet.source.index()}, *message, state.clock.shown(now),
                          outbox_);
  flush(node, now);
}

void InProcessHost::answer_broadcast(std::uint32_t node, Endpoint client, const Request& request,
                                     Time now) {
  Node& state = nodes_[node];
  Reply reply{
      .kind = Reply::Kind::ok, .in_reply_to = request.msg_id, .elements = {}, .error_code = {}};
  auto result = core::PublishResult::refused;
  if (state.journal == nullptr || state.journal->queue.accepts(state.clock.shown(now))) {
    result = state.strategy->publish(core::Value(context_.text_of(request.element)),
                                     state.clock.shown(now), outbox_);
  }
  if (result == core::PublishResult::accepted && state.journal != nullptr) {
    state.journal->waiting.push_back({client, request.msg_id});
  } else {
    const bool too_large = result == core::PublishResult::too_large;
    if (result == core::PublishResult::refused || too_large) {
      reply.kind = Reply::Kind::error;
      reply.error_code = too_large ? maelstrom::ErrorCode::malformed_request
                                   : maelstrom::ErrorCode::temporarily_unavailable;
    }
    context_.send(Endpoint::node(node), client, std::move(reply), now);
  }
  flush(node, now);
}

void InProcessHost::answer(std::uint32_t node, Endpoint client, const Request& request, Time now) {
  if (request.kind == Request::Kind::broadcast) {
    answer_broadcast(node, client, request, now);
    return;
  }
  Node& state = nodes_[node];
  Reply reply{
      .kind = Reply::Kind::ok, .in_reply_to = request.msg_id, .elements = {}, .error_code = {}};
  if (request.kind == Request::Kind::init) begin(node, now);
  if (request.kind == Request::Kind::read) reply.elements = state.visible;
  context_.send(Endpoint::node(node), client, std::move(reply), now);
  // As in the shipped node, the strategy's timer starts with the first message after `init`.
  if (request.kind != Request::Kind::init) flush(node, now);
}

void InProcessHost::tick(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  for (Packet& packet : state.take_start()) handle(node, std::move(packet), now);
  if (state.journal != nullptr && !state.paused() && state.strategy != nullptr) {
    write_journal(node, now);
  }
  if (state.is_due(now)) run_timer(node, now);
}

void InProcessHost::prefetch(std::uint32_t node, PrefetchStep step) const {
  const Node& state = nodes_[node];
  if (step == PrefetchStep::far) {
    workbench::prefetch(&state, sizeof(Node));
  } else if (state.strategy != nullptr) {
    // With it what it allocated when it was made: that mostly lies behind it.
    constexpr std::size_t strategy_bytes = 384;
    workbench::prefetch(state.strategy.get(), strategy_bytes);
    state.visible.prefetch();
  }
}

void InProcessHost::run_timer(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  if (state.strategy == nullptr) return;
  const Time shown = state.clock.shown(now);
  const auto wanted = state.strategy->next_tick();
  if (wanted && *wanted <= shown) state.strategy->tick(shown, outbox_);
  flush(node, now);
}

void InProcessHost::write_journal(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  Journal& journal = *state.journal;
  if (const auto done = journal.disk.done_at(); done && *done <= now) end_write(node, now);
  if (const auto* batch = journal.queue.begin(state.clock.shown(now), *state.strategy)) {
    journal.disk.write(*batch, now);
    context_.request_tick(node, *journal.disk.done_at());
  } else if (const auto next = journal.queue.next()) {
    const Time when = state.clock.when_shown(*next);
    if (std::exchange(journal.asked_for, when) != when) context_.request_tick(node, when);
  }
}

void InProcessHost::end_write(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  Journal& journal = *state.journal;
  const auto written = journal.disk.finish();
  if (!written.durable) {
    journal.queue.failed(state.clock.shown(now));
    state.strategy->withdraw();
    tell_waiting(node, journal.waiting.size(), false, now);
    return;
  }
  tell_durable(node, written.entries, written.since, now);
  const std::size_t own = journal.queue.written();
  state.strategy->confirm_checkpoint();
  if (own == 0) return;
  state.strategy->confirm(own, state.clock.shown(now), outbox_);
  tell_waiting(node, own, true, now);
  flush(node, now);
}

void InProcessHost::tell_durable(std::uint32_t node, std::span<const core::Entry> entries,
                                 Time since, Time now) {
  for (const core::Entry& entry : entries) {
    context_.durable(node, entry.value.bytes(), since, now);
  }
}

// Those who have waited longest.
void InProcessHost::tell_waiting(std::uint32_t node, std::size_t count, bool durable, Time now) {
  auto& waiting = nodes_[node].journal->waiting;
  for (; count > 0; --count) {
    const auto [client, msg_id] = waiting.front();
    waiting.pop_front();
    Reply reply{.kind = Reply::Kind::ok, .in_reply_to = msg_id, .elements = {}, .error_code = {}};
    if (!durable) {
      reply.kind = Reply::Kind::error;
      reply.error_code = maelstrom::ErrorCode::temporarily_unavailable;
    }
    context_.send(Endpoint::node(node), client, std::move(reply), now);
  }
}

void InProcessHost::flush(std::uint32_t node, Time now) {
  Node& state = nodes_[node];
  if (state.journal != nullptr) state.journal->queue.take(outbox_, state.clock.shown(now));
  report_deliveries(node, outbox_, context_, now,
                    [&](ElementId element) { state.visible.push_back(element); });
  for (auto& send : outbox_.sends) {
    context_.send(Endpoint::node(node), Endpoint::node(send.to.index), std::move(send.message),
                  now);
  }
  outbox_.clear();
  if (state.journal != nullptr) write_journal(node, now);
  if (watches_pending_) {
    state.pending_worst = std::max(state.pending_worst, state.strategy->pending());
  }
  const auto next_tick = state.strategy->next_tick();
  // A strategy whose tick is due, as after a restart or a pause, has not trimmed its log yet.
  if (!logs_.empty() && next_tick.value_or(Time::max()) > state.clock.shown(now)) {
    logs_[node].observe(*state.strategy, state.clock.shown(now));
  }
  state.arm(node, next_tick, context_, now);
}

void InProcessHost::kill(std::uint32_t node, std::uint32_t unsynced_kept, Time now) {
  Node& state = nodes_[node];
  if (state.strategy != nullptr) add(former_, state.strategy->counters());
  state.strategy.reset();
  state.visible = {};
  state.die();
  if (state.journal == nullptr) return;
  Journal& journal = *state.journal;
  tell_durable(node, journal.disk.kill(unsynced_kept, now), now, now);
  journal.queue = {};
  journal.waiting.clear();
  journal.asked_for.reset();
}

void InProcessHost::restart(std::uint32_t node, Time now) {
  begin(node, now);
  flush(node, now);
}

void InProcessHost::pause(std::uint32_t node, Time) { nodes_[node].pause(); }

void InProcessHost::resume(std::uint32_t node, Time now) {
  for (auto& packet : nodes_[node].resume()) handle(node, std::move(packet), now);
  // A tick that came while it was frozen is made up for; one that is to come stays requested.
  if (nodes_[node].journal != nullptr && nodes_[node].strategy != nullptr) write_journal(node, now);
  run_timer(node, now);
}

void InProcessHost::set_clock_rate(std::uint32_t node, std::int64_t parts_per_million, Time now) {
  Node& state = nodes_[node];
  state.set_clock_rate(parts_per_million, now);
  if (state.strategy != nullptr && !state.paused()) flush(node, now);
}

void InProcessHost::set_disk(std::uint32_t node, DiskState disk, Time) {
  if (auto* journal = nodes_[node].journal.get()) journal->disk.set(disk);
}

void InProcessHost::wipe_disk(std::uint32_t node, Time) {
  Node& state = nodes_[node];
  if (state.journal != nullptr) state.journal->disk.wipe(state.strategy != nullptr);
}

NodeStatistics InProcessHost::statistics() const {
  NodeStatistics statistics{.counters = former_};
  for (const auto& node : nodes_) {
    statistics.pending_worst = std::max(statistics.pending_worst, node.pending_worst);
    if (node.strategy == nullptr) continue;
    add(statistics.counters, node.strategy->counters());
    statistics.pending_now += node.strategy->pending();
  }
  for (const LogStatistics& log : logs_) statistics.log.merge(log);
  return statistics;
}

}  // namespace bruit::workbench
