#include "bruit/core/keys/links.h"

#include <algorithm>
#include <utility>

#include "bruit/core/coverage_mark.h"

namespace bruit::core::keys {
namespace {

// A link is probed at least this often while its allowance of updates is used up. With only the
// timer, a fast link would run out of it before the first probe.
constexpr std::size_t probes_per_allowance = 4;

}  // namespace

void Links::assign(std::span<const NodeId> neighbours) {
  if (std::ranges::equal(neighbours, neighbours_)) return;
  neighbours_.assign(neighbours.begin(), neighbours.end());
  std::map<NodeId, Link> former = std::exchange(links_, {});
  for (const NodeId peer : neighbours) links_[peer] = std::move(former[peer]);
}

bool Links::reset(NodeId peer) {
  const auto link = links_.find(peer);
  if (link != links_.end()) link->second = {};
  return link != links_.end();
}

void Links::on_receipt(NodeId peer, std::uint64_t covered) {
  const auto found = links_.find(peer);
  if (found == links_.end()) return;
  Link& link = found->second;
  link.awaits_receipt = false;
  if (!counts_.has_issued(covered)) return;
  link.covered = covered;
  link.probe_at = Time::max();
  link.interval = timing::probe_interval_first;
  link.has_withheld = false;
  // A message from before a restart of the revisions is older than any that was issued since.
  const auto is_covered = [&](const Sent& sent) {
    return sent.revision <= covered || !counts_.has_issued(sent.revision);
  };
  for (auto& sent = link.unconfirmed; !sent.empty() && is_covered(sent.front()); sent.pop_front()) {
    link.unconfirmed_bytes -= sent.front().bytes;
  }
}

bool Links::admit_updates(NodeId neighbour, std::size_t bytes) {
  Link& link = links_.at(neighbour);
  if (link.unconfirmed_bytes >= options_.unconfirmed_bytes_max) {
    BRUIT_MARK("keys.M3.withholds-updates");
    if (!std::exchange(link.has_withheld, true)) link.unprobed_bytes = link.unconfirmed_bytes;
    return false;
  }
  link.unconfirmed.push_back({counts_.revision(), bytes});
  link.unconfirmed_bytes += bytes;
  link.unprobed_bytes += bytes;
  return true;
}

Time Links::schedule(Time now) {
  Time next = Time::max();
  for (auto& [peer, link] : links_) {
    if (!may_lack(link)) continue;
    if (link.probe_at == Time::max()) {
      link.probe_at = link.covered == 0 ? now : now + timing::probe_delay;
    }
    next = std::min(next, link.probe_at);
  }
  return next;
}

// A probe with counts travels behind the updates. A neighbour from which updates were withheld
// needs a sync in any case, so it gets a probe without counts, which a driver may let overtake
// them.
std::vector<Links::Due> Links::take_due(Time now) {
  std::vector<Due> due;
  for (auto& [peer, link] : links_) {
    const bool is_timed = now >= link.probe_at;
    const bool is_early =
        link.unprobed_bytes * probes_per_allowance > options_.unconfirmed_bytes_max;
    if (!is_timed && !is_early) continue;
    link.unprobed_bytes = 0;
    if (!may_lack(link)) continue;
    const CountMap risen = link.has_withheld ? CountMap() : counts_.risen_since(link.covered);
    due.push_back({peer, list_counts(risen), is_timed && link.awaits_receipt});
    if (!is_timed) continue;
    link.awaits_receipt = true;
    link.probe_at = now + link.interval;
    link.interval = std::min(2 * link.interval, timing::probe_interval_max);
  }
  return due;
}

}  // namespace bruit::core::keys
