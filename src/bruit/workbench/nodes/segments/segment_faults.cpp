#include "bruit/workbench/nodes/segments/segment_faults.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

bool is_of_step_connection(const sandbox::WirePacket& packet) {
  return (packet.is_from_server ? packet.to : packet.from) == step_host;
}

}  // namespace

std::vector<std::size_t> cuts_of_segment(std::string_view bytes) {
  const auto continues_character = [](char c) {
    return (static_cast<unsigned char>(c) >> 6U) == 2;
  };
  const auto begins_character = [](char c) { return static_cast<unsigned char>(c) >= 0xc2; };
  const auto wide = std::ranges::adjacent_find(bytes, [&](char first, char next) {
    return begins_character(first) && continues_character(next);
  });
  std::set<std::size_t> cuts{1, bytes.size() / 2,
                             static_cast<std::size_t>(wide - bytes.begin()) + 1, bytes.size() - 1};
  std::erase_if(cuts, [&](std::size_t cut) { return cut == 0 || cut >= bytes.size(); });
  return {cuts.begin(), cuts.end()};
}

void SegmentFaults::add(const StrikeSegment& strike, Time now) {
  armed_.push_back({strike, now, seen_.struck.size()});
  seen_.struck.push_back(0);
}

void SegmentFaults::add(const OverlapRequests& overlap, Time now) {
  overlap_ = overlap;
  add(StrikeSegment{overlap.link, overlap.number, StrikeSegment::Action::race}, now);
}

void SegmentFaults::end_faults() {
  armed_.clear();
  fragmented_.clear();
  refusals_.end_faults();
  repeat_.reset();
  must_release_ = has_held_fin();
}

void SegmentFaults::set_phase(Phase phase) {
  phase_ = phase;
  has_rested_ = has_rested_ || phase == Phase::rest;
}

bool SegmentFaults::holds_load(Time now) const {
  if (relay_) return relay_->holds_client(now);
  if (burst_) return !burst_->is_over();
  return outage_ ? outage_->holds_load() : race_ && !race_->is_over();
}

void SegmentFaults::begin_check(const Application& application) {
  relay_.emplace(secrets_);
  if (const std::optional<ServerErrors>& usual = application.usual_check_errors) {
    relay_->hide(RequestRelay::Errors::of_check, *usual, application.doubled_check_requests);
  }
}

RequestRelay* SegmentFaults::active_relay() {
  if (relay_) return &*relay_;
  return outage_ ? &outage_->relay() : nullptr;
}

WholeRequest SegmentFaults::redirected(WholeRequest request,
                                       std::optional<std::uint32_t> replica) const {
  if (replica) request.server.ip = subnet_.ip_of_host(*replica);
  return request;
}

bool SegmentFaults::copy_request(const StrikeSegment& strike, const sandbox::WirePacket& packet) {
  using Timing = RequestRace::Plan::Timing;
  const std::map<std::size_t, WholeRequest>& open = requests_.open();
  const auto original = std::find_if(open.rbegin(), open.rend(), [this](const auto& each) {
    return !requests_.requests()[each.first].only_reads;
  });
  if (original == open.rend()) return false;
  if (strike.has_many_copies()) {
    burst_.emplace(strike, requests_, original->first, Time(packet.sent));
    return true;
  }
  RequestRace::Plan plan{.timing = Timing::apart,
                         .is_reversed = strike.action == StrikeSegment::Action::copy_first};
  if (strike.action == StrikeSegment::Action::race) {
    plan.timing = strike.delay == Duration::zero() ? Timing::together : Timing::at_hold;
  }
  race_.emplace(plan, requests_, original->first, redirected(original->second, strike.replica),
                Time(packet.sent));
  if (plan.timing == Timing::at_hold) race_->on_hold(packet);
  return true;
}

bool SegmentFaults::overlap_requests(const OverlapRequests& overlap,
                                     const sandbox::WirePacket& packet) {
  using Timing = RequestRace::Plan::Timing;
  if (requests_.open().empty()) return false;
  const std::size_t index = requests_.open().rbegin()->first;
  if (requests_.requests()[index].order != packet.order) return false;
  if (!next_request_) {
    awaited_request_ = index + 1;
    return false;
  }
  RequestRace::Plan plan{.timing = overlap.is_apart ? Timing::apart : Timing::together,
                         .is_reversed = overlap.is_reversed,
                         .is_with_next = true,
                         .hold = overlap.hold};
  if (overlap.hold) plan.timing = Timing::at_hold;
  race_.emplace(plan, requests_, index, redirected(*next_request_, overlap.replica),
                Time(packet.sent));
  return true;
}

// A segment of the same instant may have been sent before the fault, so none of those counts.
void SegmentFaults::strike(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
  ++sent_segments_[{packet.from, packet.to}];
  for (auto& [strike, since, index] : armed_) {
    if (strike.link != HostLink{packet.from, packet.to} || Time(packet.sent) <= since ||
        strike.number == 0 || --strike.number > 0) {
      continue;
    }
    if (strike.action == StrikeSegment::Action::late) {
      ++effects_.delayed;
    } else if (strike.action == StrikeSegment::Action::refuse) {
      if (!refusals_.take_http_request(packet)) continue;
      plan.is_swallowed = true;
    } else {
      if (!(overlap_ ? overlap_requests(*overlap_, packet) : copy_request(strike, packet)))
        continue;
      ++effects_.duplicated;
      plan.is_held = burst_ ? burst_->holds_struck_segment() : race_.value().holds_struck_segment();
    }
    plan.delay += strike.delay;
    seen_.struck[index] = packet.order;
  }
}

void SegmentFaults::follow_load(const sandbox::WirePacket& packet) {
  if (phase_ != Phase::load || !is_of_step_connection(packet)) return;
  const OwnRequest* copy = burst_ ? burst_->copy_of(packet) : nullptr;
  if (race_ && race_->other().owns(packet)) copy = &race_->other();
  if (copy != nullptr && !packet.is_from_server && !packet.bytes.empty()) {
    watch_.on_request(copy->record(), packet);
  }
  if (is_race_acting_ || copy != nullptr || (race_ && race_->owns(packet))) return;
  const std::vector<LoadRequest>& all = requests_.requests();
  const std::size_t known = all.size();
  requests_.on_send(packet);
  if (all.size() > known && !all.back().ended) {
    outage_ ? outage_->on_request(all.size(), packet.connection)
            : watch_.on_request(all.back(), packet);
  }
  if (awaited_request_ && !next_request_ && requests_.open().contains(*awaited_request_)) {
    next_request_ = requests_.open().at(*awaited_request_);
  }
}

// A server that closes a connection soon after the load only finishes its work.
void SegmentFaults::follow_rest(const sandbox::WirePacket& packet, Duration idle,
                                sandbox::SendPlan& plan) {
  constexpr Duration idle_min = std::chrono::milliseconds(500);
  const HostLink link{packet.from, packet.to};
  if (packet.kind == sandbox::WirePacket::Kind::data) {
    const bool is_forgotten =
        repeat_.value().forgets && idle >= std::max(idle_min, repeat_->rest / 8 * 7);
    (repeat_->drops ? plan.silences : plan.is_refused) = is_forgotten;
    const bool crosses_fin = packet.connection == closed_connection_ && !packet.is_from_server;
    if (!seen_.stale_link && (is_forgotten || crosses_fin)) seen_.stale_link = link;
    return;
  }
  if (phase_ != Phase::rest || !packet.is_from_server || idle < idle_min) return;
  if (!std::ranges::contains(seen_.closing_links, link)) seen_.closing_links.push_back(link);
  if (repeat_.value().link != link || has_held_fin()) return;
  closed_connection_ = packet.connection;
  plan.is_held = true;
}

sandbox::SendPlan SegmentFaults::on_send(const sandbox::WirePacket& packet, Duration idle) {
  sandbox::SendPlan plan;
  RequestRelay* const relay = is_of_step_connection(packet) ? active_relay() : nullptr;
  const bool is_hidden = relay != nullptr && relay->on_send(packet, plan);
  if (is_of_step_connection(packet)) watch_.on_send(packet, plan);
  if (refusals_.takes(packet)) plan.is_swallowed = true;
  if (packet.kind == sandbox::WirePacket::Kind::reset) return plan;
  if (race_) race_->on_send(packet, plan);
  if (burst_) burst_->on_send(packet, plan);
  if (plan.is_swallowed) return plan;
  if (!is_hidden) follow_load(packet);
  if (has_rested_ && repeat_) follow_rest(packet, idle, plan);
  if (packet.kind == sandbox::WirePacket::Kind::data) strike(packet, plan);
  const auto covers = [&](const FragmentSegments& fault) {
    return !fault.link || *fault.link == HostLink{packet.from, packet.to};
  };
  if (std::ranges::any_of(fragmented_, covers)) plan.cuts = cuts_of_segment(packet.bytes);
  if (!plan.cuts.empty()) ++effects_.delayed;
  return plan;
}

void SegmentFaults::on_arrival(const sandbox::WirePacket& packet, Time now) {
  if (race_) race_->on_arrival(packet, now);
  if (burst_) burst_->on_arrival(packet, now);
  if (RequestRelay* const relay = active_relay()) relay->on_arrival(packet, now);
  watch_.on_arrival(packet, now);
}

Time SegmentFaults::act(sandbox::Segments& network, Time now) {
  if (std::exchange(must_release_, false)) network.release();
  refusals_.act(network);
  Time due = relay_ ? relay_->act(network, now) : Time::max();
  if (outage_ && !relay_) due = outage_->act(network, now);
  is_race_acting_ = true;
  if (race_) due = std::min(due, race_->act(network, now));
  if (burst_) due = std::min(due, burst_->act(network, now));
  is_race_acting_ = false;
  watch_.act(network);
  return due;
}

SegmentObservations SegmentFaults::observations(Time load_began) const {
  SegmentObservations seen = seen_;
  const auto count_from_load = [&](LoadRequest& request) {
    request.sent -= load_began.time_since_epoch();
    if (request.ended) *request.ended -= load_began.time_since_epoch();
  };
  seen.requests = requests_.requests();
  std::ranges::for_each(seen.requests, count_from_load);
  if (burst_) {
    seen.burst = burst_->record();
    count_from_load(seen.burst->original);
    std::ranges::for_each(seen.burst->copies, count_from_load);
  }
  if (!race_) return seen;
  seen.race = race_->record();
  count_from_load(seen.race->original);
  count_from_load(seen.race->other);
  return seen;
}

}  // namespace bruit::workbench
