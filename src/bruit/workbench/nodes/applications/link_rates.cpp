#include "bruit/workbench/nodes/applications/link_rates.h"

#include <algorithm>
#include <chrono>

#include "bruit/basics/figures.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

constexpr std::chrono::seconds rate_unit{1};
// A link at the lowest rate of a storm has five events in this time. Fewer would show no rate.
constexpr std::chrono::milliseconds rate_sample_min{100};

double rate_in_window(std::size_t count) {
  return static_cast<double>(count) / seconds_of(storm_length);
}

}  // namespace

// The packets of one long request count once, so a transfer of much data is no storm.
bool LinkRates::on_packet(const sandbox::WirePacket& packet, core::Time now) {
  using Kind = sandbox::WirePacket::Kind;
  if (packet.from == packet.to) return false;
  if (packet.is_from_server && (packet.kind == Kind::data || packet.kind == Kind::accept)) {
    unanswered_.erase({packet.to, packet.from});
    return false;
  }
  const bool is_request =
      packet.kind == Kind::datagram ||
      (packet.kind == Kind::data && unanswered_.emplace(packet.from, packet.to).second);
  if (packet.from == step_host || (!is_request && packet.kind != Kind::connect)) return false;
  return add(counts_[{packet.from, packet.to, is_request}], now);
}

bool LinkRates::add(Count& count, core::Time now) const {
  std::deque<core::Time>& recent = count.recent;
  recent.push_back(now);
  while (now - recent.front() >= storm_length) recent.pop_front();
  count.recent_max = std::max(count.recent_max, recent.size());
  const bool follows_fault = now >= first_fault_;
  if (!follows_fault) ++count.before_fault;
  const bool is_busy =
      recent.size() >= storm_rate_min && now - recent[recent.size() - storm_rate_min] <= rate_unit;
  if (!follows_fault || !is_busy) count.busy_since = now;
  if (count.storm || now - count.busy_since < storm_length) return false;
  count.storm = count.busy_since;
  return rate_in_window(recent.size()) >= storm_factor * rate_before_fault(count).value_or(0);
}

std::optional<double> LinkRates::rate_before_fault(const Count& count) const {
  if (first_fault_.time_since_epoch() < rate_sample_min) return std::nullopt;
  return static_cast<double>(count.before_fault) / seconds_of(first_fault_.time_since_epoch());
}

void LinkRates::on_recovery(core::Time now) {
  for (auto& [link, count] : counts_) {
    const auto first = std::ranges::upper_bound(count.recent, now - rate_unit);
    count.rate_after_faults = static_cast<double>(count.recent.end() - first);
  }
}

// One test has no pilot, so a link's usual rate is that before or after the faults. The lower one
// counts, because the load raises the first, and a storm that never ends raises the second.
std::vector<LinkRate> LinkRates::rates() const {
  std::vector<LinkRate> rates;
  for (const auto& [link, count] : counts_) {
    const auto& [from, to, counts_requests] = link;
    const std::optional<double> before = rate_before_fault(count);
    const double after = count.rate_after_faults.value_or(before.value_or(0));
    const double highest = rate_in_window(count.recent_max);
    const bool is_unusual = highest >= storm_factor * std::min(before.value_or(after), after);
    rates.push_back({from, to, counts_requests, highest, is_unusual ? count.storm : std::nullopt});
  }
  return rates;
}

}  // namespace bruit::workbench
