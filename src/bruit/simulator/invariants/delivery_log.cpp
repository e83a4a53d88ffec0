#include "bruit/simulator/invariants/delivery_log.h"

#include <fmt/format.h>

#include <algorithm>

namespace bruit::workbench {

DeliveryLog::DeliveryLog(std::size_t node_count, const core::Retention& retention)
    : retention_(retention), excused_(node_count) {}

DeliveryLog::Stream& DeliveryLog::stream_of(const core::Origin& origin) {
  Stream& stream = streams_[origin];
  stream.next.resize(excused_.size());
  return stream;
}

void DeliveryLog::excuse(std::uint32_t node, ElementId element) {
  std::vector<bool>& excused = excused_[node];
  if (element >= excused.size()) excused.resize(element + 1);
  excused[element] = true;
}

core::Time DeliveryLog::broadcast_at(ElementId element) const {
  return element < broadcast_at_.size() ? broadcast_at_[element] : core::Time::max();
}

bool DeliveryLog::is_older(core::Time born, core::Duration age, core::Time now) const {
  return age != core::Retention::forever && (clocks_drift_ || now - born >= age);
}

void DeliveryLog::on_broadcast(ElementId element, core::Time now) {
  if (!may_drop()) return;
  if (element >= broadcast_at_.size()) broadcast_at_.resize(element + 1, core::Time::max());
  broadcast_at_[element] = std::min(broadcast_at_[element], now);
}

void DeliveryLog::on_start(std::uint32_t node, bool remembers) {
  for (auto& stream : streams_) stream.second.next[node] = 0;
  if (!remembers) excused_[node].clear();
}

std::optional<std::string> DeliveryLog::on_entry(std::uint32_t node, ElementId element,
                                                 const core::Entry& entry, bool is_restored) {
  if (entry.origin.incarnation == core::unknown_incarnation) return std::nullopt;
  Stream& stream = stream_of(entry.origin);
  if (may_drop()) {
    excuse(node, element);
    if (stream.elements.emplace(entry.sequence, element).second) {
      bytes_ += entry.value.bytes().size() + core::Retention::entry_overhead;
    }
  }
  if (is_restored) return std::nullopt;
  std::uint64_t& next = stream.next[node];
  if (entry.sequence < next) {
    return fmt::format("delivered entry {} of an origin after entry {}", entry.sequence, next - 1);
  }
  next = entry.sequence + 1;
  return std::nullopt;
}

std::optional<std::string> DeliveryLog::on_gap(std::uint32_t node, const core::Gap& gap,
                                               core::Time now) {
  if (!may_drop()) return "reported a gap, but the retention keeps every value";
  if (!gap.has_known_size()) return "reported a gap of unknown size, but no origin has forked";
  Stream& stream = stream_of(gap.origin);
  const auto last = stream.elements.find(gap.end - 1);
  if (last == stream.elements.end()) {
    return fmt::format("reported a gap up to entry {} of an origin, which was never published",
                       gap.end - 1);
  }
  const core::Duration age_max = std::min(retention_.age_max, retention_.horizon);
  if (bytes_ <= retention_.bytes_max && !is_older(broadcast_at(last->second), age_max, now)) {
    return fmt::format(
        "reported a gap up to entry {} of an origin, which the retention still keeps", gap.end - 1);
  }
  const auto end = stream.elements.lower_bound(gap.end);
  for (auto missed = stream.elements.lower_bound(gap.first); missed != end; ++missed) {
    excuse(node, missed->second);
  }
  stream.next[node] = std::max(stream.next[node], gap.end);
  return std::nullopt;
}

bool DeliveryLog::excuses(std::uint32_t node, ElementId element) const {
  return element < excused_[node].size() && excused_[node][element];
}

}  // namespace bruit::workbench
