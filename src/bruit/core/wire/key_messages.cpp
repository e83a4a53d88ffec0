#include "bruit/core/wire/key_messages.h"

#include <cstddef>

namespace bruit::core::keys {
namespace {

using Fault = std::optional<std::string>;

// The limit keeps a number from overflowing when a member adds to it.
constexpr std::uint64_t number_max = std::uint64_t{1} << 62;

Fault check(NodeId sender, const Members& members) {
  if (members.is_open() && sender != members.self()) return std::nullopt;
  return "its sender must be another member of an open cluster";
}

Fault check(const std::vector<Step>& steps) {
  const Step* previous = nullptr;
  for (const Step& step : steps) {
    if (step.count > number_max) return "its counts must be at most 2^62";
    const bool starts_origin = previous == nullptr || step.origin > previous->origin;
    const bool is_in_order = starts_origin
                                 ? step.from == 0
                                 : step.origin == previous->origin && step.from > previous->from;
    if (!is_in_order) return "its steps must ascend, and start from zero for each origin";
    previous = &step;
  }
  return std::nullopt;
}

Fault check_span(const Fetch& fetch) {
  if (fetch.first > fetch.last || fetch.budget == 0) return "it must have a span and a budget";
  if (fetch.bits > division_bits_max) return "it must divide the hashes into at most 2^32 ranges";
  const auto range_of = [&](std::uint64_t hash) { return hash >> 32 >> (32 - fetch.bits); };
  const std::size_t ranges = fetch.digests.size();
  if (ranges != range_of(fetch.last) - range_of(fetch.first) + 1 ||
      ranges > std::size_t{1} << range_bits_max) {
    return "it must have a digest for each range of its span, and at most 8192";
  }
  return std::nullopt;
}

Fault check(const Record& record) {
  if (record.space >= spaces) return "its keys must be in the spaces 0 to 15";
  if (record.key.size() > key_size_max) return "its keys must have at most 1024 bytes";
  if (record.id.number >= number_max || record.stamp >= number_max) {
    return "its numbers and stamps must be below 2^62";
  }
  if (record.ttl < Duration::zero() || record.ttl > ttl_max) {
    return "its times to live must be from 0 to 100 years";
  }
  if (record.wall_sent < Duration::zero() || record.wall_sent > wall_max ||
      record.wall_deadline < Duration::zero() || record.wall_deadline > wall_max + ttl_max) {
    return "its wall clocks must be within their range";
  }
  if (record.target != WriteId{} && (record.stamp == 0 || !record.value.empty())) {
    return "its touches must have a stamp and no value";
  }
  return std::nullopt;
}

}  // namespace

Fault validate(const Updates& updates, NodeId sender, const Members& members) {
  if (!updates.updates) return "it must have updates";
  for (const Update& update : *updates.updates) {
    if (Fault fault = check(update.record)) return fault;
  }
  return check(sender, members);
}

Fault validate(const Probe& probe, NodeId sender, const Members& members) {
  if (Fault fault = check(probe.counts)) return fault;
  return check(sender, members);
}

Fault validate(const Receipt& /*receipt*/, NodeId sender, const Members& members) {
  return check(sender, members);
}

Fault validate(const Fetch& fetch, NodeId sender, const Members& members) {
  if (Fault fault = fetch.is_empty() ? Fault() : check_span(fetch)) return fault;
  if (Fault fault = check(fetch.counts)) return fault;
  return check(sender, members);
}

Fault validate(const Page& page, NodeId sender, const Members& members) {
  for (const Record& record : page.records) {
    if (record.stamp == 0) return "it must not have deletes";
    if (Fault fault = check(record)) return fault;
  }
  if (Fault fault = check(page.counts)) return fault;
  return check(sender, members);
}

}  // namespace bruit::core::keys
