#include "bruit/simulator/invariants/invariants.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/simulator/invariants/membership.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t named_nodes = 3;
// Somewhat less than the two minutes, since clocks differ. Guess.
constexpr Duration check_up_after = std::chrono::seconds(110);

bool set(std::vector<bool>& flags, std::size_t place) {
  if (place >= flags.size()) flags.resize(place + 1);
  const bool was = flags[place];
  flags[place] = true;
  return !was;
}

bool is_set(const std::vector<bool>& flags, std::size_t place) {
  return place < flags.size() && flags[place];
}

// To the millisecond, for people.
std::string text_of(Duration duration) {
  return core::format_duration(std::chrono::floor<std::chrono::milliseconds>(duration));
}

}  // namespace

std::uint64_t InvariantReport::total() const {
  return std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
}

Invariants::Invariants(const TestOptions& options, const Expectations& expectations,
                       const Scenario& scenario)
    : names_(options.load.nodes),
      cluster_(cluster_of(options.load)),
      expectations_(expectations),
      has_journals_(options.environment.journal_sync.has_value()),
      deliveries_(options.load.nodes.size(), expectations.retention),
      congestion_(options),
      has_slow_keys_(options.load.keys && options.environment.random_options),
      nodes_(options.load.nodes.size()),
      live_(static_cast<std::uint32_t>(options.load.nodes.size())) {
  const bool tracks_components =
      expectations.component_progress || options.load.nodes.size() <= component_nodes_max;
  if (!scenario.faults.empty() && tracks_components) faults_.emplace(options);
  if (is_open_cluster(options)) members_.emplace(names_);
  if (members_ && options.load.keys) keys_.emplace(names_, *members_);
  if (members_ && expectations.calm_latency) lateness_.emplace(options, *expectations.calm_latency);
}

void Invariants::rely_on_clients() {
  relies_on_clients_ = true;
  for (std::uint32_t node = cluster_.concurrency; node < nodes_.size(); ++node) {
    nodes_[node].left_out = true;
    nodes_[node].live = false;
    --live_;
  }
}

Invariants::Element& Invariants::at(ElementId element) {
  if (element >= elements_.size()) elements_.resize(element + 1);
  return elements_[element];
}

void Invariants::violated(Invariant invariant, Time now, std::string what) {
  ++report_.counts[static_cast<std::size_t>(invariant)];
  if (report_.told.size() >= InvariantReport::told_most) return;
  report_.told.push_back({invariant, now - started_at_.value_or(now), std::move(what)});
}

void Invariants::on_sent(const Packet& packet) {
  if (!packet.between_servers()) return;
  ++messages_;
  if (packet.sent_at - last_cause_ > expectations_.silence && may_send_when_idle(packet.sent_at)) {
    ++idle_messages_;
  } else {
    last_sent_ = packet.sent_at;
  }
}

// A node may still reply to a message that the queue has delayed, so the cluster is not yet idle.
void Invariants::on_dequeued(const Packet& packet, Time now) {
  if (congestion_.on_dequeued(packet.sent_at, calm_since(now), now)) cause(now);
}

bool Invariants::may_send_when_idle(Time now) const {
  if (expectations_.idle_rate.value_or(0) > 0) return true;
  if (!started_at_ || now - *started_at_ < check_up_after) return false;
  return std::any_of(nodes_.begin(), nodes_.end(), [&](const Node& node) {
    return now - node.last_news.value_or(*started_at_) >= check_up_after;
  });
}

bool Invariants::take(std::uint32_t node, Element& element, Time now) {
  if (element.shown_at.empty()) element.shown_at.resize(nodes_.size());
  if (element.shown_at[node]) return false;
  element.shown_at[node] = true;
  ++element.holders;
  nodes_[node].last_news = now;
  return true;
}

void Invariants::on_visible(std::uint32_t node, ElementId id, Time now) {
  Element& element = at(id);
  if (!element.broadcast) {
    violated(Invariant::validity, now,
             fmt::format("{} delivered a value that was never broadcast", names_[node]));
  }
  cause(now);
  element.last_visible = last_delivery_ = now;
  if (!has_slow_keys_) check_lateness(node, id, now);
  if (!take(node, element, now)) {
    violated(Invariant::no_duplication, now,
             fmt::format("{} delivered a value twice", names_[node]));
    return;
  }
  if (faults_) {
    Node& state = nodes_[node];
    if (id >= state.since.size()) state.since.resize(id + 1, Time::max());
    state.since[id] = now;
  }
}

void Invariants::check_lateness(std::uint32_t node, ElementId id, Time now) {
  if (!lateness_) return;
  const std::optional<Duration> took = lateness_->latency_of(id, now);
  report_.calm_latency = std::max(report_.calm_latency, took);
  if (!took || *took <= lateness_->limit()) return;
  violated(Invariant::budget, now,
           fmt::format("a value took {} to reach {}, although no fault had been active for {}; "
                       "expected within {}",
                       text_of(*took), names_[node], text_of(LatenessCheck::calm_after),
                       text_of(lateness_->limit())));
}

void Invariants::on_node_start(std::uint32_t node, bool remembers, Time /*now*/) {
  deliveries_.on_start(node, remembers);
}

void Invariants::on_entry(std::uint32_t node, ElementId id, const core::Entry& entry,
                          bool is_restored, Time now) {
  if (const auto wrong = deliveries_.on_entry(node, id, entry, is_restored)) {
    violated(Invariant::order, now, names_[node] + " " + *wrong);
  }
}

void Invariants::on_gap(std::uint32_t node, const core::Gap& gap, Time now) {
  ++report_.gaps;
  cause(now);
  last_delivery_ = now;
  if (members_) return;
  if (const auto wrong = deliveries_.on_gap(node, gap, now)) {
    violated(Invariant::gaps, now, names_[node] + " " + *wrong);
  }
}

void Invariants::on_durable(std::uint32_t node, ElementId id, Time, Time) {
  Element& element = at(id);
  if (set(element.on_disk_of, node)) ++element.disks;
}

void Invariants::on_member(std::uint32_t node, const MemberEvent& event, Time now) {
  if (keys_) keys_->on_event(node, event, now);
  if (members_) members_->on_event(node, event, now);
  if (lateness_) lateness_->on_member(event, now);
  const auto* delivered = std::get_if<member_event::Delivered>(&event);
  if (delivered != nullptr && has_slow_keys_) check_lateness(node, delivered->value, now);
  const bool reverts = std::holds_alternative<member_event::Reverted>(event);
  if (reverts || std::holds_alternative<member_event::Stopped>(event)) forget(node, false);
  if (reverts || std::holds_alternative<member_event::Started>(event)) {
    revive(node);
    nodes_[node].started_at = now;
  }
}

void Invariants::on_operation(const Op& op, Time now) {
  if (!started_at_) started_at_ = now - op.time;
  if (const auto* id = std::get_if<ElementId>(&op.value)) {
    Element& element = at(*id);
    if (op.type == OpType::invoke) {
      element.broadcast = true;
      element.broadcast_at = last_broadcast_ = now;
      deliveries_.on_broadcast(*id, now);
      cause(now);
    } else if (op.type == OpType::ok && !element.acknowledged) {
      element.acknowledged = true;
      element.acknowledged_at = now;
      if (relies_on_clients_) take(cluster_.node_of(op.process), element, now);
    }
  } else if (const auto* list = std::get_if<ElementList>(&op.value)) {
    const std::uint32_t node = cluster_.node_of(op.process);
    if (now == nodes_[node].started_at) return;  // the former process may have sent this reply
    check_read(node, *list, now);
    if (relies_on_clients_ && op.final) forget_unlisted(node);
  } else if (op.type == OpType::invoke && op.f != "read") {
    cause(now);
  }
}

// Most reads begin with all of the last one. Then only the rest is looked at: of 50,000 reads each
// lists up to 50,000 values.
bool Invariants::continues_last_read(std::uint32_t node, const ElementList& list) {
  Node& state = nodes_[node];
  if (state.last_read.empty() || !list.continues(state.last_read)) return false;
  for (std::size_t place = state.last_read.size(); place < list.size(); ++place) {
    const ElementId id = list[place];
    if (!at(id).broadcast || !set(state.listed, id)) return false;
    ++state.listed_count;
  }
  state.last_read = list;
  return true;
}

void Invariants::check_read(std::uint32_t node, const ElementList& list, Time now) {
  if (continues_last_read(node, list)) return;
  ++reads_;
  Node& state = nodes_[node];
  const std::uint64_t wrong_before = report_.total();
  std::uint64_t distinct = 0;
  for (const ElementId id : list) {
    if (id >= listed_in_.size()) listed_in_.resize(id + 1);
    if (!at(id).broadcast) {
      violated(Invariant::validity, now,
               fmt::format("a read of {} returned a value that was never broadcast", names_[node]));
    }
    if (std::exchange(listed_in_[id], reads_) == reads_) {
      violated(Invariant::no_duplication, now,
               fmt::format("a read of {} returned a value twice", names_[node]));
      continue;
    }
    ++distinct;
    if (set(state.listed, id)) ++state.listed_count;
    // Whoever lists it had it, perhaps since before the only node died of which that was known.
    if (relies_on_clients_ && take(node, at(id), now)) at(id).gone = false;
  }
  if (distinct < state.listed_count) {
    violated(Invariant::monotonic_reads, now,
             fmt::format("a read of {} omitted {} of the values that earlier reads returned",
                         names_[node], state.listed_count - distinct));
  }
  const bool is_right = report_.total() == wrong_before && !relies_on_clients_;
  state.last_read = is_right ? list : ElementList();
}

// What a node acknowledged it need not have kept: its last read tells.
void Invariants::forget_unlisted(std::uint32_t node) {
  for (ElementId id = 0; id < elements_.size(); ++id) {
    const bool is_listed = id < listed_in_.size() && listed_in_[id] == reads_;
    if (is_listed || !is_set(elements_[id].shown_at, node)) continue;
    elements_[id].shown_at[node] = false;
    --elements_[id].holders;
  }
}

void Invariants::on_fault(const Fault& fault, Time now) {
  const bool was_faulty = faults_ && faults_->is_faulty();
  if (faults_) {
    if (faults_->concerns_components(fault)) end_stretch(now);
    faults_->apply(fault, now);
  }
  if (lateness_) lateness_->on_fault(fault, now);
  had_fault_ = true;
  // Over as soon as it has struck, or when the copy arrives.
  const auto* doubled = std::get_if<DoubleMessage>(&fault);
  const bool is_momentary = doubled != nullptr || std::holds_alternative<LoseMessage>(fault) ||
                            std::holds_alternative<WipeDisk>(fault) ||
                            (needs_open_cluster(fault) && !std::holds_alternative<Suspend>(fault));
  const Time over = doubled != nullptr ? now + doubled->after : now;
  if (was_faulty || is_momentary || !faults_) last_heal_ = over;
  cause(over);
  on_node_fault(fault);
}

void Invariants::on_node_fault(const Fault& fault) {
  if (members_) {  // on_member() has followed the processes
    if (const auto* rate = std::get_if<SetClockRate>(&fault)) {
      members_->on_clock_rate(rate->parts_per_million);
      if (keys_) keys_->on_clock_rate(rate->parts_per_million);
    }
    if (std::holds_alternative<StepClock>(fault)) members_->on_clock_step();
    return;
  }
  if (const auto* kill = std::get_if<Kill>(&fault)) {
    forget(kill->node, !has_journals_ || nodes_[kill->node].wiped);
  }
  if (std::holds_alternative<SetClockRate>(fault)) deliveries_.on_clock_drift();
  if (const auto* disk = std::get_if<WipeDisk>(&fault)) wipe(disk->node);
  if (const auto* restart = std::get_if<Restart>(&fault)) revive(restart->node);
}

void Invariants::revive(std::uint32_t node) {
  Node& state = nodes_[node];
  if (!state.left_out && !std::exchange(state.live, true)) ++live_;
  state.listed.clear();
  state.listed_count = 0;
  state.last_read = {};
}

void Invariants::on_stall_over(const StallLinks&, Time now) {
  if (lateness_) lateness_->on_stall_over(now);
  if (faults_) {
    end_stretch(now);
    faults_->end_stall(now);
  }
  last_heal_ = now;
  cause(now);
}

void Invariants::on_faults_over(Time now) {
  if (lateness_) lateness_->on_faults_over(now);
  if (faults_) {
    end_stretch(now);
    if (!faults_->is_faulty()) return;
    faults_->end_all();
  }
  last_heal_ = now;
  cause(now);
}

// A node was killed: what it had is gone, but for its disk.
void Invariants::forget(std::uint32_t node, bool is_excused) {
  Node& state = nodes_[node];
  if (!std::exchange(state.live, false)) return;
  --live_;
  for (Element& element : elements_) {
    if (!is_set(element.shown_at, node)) continue;
    element.shown_at[node] = false;
    element.lost_a_copy = element.lost_a_copy || is_excused;
    if (--element.holders == 0 && element.disks == 0) element.gone = true;
  }
  state = {};
  state.live = false;
  for (ElementId id = 0; deliveries_.may_drop() && id < elements_.size(); ++id) {
    if (deliveries_.excuses(node, id)) state.accounted.push_back(id);
  }
  if (is_excused) lose_accounts(node);
}

// A node that knows a value only as part of a gap may be the last one that can report that gap.
void Invariants::lose_accounts(std::uint32_t node) {
  for (const ElementId id : std::exchange(nodes_[node].accounted, {})) {
    elements_[id].lost_a_copy = true;
  }
}

void Invariants::wipe(std::uint32_t node) {
  nodes_[node].wiped = nodes_[node].live;
  lose_accounts(node);
  for (Element& element : elements_) {
    if (!is_set(element.on_disk_of, node)) continue;
    element.on_disk_of[node] = false;
    element.lost_a_copy = true;
    if (--element.disks == 0 && element.holders == 0) element.gone = true;
  }
}

void Invariants::end_stretch(Time now) {
  if (faults_->is_broken()) {
    if (!report_.component_progress) report_.component_progress = Duration::zero();
    if (stretch_began_ + expectations_.failover_grace < now) check_components(now);
  }
  stretch_began_ = now;
}

void Invariants::check_components(Time now) {
  for (const auto& component : faults_->components()) {
    if (component.size() > 1) check_component(component, now);
  }
}

void Invariants::check_component(const std::vector<std::uint32_t>& component, Time now) {
  const Time asked_from = stretch_began_ + expectations_.failover_grace;
  for (ElementId id = 0; id < elements_.size(); ++id) {
    const Element& element = elements_[id];
    if (element.holders == live_ && element.last_visible <= asked_from) continue;
    Time first = Time::max();
    Time last = Time::min();
    for (const std::uint32_t node : component) {
      const auto& since = nodes_[node].since;
      const Time shown = id < since.size() ? since[id] : Time::max();
      if (shown == Time::max() && may_lack(node, id)) continue;
      first = std::min(first, shown);
      last = std::max(last, shown);
    }
    if (first == Time::max()) continue;
    const Duration took = std::min(last, now) - std::max(first, asked_from);
    if (took <= Duration::zero()) continue;
    report_.component_progress = std::max(*report_.component_progress, took);
    if (!expectations_.component_progress || took <= *expectations_.component_progress) continue;
    violated(
        Invariant::component_progress, now,
        fmt::format(
            "a value in the connected component of {} did not reach all its {} nodes within {}, {}",
            names_[component.front()], component.size(), text_of(*expectations_.component_progress),
            (last > now ? "nor after " : "only after ") + text_of(took)));
  }
}

bool Invariants::may_lack(std::uint32_t node, ElementId id) const {
  return members_ ? members_->has_accounted_for(node, id) : deliveries_.excuses(node, id);
}

bool Invariants::lacks(std::uint32_t node, ElementId id) const {
  return nodes_[node].live && !is_set(elements_[id].shown_at, node) && !may_lack(node, id);
}

bool Invariants::has_died(ElementId element) const {
  if (members_) return of_members_.died.contains(element);
  return element < elements_.size() && has_died(elements_[element]);
}

bool Invariants::lies_in_gaps(ElementId id) const {
  if (members_) {
    return id < elements_.size() && elements_[id].holders != live_ &&
           !of_members_.lost.contains(id) && !of_members_.died.contains(id);
  }
  if (!deliveries_.may_drop() || id >= elements_.size() || elements_[id].holders == live_) {
    return false;
  }
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (lacks(node, id)) return false;
  }
  return true;
}

bool Invariants::has_converged() const {
  if (members_) return members_->has_converged() && (!keys_ || keys_->has_converged());
  for (ElementId id = 0; id < elements_.size(); ++id) {
    const Element& element = elements_[id];
    const bool is_owed = element.holders > 0 || (element.acknowledged && !has_died(element));
    if (is_owed && element.holders != live_ && !lies_in_gaps(id)) return false;
  }
  return true;
}

std::string Invariants::missing_at(ElementId id) const {
  std::string text;
  std::size_t missing = 0;
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (!lacks(node, id)) continue;
    if (++missing <= named_nodes) text += (text.empty() ? "" : ", ") + names_[node];
  }
  if (missing > named_nodes) text += fmt::format(" and {} more", missing - named_nodes);
  return text;
}

void Invariants::check_at_end(ElementId id, const ElementTable& elements, Time now) {
  const Element& element = elements_[id];
  if (lies_in_gaps(id)) return;
  const bool everywhere = element.holders == live_;
  if (!everywhere && element.acknowledged && has_died(element)) ++report_.died;
  if (!everywhere && element.acknowledged && !has_died(element)) {
    violated(Invariant::no_loss, now,
             fmt::format("value {} was acknowledged at {} but is missing on {}", elements.text(id),
                         text_of(element.acknowledged_at - *started_at_), missing_at(id)));
  } else if (!everywhere && element.holders > 0) {
    violated(Invariant::convergence, now,
             fmt::format("value {} reached some nodes but is missing on {}", elements.text(id),
                         missing_at(id)));
  }
}

void Invariants::check_members(MemberChecker& members, const ElementTable& elements, Time now) {
  of_members_ = members.finish(elements, now);
  if (keys_) keys_->finish(now, of_members_);
  for (const auto& [invariant, at, what] : of_members_.findings) violated(invariant, at, what);
  report_.died = of_members_.died.size();
  report_.exceptions = of_members_.exceptions;
}

void Invariants::check_times(ElementId id, const ElementTable& elements) {
  const Element& element = elements_[id];
  if (element.holders != live_ || relies_on_clients_) return;
  if (last_heal_ && element.broadcast_at < *last_heal_) {
    const Duration took = std::max(element.last_visible - *last_heal_, Duration::zero());
    auto& worst = report_.converged_after_last_heal;
    worst = std::max(worst.value_or(Duration::zero()), took);
    if (*last_heal_ - element.broadcast_at >= InvariantReport::backlog_age) {
      auto& backlog = report_.backlog_after_last_heal;
      backlog = std::max(backlog.value_or(Duration::zero()), took);
    }
    if (expectations_.convergence && took > *expectations_.convergence) {
      violated(
          Invariant::convergence, element.last_visible,
          fmt::format("value {} reached the last node {} after the last fault; expected within {}",
                      elements.text(id), text_of(took), text_of(*expectations_.convergence)));
    }
  }
  if (!had_fault_ && element.acknowledged && expectations_.budget) {
    const Duration took = element.last_visible - element.acknowledged_at;
    if (took > *expectations_.budget) {
      violated(
          Invariant::budget, element.last_visible,
          fmt::format(
              "value {} reached the last node {} after it was acknowledged; expected within {}",
              elements.text(id), text_of(took), text_of(*expectations_.budget)));
    }
  }
}

void Invariants::check_idle_traffic(Time now) {
  report_.silent_after = std::max(last_sent_ - last_cause_, Duration::zero());
  if (report_.silent_after > expectations_.silence) {
    violated(
        Invariant::silence, last_sent_,
        fmt::format("a node was still sending {} after the last value or fault; expected at most "
                    "{}",
                    text_of(report_.silent_after), text_of(expectations_.silence)));
  }
  if (idle_messages_ == 0) return;
  const Duration idle = now - last_cause_ - expectations_.silence;
  const double per_node =
      static_cast<double>(expectations_.check_ups) +
      expectations_.idle_rate.value_or(0) * std::chrono::duration<double>(idle).count();
  const double limit = std::floor(per_node * static_cast<double>(nodes_.size()));
  if (static_cast<double>(idle_messages_) > limit) {
    violated(Invariant::silence, now,
             fmt::format("nodes sent {} messages when the cluster was idle for {}; expected at "
                         "most {:.0f}",
                         idle_messages_, text_of(idle), limit));
  }
}

void Invariants::check_congestion(Time now) {
  const Time since = calm_since(now);
  const auto took = report_.congested_after_last_heal = congestion_.congested_after(since);
  if (!took) return;
  if (expectations_.late_value && !relies_on_clients_) {
    Time last_late = since;
    for (const Element& element : elements_) {
      const bool is_late = element.last_visible - element.broadcast_at > *expectations_.late_value;
      if (is_late) last_late = std::max(last_late, element.broadcast_at);
    }
    report_.late_after_last_heal = last_late - since;
  }
  if (!expectations_.drain && !expectations_.has_ample_capacity) return;
  const Duration limit = expectations_.drain.value_or(congestion_.drain_time_max(since));
  if (*took <= limit) return;
  violated(Invariant::drain, since + *took,
           fmt::format("the network's queue was still long {} after {}; expected at most {}",
                       text_of(*took), last_heal_ ? "the last fault" : "the start of the load",
                       text_of(limit)));
}

void Invariants::check_retention(const LogStatistics& log, const core::Retention& retention,
                                 Time now) {
  LogStatistics::Extent extent = log.peak;
  // An idle node has had the time to get its own values confirmed.
  if (now - last_cause_ > expectations_.silence) extent.raise_to(log.latest);
  if (extent.bytes > retention.bytes_max) {
    violated(
        Invariant::bounds, now,
        fmt::format("a log held {} bytes; expected at most {}", extent.bytes, retention.bytes_max));
  }
  // A node requests the confirmation of its own value only when the value is due to be dropped.
  const Duration age_max = std::min(retention.age_max, retention.horizon);
  if (log.peak.age > age_max || extent.age - expectations_.silence > age_max) {
    violated(Invariant::bounds, now,
             fmt::format("a log held a value for {}; expected at most {}", text_of(extent.age),
                         text_of(age_max)));
  }
}

InvariantReport Invariants::finish(const NodeStatistics& nodes, const ElementTable& elements,
                                   Time now) {
  if (!started_at_) started_at_ = now;
  if (members_) check_members(*members_, elements, now);
  for (ElementId id = 0; id < elements_.size(); ++id) {
    if (!members_) check_at_end(id, elements, now);
    check_times(id, elements);
  }
  const auto count = [this](Invariant invariant) {
    return report_.counts[static_cast<std::size_t>(invariant)];
  };
  if (count(Invariant::no_loss) > 0) {
    report_.converged_after_last_heal.reset();
    report_.backlog_after_last_heal.reset();
  }
  if (relies_on_clients_) report_.component_progress.reset();

  const Time last_change = std::max(last_broadcast_, last_heal_.value_or(Time{}));
  report_.settled_after = std::max(last_delivery_ - last_change, Duration::zero());
  check_idle_traffic(now);
  check_congestion(now);
  check_retention(nodes.log, expectations_.retention, now);
  for (const auto& [retention, log] : nodes.member_logs) check_retention(log, retention, now);
  if (auto wrong = check_membership(nodes.rosters, names_)) {
    violated(Invariant::membership, now, *std::move(wrong));
  }
  report_.pending_worst = nodes.pending_worst;
  if (expectations_.pending && nodes.pending_worst > *expectations_.pending) {
    violated(Invariant::bounds, now,
             fmt::format("a node held {} unacknowledged values; expected at most {}",
                         nodes.pending_worst, *expectations_.pending));
  }
  if (expectations_.messages && messages_ > *expectations_.messages) {
    violated(Invariant::bounds, now,
             fmt::format("the nodes exchanged {} messages; expected at most {}", messages_,
                         *expectations_.messages));
  }
  return report_;
}

}  // namespace bruit::workbench
