#include "bruit/core/member/log_targets.h"

#include <algorithm>
#include <chrono>
#include <ranges>

#include "bruit/core/anti_entropy/summary.h"

namespace bruit::core {
namespace {

// A catch-up that has given up would otherwise wait for the next sweep.
constexpr Duration target_poll_interval = std::chrono::milliseconds(500);

bool describes_all_origins(const anti_entropy::Exchange& exchange) {
  const std::vector<anti_entropy::Range>& ranges = exchange.ranges;
  return !exchange.is_partial ||
         (!ranges.empty() && ranges.front().first == Origin{} && ranges.back().end == Origin{});
}

}  // namespace

// A reverted machine keeps its run and its connections, so a peer can stop being ready without any
// other sign. Its reply would then fix a target that lacks values, and count as a ready member's.
void LogTargets::on_covered(NodeId peer, bool is_ready, Time now) {
  const auto known = targets_.find(peer);
  if (known != targets_.end() && known->second.was_ready == is_ready) return;
  targets_.erase(peer);
  if (!is_ready && caught_up_.contains(peer)) return;
  const Time peer_clock = peer_clocks_.try_emplace(peer, Time::min()).first->second;
  targets_[peer] = {.was_ready = is_ready, .since = now, .peer_clock = peer_clock, .ask_at = now};
}

// A peer with many origins lists only the recent ones. Its reply fixes the target once the digests
// of the others are equal.
bool LogTargets::on_exchange(NodeId peer, const rounds::Exchange& message, Time now) {
  const anti_entropy::Exchange& exchange = message.body;
  Time& peer_clock = peer_clocks_.try_emplace(peer, Time::min()).first->second;
  peer_clock = std::max(peer_clock, message.header.sent_at);
  const auto found = targets_.find(peer);
  if (found == targets_.end() || !exchange.reply_to) return true;
  Target& target = found->second;
  target.unanswered_since.reset();
  if (!describes_all_origins(exchange)) return true;
  if (*exchange.reply_to < target.since || *exchange.reply_to > now) return true;
  if (message.header.sent_at < target.peer_clock) {
    peer_clock = message.header.sent_at;
    targets_.erase(found);
    return false;
  }
  anti_entropy::Lack lack = anti_entropy::find_lack(log(), exchange);
  if (!lack.ranges.empty()) return true;
  // A reply need not list the origins that it has served in full. The member may not have accepted
  // those yet, because it asks other members before it reports a gap.
  const auto add = [&](const Origin& origin, std::uint64_t count) {
    if (count > log().count_of(origin)) lack.counts[origin] = std::max(lack.counts[origin], count);
  };
  for (const anti_entropy::Skip& skip : exchange.skips) add(skip.origin, skip.end);
  for (const AgedEntry& aged : exchange.entries) add(aged.entry.origin, aged.entry.sequence + 1);
  if (!target.values) {
    target.since = now + Duration(1);
    target.values.emplace();
    for (const auto& [origin, count] : lack.counts) {
      target.values->push_back({origin, count, anti_entropy::unknown_checksum});
    }
    return true;
  }
  const auto is_within_reach = [&](const roster::Prefix& prefix) {
    return std::max(log().count_of(prefix.origin), lack.counts[prefix.origin]) >= prefix.count;
  };
  if (std::ranges::all_of(*target.values, is_within_reach)) return true;
  targets_.erase(found);
  return false;
}

void LogTargets::on_reconnected(NodeId peer) {
  peer_clocks_.erase(peer);
  const auto found = targets_.find(peer);
  if (found != targets_.end() && !found->second.values) targets_.erase(found);
}

std::vector<LogTargets::Reached> LogTargets::take_reached() {
  std::vector<Reached> reached;
  std::erase_if(targets_, [&](const auto& each) {
    const auto& [peer, target] = each;
    if (!target.values || !holds_values(log(), *target.values)) return false;
    reached.push_back({peer, target.was_ready});
    caught_up_.insert(peer);
    return true;
  });
  return reached;
}

// One ready peer is enough while it replies. Each further peer that the member asks would cost a
// comparison of all origins.
std::optional<NodeId> LogTargets::choose_ready_peer(Time now) {
  const auto serves = [now](const auto& each) {
    return each.second.was_ready &&
           now < each.second.unanswered_since.value_or(now) + 2 * target_poll_interval;
  };
  auto found = targets_.find(chosen_);
  if (found == targets_.end() || !serves(*found)) found = std::ranges::find_if(targets_, serves);
  if (found == targets_.end()) return std::nullopt;
  return chosen_ = found->first;
}

// During a catch-up, the reply to a further request would queue behind the values, and its delay
// would make the peer suspected.
std::vector<NodeId> LogTargets::take_due(Time now) {
  const std::optional<NodeId> chosen = choose_ready_peer(now);
  std::vector<NodeId> due;
  for (auto& [peer, target] : targets_) {
    if (now < target.ask_at) continue;
    target.ask_at = now + target_poll_interval;
    if (chosen.value_or(peer) != peer || (target.is_asked && node_.is_catching_up())) continue;
    target.is_asked = true;
    target.unanswered_since = target.unanswered_since.value_or(now);
    due.push_back(peer);
  }
  return due;
}

Time LogTargets::next_settle() const {
  Time next = Time::max();
  for (const auto& [peer, target] : targets_) next = std::min(next, target.ask_at);
  return next;
}

std::vector<NodeId> LogTargets::peers() const {
  return {std::from_range, std::views::keys(targets_)};
}

std::uint64_t LogTargets::lacking() const {
  std::uint64_t most = 0;
  for (const auto& [peer, target] : targets_) {
    if (!target.values) continue;
    std::uint64_t sum = 0;
    for (const roster::Prefix& prefix : *target.values) {
      sum += prefix.count - std::min(prefix.count, log().count_of(prefix.origin));
    }
    most = std::max(most, sum);
  }
  return most;
}

}  // namespace bruit::core
