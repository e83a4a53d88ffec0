#include "bruit/core/wire/key_messages.h"

#include <algorithm>
#include <bit>

namespace bruit::core::keys {
namespace {

using Fault = std::optional<std::string>;

// The limit keeps a number from overflowing when a member adds to it.
constexpr std::uint64_t number_max = std::uint64_t{1} << 62;

Fault check(NodeId sender, const Members& members) {
  if (members.is_open() && sender != members.self()) return std::nullopt;
  return "its sender must be another member of an open cluster";
}

Fault check(const std::vector<Count>& counts) {
  if (std::ranges::all_of(counts, [](const Count& each) { return each.count <= number_max; })) {
    return std::nullopt;
  }
  return "its counts must be at most 2^62";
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
  const std::size_t ranges = fetch.digests.size();
  if (ranges > 0 && (!std::has_single_bit(ranges) || ranges > std::size_t{1} << range_bits_max)) {
    return "the number of its digests must be a power of two up to 8192";
  }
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
