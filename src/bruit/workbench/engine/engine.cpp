#include "bruit/workbench/engine/engine.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/match.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/workloads/workloads.h"

namespace bruit::workbench {
namespace {

// Guess: no node has that much to do one after the other without time going on.
constexpr std::uint32_t ticks_at_once_most = 10'000;
// The same for nodes that answer each other without end where messages take no time.
constexpr std::uint64_t events_at_once_most = 2'000'000;

}  // namespace

std::string_view to_string(Phase phase) {
  switch (phase) {
    case Phase::init:
      return "starting nodes";
    case Phase::topology:
      return "sending the topology";
    case Phase::warm_up:
      return "warm-up";
    case Phase::load:
      return "load";
    case Phase::drain:
      return "waiting for the last operations";
    case Phase::recovery_check:
      return "waiting for the cluster to accept changes";
    case Phase::quiet:
      return "recovery";
    case Phase::final_reads:
      return "final reads";
    case Phase::read_back:
      return "waiting for the cluster to answer a read";
    case Phase::done:
      return "done";
  }
  return "?";
}

Engine::Engine(TestOptions options, EventLog* log)
    : options_(std::move(options)),
      log_(log),
      propagation_(static_cast<std::uint32_t>(options_.load.nodes.size())),
      faults_(options_),
      network_(options_, faults_.conditions(), queue_, *this),
      rules_(make_workload(options_, history_.elements)),
      clients_(options_, *rules_, queue_, network_, history_, propagation_, log),
      nemesis_(options_, faults_, queue_, network_, history_, this),
      services_(options_.seed),
      start_up_(options_, *rules_, queue_, network_, clients_, *this, log),
      ticks_(options_.load.nodes.size()) {
  if (has_fault<Kill, Leave, RestoreBackup, RevertMemory, CloneDisk>(scenario())) {
    ever_visible_.resize(options_.load.nodes.size());
  }
}

void Engine::start(Host& host, Time now) {
  host_ = &host;
  start_up_.begin(host);
  now_ = now;
  if (log_ != nullptr) log_->on_start(history_.elements);
  if (!finished()) enter(Phase::init, now);
}

std::optional<Time> Engine::next_due() const {
  if (finished() || queue_.empty()) return std::nullopt;
  return queue_.next_time();
}

void Engine::run_due(Time now) {
  now_ = now;
  std::uint64_t events = 0;
  while (!finished() && !queue_.empty() && queue_.next_time() <= now) {
    const Event event = queue_.pop();
    look_ahead();
    dispatch(event, now);
    if (++events > events_at_once_most) {
      fail(
          {fmt::format("virtual time cannot advance: {} events occurred at the same instant. Check "
                       "whether nodes reply to each other forever over links without latency",
                       events_at_once_most)});
    }
  }
}

void Engine::run_next(Time now) {
  now_ = now;
  if (!finished() && !queue_.empty() && queue_.next_time() <= now) dispatch(queue_.pop(), now);
}

// See prefetch.h.
void Engine::look_ahead() const {
  // What a small cluster touches is in the processor's caches anyway.
  constexpr std::size_t small_cluster = 32;
  if (ticks_.size() <= small_cluster) return;
  // Measured to be best, by little: memory takes as long as one or two events, and what is fetched
  // too early is gone again.
  constexpr std::pair<std::size_t, PrefetchStep> steps[] = {{8, PrefetchStep::far},
                                                            {3, PrefetchStep::near}};
  for (const auto& [distance, step] : steps) {
    const Event* event = queue_.ahead(distance);
    if (event == nullptr) continue;
    if (event->kind == EventKind::node_receive) network_.prefetch(event->subject, step);
    const bool is_about_a_node =
        event->kind == EventKind::node_receive || event->kind == EventKind::node_tick;
    if (is_about_a_node && event->subject < ticks_.size()) host_->prefetch(event->subject, step);
  }
}

void Engine::dispatch(const Event& event, Time now) {
  switch (event.kind) {
    case EventKind::node_receive:
      network_.receive_at_node(event.subject, now);
      break;
    case EventKind::client_receive:
      network_.receive_at_client(event.subject, now);
      advance(now);
      break;
    case EventKind::node_tick:
      tick(event.subject, now);
      break;
    case EventKind::restart_timeout:
      if (faults_.is_faulty()) start_up_.excuse_servers(now);
      if (!faults_.nodes()[event.subject].disk.is_usual()) start_up_.excuse(event.subject, now);
      start_up_.on_restart_timeout(event.subject, static_cast<std::uint32_t>(event.token), now);
      break;
    case EventKind::request_timeout:
      clients_.on_timeout(event.subject, event.token, now);
      advance(now);
      break;
    case EventKind::final_operation:
      clients_.on_final_due(event.subject, now);
      advance(now);
      break;
    case EventKind::generator:
      clients_.on_generator_due(now);
      advance(now);
      break;
    case EventKind::link_free:
      network_.transmit(event.subject, static_cast<std::uint32_t>(event.token), now);
      break;
    case EventKind::queue_free:
      network_.serve_shared_queue(now);
      break;
    case EventKind::nemesis:
      nemesis_.on_due(now);
      break;
    case EventKind::phase: {
      if (event.token != static_cast<std::uint64_t>(phase_)) break;
      if (phase_ == Phase::quiet) {
        end_recovery(now);
      } else if (phase_ == Phase::recovery_check) {
        check_recovery(now);
      } else if (phase_ == Phase::read_back) {
        continue_read_back(now);
      } else if (phase_ == Phase::warm_up) {
        enter(Phase::load, now);
      } else if (phase_ == Phase::load) {
        clients_.end_load();
        advance(now);
      } else {
        start_up_.on_timeout();
      }
      break;
    }
  }
}

// A node that wants the next tick at once, again and again, would stop the time for good.
void Engine::tick(std::uint32_t node, Time now) {
  Ticks& ticks = ticks_[node];
  ticks.count = ticks.at == now ? ticks.count + 1 : 1;
  ticks.at = now;
  if (ticks.count <= ticks_at_once_most) {
    host_->tick(node, now);
    return;
  }
  fail({fmt::format("node {} requested {} ticks at the same instant; next_tick() must advance",
                    options_.load.nodes[node], ticks_at_once_most)});
}

void Engine::ask_every_node(StartUp::Stage stage, Time now) {
  start_up_.ask_every_node(stage, now);
  queue_.push(now + start_up_.timeout(stage), EventKind::phase, 0,
              static_cast<std::uint64_t>(phase_));
}

void Engine::advance(Time now) {
  switch (phase_) {
    case Phase::init:
      if (start_up_.everybody_answered())
        enter(rules_->sends_topology() ? Phase::topology : Phase::warm_up, now);
      break;
    case Phase::topology:
      if (start_up_.everybody_answered()) enter(Phase::warm_up, now);
      break;
    case Phase::load:
      if (clients_.load_is_over()) enter(Phase::drain, now);
      break;
    case Phase::drain:
      if (!clients_.idle()) break;
      options_.policy.expected_recovery ? enter(Phase::recovery_check, now)
                                        : prepare_final_reads(now);
      break;
    case Phase::warm_up:
    case Phase::recovery_check:
    case Phase::quiet:
      break;
    case Phase::final_reads:
      if (clients_.idle()) prepare_read_back(now);
      break;
    case Phase::read_back:
      if (clients_.idle() && read_back_->is_over()) enter(Phase::done, now);
      break;
    case Phase::done:
      break;
  }
}

void Engine::enter(Phase phase, Time now) {
  phase_ = phase;
  switch (phase) {
    case Phase::init:
      ask_every_node(StartUp::Stage::init, now);
      load_not_before_ = nemesis_.begin_run(now);
      break;
    case Phase::topology:
      ask_every_node(StartUp::Stage::topology, now);
      break;
    case Phase::warm_up:
      load_not_before_ = std::max(load_not_before_, now + options_.load.warm_up);
      if (load_not_before_ <= now) return enter(Phase::load, now);
      queue_.push(load_not_before_, EventKind::phase, 0,
                  static_cast<std::uint64_t>(Phase::warm_up));
      break;
    case Phase::load:
      if (log_ != nullptr) log_->on_load(now);
      network_.begin_load(now);
      queue_.push(now + options_.load.time_limit, EventKind::phase, 0,
                  static_cast<std::uint64_t>(Phase::load));
      // The files of `setup` are the input of a command, and not its work.
      if (options_.environment.application && options_.environment.application->is_command())
        carry_out(SyncDisks{}, now);
      nemesis_.start(now);
      clients_.start(now);
      break;
    case Phase::drain:
      advance(now);
      break;
    case Phase::recovery_check:
      nemesis_.finish(now);
      recovery_check_.emplace(options_, clients_, history_, now);
      check_recovery(now);
      break;
    case Phase::quiet:
      nemesis_.finish(now);
      queue_.push(now + options_.load.recovery, EventKind::phase, 0,
                  static_cast<std::uint64_t>(Phase::quiet));
      break;
    case Phase::final_reads:
      final_reads_from_ = history_.ops.size();
      clients_.start_final_reads(now);
      advance(now);
      break;
    case Phase::read_back:
      nemesis_.finish(now);
      continue_read_back(now);
      break;
    case Phase::done:
      break;
  }
}

void Engine::check_recovery(Time now) {
  const std::optional<Time> next = recovery_check_->step(now);
  if (finished()) return;
  if (!next) return prepare_final_reads(now);
  queue_.push(*next, EventKind::phase, 0, static_cast<std::uint64_t>(Phase::recovery_check));
}

void Engine::prepare_final_reads(Time now) {
  has_final_reads(options_.load.workload) ? enter(Phase::quiet, now) : prepare_read_back(now);
}

// A cluster that did not recover has already had its time.
void Engine::prepare_read_back(Time now) {
  const bool is_down =
      recovery_check_ && recovery_check_->serving() < options_.policy.serving_nodes;
  if (!options_.policy.expected_reads || is_down) return enter(Phase::done, now);
  read_back_.emplace(options_, clients_, history_, scenario(), final_reads_from_, now);
  enter(read_back_->is_over() ? Phase::done : Phase::read_back, now);
}

void Engine::continue_read_back(Time now) {
  if (finished() || (read_back_->is_over() && clients_.idle())) return advance(now);
  queue_.push(read_back_->step(now), EventKind::phase, 0,
              static_cast<std::uint64_t>(Phase::read_back));
}

void Engine::extend_recovery(Duration extension_max, std::function<bool()> has_converged) {
  extension_ = {.max = extension_max, .has_converged = std::move(has_converged)};
}

// After a late convergence one more step follows, in which the cluster becomes idle.
void Engine::end_recovery(Time now) {
  const Duration left = extension_.max - extension_.used;
  const bool is_converged = left <= Duration::zero() || extension_.has_converged();
  const bool was_converged = std::exchange(extension_.was_converged, is_converged);
  if (left <= Duration::zero() || (is_converged && was_converged)) {
    enter(Phase::final_reads, now);
    return;
  }
  const Duration step = std::min(left, std::max(quiet_period, extension_.used / 8));
  extension_.used += step;
  queue_.push(now + step, EventKind::phase, 0, static_cast<std::uint64_t>(Phase::quiet));
}

void Engine::logged(std::uint32_t node, LogOrigin origin, std::string_view line, Time now) {
  if (log_ != nullptr) log_->on_log_line(node, origin, line, now);
}

void Engine::fail(NodeFailure failure) { end_early(EarlyEnd::of(std::move(failure))); }

void Engine::end_early(EarlyEnd reason) {
  if (early_end_) return;
  if (!reason.at) reason.at = now_;
  early_end_ = std::move(reason);
  phase_ = Phase::done;
}

Progress Engine::progress(Time now) const {
  Progress progress{
      .phase = phase_,
      .elapsed = {},
      .total = options_.load.time_limit +
               (has_final_reads(options_.load.workload) ? options_.load.recovery : Duration{}),
      .operations = clients_.invoked(),
      .net = network_.stats(),
      .partition = {}};
  if (phase_ >= Phase::load) progress.elapsed = now - clients_.started_at();
  if (const auto shape = faults_.partition()) progress.partition = to_string(*shape);
  return progress;
}

void Engine::on_deliver(Packet&& packet, Time now) {
  if (packet.destination.is_service()) {
    answer_as_service(packet, now);
  } else if (!packet.destination.is_client()) {
    const std::uint32_t node = packet.destination.index();
    host_->deliver(node, std::move(packet), now);
  } else if (const auto asked = cluster_of(options_.load).start_up(packet.destination.index())) {
    start_up_.on_reply(packet, *asked, now);
  } else if (const auto guest = guests_.find(packet.destination.index()); guest != guests_.end()) {
    guest->second(packet, now);
  } else if (!start_up_.takes(packet, now)) {
    clients_.on_reply(std::move(packet), now);
  }
}

std::uint32_t Engine::open_guest(OnMessage on_message) {
  const std::uint32_t client = clients_.open_client();
  guests_.emplace(client, std::move(on_message));
  return client;
}

void Engine::send_as_guest(std::uint32_t client, std::uint32_t node, JsonBody body, Time now) {
  network_.send(now, Endpoint::client(client), Endpoint::node(node), std::move(body));
}

void Engine::strike(const Fault& fault, Time now) { nemesis_.strike(fault, now); }

void Engine::restart(std::uint32_t node, Time now) {
  if (host_->defers_restart(node)) return;
  network_.set_down(node, false);
  host_->restart(node, now);
  if (host_->restarts_need_init() && !finished()) start_up_.ask_again(node, now);
}

void Engine::answer_as_service(const Packet& packet, Time now) {
  const auto* body = std::get_if<JsonBody>(&packet.payload);
  if (body == nullptr) return;  // only nodes that speak JSON know of services
  if (const auto field = maelstrom::find_omission(*body->fields); field && log_ != nullptr) {
    log_->on_lapse(
        packet.source.node_index(), Lapse::field_left_out,
        fmt::format("a request to {} without \"{}\", which counts as null: {}",
                    to_string(packet.destination.service_name()), *field, excerpt(body->text)),
        now);
  }
  auto answer = services_.answer(packet.destination.service_name(),
                                 name_of(packet.source, options_.load), *body);
  if (answer) network_.send(now, packet.destination, packet.source, *std::move(answer));
}

void Engine::on_sent(const Packet& packet) {
  if (log_ != nullptr) log_->on_sent(packet);
}
void Engine::on_received(const Packet& packet, Time now) {
  if (log_ != nullptr) log_->on_received(packet, now);
}
void Engine::on_lost(const Packet& packet, Time now) {
  if (log_ != nullptr) log_->on_lost(packet, now);
}

void Engine::on_dequeued(const Packet& packet, Time now) {
  if (log_ != nullptr) log_->on_dequeued(packet, now);
}

void Engine::on_message_fault(const MessageFault& fault, Time now) {
  nemesis_.on_message_fault(fault, now);
}

void Engine::send(Endpoint source, Endpoint destination, Payload payload, Time now) {
  network_.send(now, source, destination, std::move(payload));
}

void Engine::lapse(std::uint32_t node, Lapse kind, std::string_view what, Time now) {
  if (log_ != nullptr) log_->on_lapse(node, kind, what, now);
}

void Engine::request_tick(std::uint32_t node, Time when) {
  queue_.push(when, EventKind::node_tick, node);
}

ElementId Engine::visible(std::uint32_t node, std::string_view text, Time now) {
  const ElementId element = history_.elements.intern(text);
  if (is_new_at(node, element)) propagation_.visible(element, now);
  if (log_ != nullptr) log_->on_visible(node, element, now);
  return element;
}

void Engine::started(std::uint32_t node, bool remembers, Time now) {
  if (log_ != nullptr) log_->on_node_start(node, remembers, now);
}

void Engine::entry(std::uint32_t node, ElementId element, const core::Entry& entry,
                   bool is_restored, Time now) {
  if (log_ != nullptr) log_->on_entry(node, element, entry, is_restored, now);
}

void Engine::gap(std::uint32_t node, const core::Gap& gap, Time now) {
  if (log_ != nullptr) log_->on_gap(node, gap, now);
}

void Engine::durable(std::uint32_t node, std::string_view text, Time since, Time now) {
  if (log_ != nullptr) log_->on_durable(node, history_.elements.intern(text), since, now);
}

void Engine::on_member(std::uint32_t node, const MemberEvent& event, Time now) {
  if (log_ != nullptr) log_->on_member(node, event, now);
  if (std::holds_alternative<member_event::Left>(event)) nemesis_.on_left({node}, now);
}

bool Engine::are_linked(std::uint32_t node, std::uint32_t peer) const {
  const Cuts& cuts = faults_.conditions().cuts;
  return !cuts.contains(node, peer) && !cuts.contains(peer, node);
}

Duration Engine::draw_latency(std::uint32_t from, std::uint32_t to, Time now) {
  return network_.latency_of(Endpoint::node(from), Endpoint::node(to), now);
}

void Engine::left_behind(std::optional<std::uint32_t> node, std::string_view what) {
  if (log_ != nullptr) log_->on_left_behind(node, what);
}

// Propagation counts each node once, whatever it forgets in between.
bool Engine::is_new_at(std::uint32_t node, ElementId element) {
  if (ever_visible_.empty()) return true;
  auto& visible = ever_visible_[node];
  if (element >= visible.size()) visible.resize(element + 1);
  const bool is_new = !visible[element];
  visible[element] = true;
  return is_new;
}

void Engine::kill(const Kill& fault, Time now) {
  network_.set_down(fault.node, true);
  start_up_.forget(fault.node);
  if (fault.is_stop) return host_->terminate(fault.node, now);
  if (fault.is_behind_proxy) host_->put_behind_proxy(fault.node, now);
  host_->kill(fault.node, fault.unsynced_kept, now);
  if (fault.moves) host_->change_address(fault.node, now);
  if (fault.cuts_power) cut_power(fault, now);
}

void Engine::halt_before_change(std::uint32_t node, std::uint32_t change) {
  host_->halt_before_change(node, change);
}

void Engine::cut_power(const Kill& cut, Time now) { host_->cut_power(cut.node, cut.loss, now); }

void Engine::on_exit_after_disk_error(std::uint32_t node, Time now) {
  nemesis_.on_exit_after_disk_error(node, now);
}

std::optional<Duration> Engine::first_fault() const {
  for (const auto& [at, fault] : scenario().faults) {
    if (!is_one_of<SyncDisks>(fault)) return std::max(at, Duration::zero());
  }
  return std::nullopt;
}

// There is no case for all other faults, so that one without an effect does not compile.
void Engine::carry_out(const Fault& fault, Time now) {
  const auto effect =
      Match{[&](const Kill& killed) { kill(killed, now); },
            [&](const Restart& again) { restart(again.node, now); },
            [&](const Pause& pause) {
              start_up_.on_pause(pause.node);
              host_->pause(pause.node, now);
            },
            [&](const Resume& resume) {
              // This ends a suspend. A restarted node stays down, or it gets requests while it
              // initialises.
              network_.set_down(resume.node, start_up_.awaits(resume.node));
              start_up_.on_resume(resume.node, now);
              host_->resume(resume.node, now);
            },
            [&](const SetClockRate& rate) {
              host_->set_clock_rate(rate.node, rate.parts_per_million, now);
            },
            [&](const StepClock& step) { host_->step_clock(step.node, step.by, now); },
            [&](const SetDisk& disk) {
              start_up_.excuse(disk.node, now);
              host_->set_disk(disk.node, disk.state, now);
            },
            [&](const WipeDisk& wipe) { host_->wipe_disk(wipe.node, now); },
            [&](const Join& join) {
              network_.set_down(join.node, false);
              host_->join(join.node, now);
            },
            [&](const Leave& leave) { host_->leave(leave.node, now); },
            [&](const Left& gone) { kill(Kill{gone.node}, now); },
            [&](const RemoveMember& removal) {
              host_->remove_member(removal.node, removal.removed, now);
            },
            [&](const MoveNode& moved) { host_->move(moved.node, now); },
            [&](const Suspend& suspend) {
              network_.set_down(suspend.node, true);
              host_->suspend(suspend.node, now);
            },
            [&](const TakeSnapshot& snapshot) { host_->take_snapshot(snapshot.node, now); },
            [&](const RestoreBackup& restore) {
              network_.set_down(restore.node, false);
              host_->restore_backup(restore.node, now);
            },
            [&](const RevertMemory& revert) { host_->revert_memory(revert.node, now); },
            [&](const CloneDisk& clone) {
              network_.set_down(clone.node, false);
              host_->clone_disk(clone.node, clone.original, now);
            },
            [&](const SetLinkRate&) { host_->drain_unlimited_links(now); },
            [&](const OfPrograms auto& of_programs) { host_->apply_to_programs(of_programs, now); },
            // The network obeys these by itself.
            [](const OneOf<StartPartition, StopPartition, CutLinks, MendLinks, SetLatency, SetLoss,
                           SetDuplication, SetReordering, StallLinks, LoseMessage, DoubleMessage,
                           HoldMessage, ReleaseMessage, SetCapacity> auto&) {}};
  std::visit(effect, fault);
}

void Engine::on_fault(const Fault& fault, Time now) {
  start_up_.excuse_servers(now);
  if (log_ != nullptr) log_->on_fault(fault, now);
}

void Engine::on_stall_over(const StallLinks& stall, Time now) {
  if (log_ != nullptr) log_->on_stall_over(stall, now);
}

void Engine::on_faults_over(Time now) {
  host_->end_faults_of_programs(now);
  host_->drain_unlimited_links(now);
  start_up_.excuse_servers(now);
  if (log_ != nullptr) log_->on_faults_over(now);
}

std::string_view Engine::text_of(ElementId element) const {
  return history_.elements.text(element);
}

}  // namespace bruit::workbench
