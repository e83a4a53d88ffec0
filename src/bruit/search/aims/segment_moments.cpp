#include "bruit/search/aims/segment_moments.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "bruit/search/aims/packet_roles.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// Names that differ in each request would give groups without end.
constexpr std::size_t segment_groups_per_link_max = 32;
constexpr std::size_t kinds_per_group_max = 24;
constexpr std::size_t kinds_per_link_max = 100;

// A segment that another has caused is sent at least one latency later. So two within that time
// belong to activities that do not wait for each other.
bool has_rival(std::span<const NumberedSegment> segments, std::size_t index) {
  constexpr std::size_t neighbours_max = 20;
  const PacketRecord& packet = *segments[index].packet;
  const std::size_t first = index - std::min(index, neighbours_max);
  return std::ranges::any_of(
      segments.subspan(first, std::min(2 * neighbours_max, segments.size() - first)),
      [&](const NumberedSegment& other) {
        return other.packet->connection != packet.connection &&
               std::chrono::abs(other.packet->sent - packet.sent) < application_latency;
      });
}

// The times at which the load has more than one request open.
class ConcurrentTimes {
 public:
  // The requests are in the order in which they were sent.
  explicit ConcurrentTimes(std::span<const LoadRequest> requests) {
    Duration busy_until = Duration::min();
    for (const LoadRequest& request : requests) {
      if (!request.ended) continue;
      const Duration end = std::min(busy_until, *request.ended);
      const bool is_new = ends_.empty() || ends_.rbegin()->first < end;
      if (request.sent < end && is_new) ends_.emplace(end, request.sent);
      busy_until = std::max(busy_until, *request.ended);
    }
  }

  bool contain(Duration time) const {
    const auto next = ends_.upper_bound(time);
    return next != ends_.end() && next->second <= time;
  }

 private:
  std::map<Duration, Duration> ends_;  // of the stretches, with their beginnings
};

// The kinds of call of one link, by their first words.
class LinkKinds {
 public:
  // Returns the words and the kind under which the segment counts. Beyond the limits, it shares
  // them with others.
  std::pair<std::string, std::string> add(std::string words, std::string kind) {
    if (kinds_.size() == segment_groups_per_link_max && !kinds_.contains(words))
      return {"others", ""};
    std::set<std::string>& known = kinds_[words];
    if (known.size() < kinds_per_group_max && count_ < kinds_per_link_max &&
        known.insert(kind).second) {
      ++count_;
    }
    if (!known.contains(kind)) kind.clear();
    return {std::move(words), std::move(kind)};
  }

  bool has_several(const std::string& words) const {
    return kinds_.contains(words) && kinds_.at(words).size() > 1;
  }

 private:
  std::map<std::string, std::set<std::string>> kinds_;
  std::size_t count_ = 0;
};

// By PacketRecord::order.
std::map<std::uint64_t, PacketRole> roles_by_order(const Observations& seen) {
  const std::vector<PacketRecord> packets = with_data(seen.packets);
  const std::vector<PacketRole> roles = roles_of(packets, seen.disks);
  std::map<std::uint64_t, PacketRole> by_order;
  for (std::size_t i = 0; i < packets.size(); ++i) by_order.emplace(packets[i].order, roles[i]);
  return by_order;
}

// A late request leaves its effect undone for longer, which matters most for a write. A late reply
// only makes a client wait, unless a write overtakes it. The load itself mostly waits for each of
// its requests.
int promise_of_segment(const Pilot& pilot, const PacketRecord& packet, const PacketRole& role) {
  const auto is_service = [&](std::uint32_t host) { return !pilot.services[host].empty(); };
  if (packet.is_reply) return role.may_become_stale && is_service(packet.to) ? 2 : 0;
  return (is_service(packet.from) ? 1 : 0) + (role.is_write ? 2 : 0);
}

}  // namespace

std::vector<NumberedSegment> segments_of_load(const Pilot& pilot, const Observations& seen) {
  std::vector<NumberedSegment> segments = numbered_segments(seen.packets);
  std::erase_if(segments,
                [&](const NumberedSegment& each) { return each.packet->sent > pilot.load_length; });
  return segments;
}

StrikeMoment moment_at(const NumberedSegment& segment, int promise) {
  const PacketRecord& packet = *segment.packet;
  return {.at = packet.sent,
          .hosts = {packet.from},
          .peers = {packet.to},
          .is_reply = packet.is_reply,
          .segment = segment.number,
          .promise = promise};
}

std::string kind_of_call(const PacketRecord& packet) {
  if (packet.is_reply) return {};
  return packet.statement != 0 ? fmt::format("{:08x}", packet.statement)
                               : shape_of_message(packet.label);
}

void add_segment_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names) {
  const std::vector<NumberedSegment> segments = segments_of_load(pilot, seen);
  const auto link_of = [&](const PacketRecord& packet) {
    return names[packet.from] + ">" + names[packet.to];
  };
  using Call = std::pair<std::string, std::string>;  // its first words and its kind
  std::map<std::uint64_t, Call> requests;            // the latest of each connection
  std::map<std::string, LinkKinds> links;
  std::vector<Call> calls;
  for (const auto& [packet, number] : segments) {
    Call call{packet->label_words(), kind_of_call(*packet)};
    Call& request = requests[packet->connection];
    if (!packet->is_reply && !call.first.empty()) request = call;
    if (packet->is_reply) {
      call = {call.first + (call.first.empty() ? "reply to " : " to ") + request.first,
              request.second};
    }
    calls.push_back(links[link_of(*packet)].add(call.first, call.second));
  }
  std::map<std::uint64_t, PacketRole> roles = roles_by_order(seen);
  const ConcurrentTimes concurrent(seen.segments.requests);
  for (std::size_t i = 0; i < segments.size(); ++i) {
    const PacketRecord& packet = *segments[i].packet;
    const auto& [words, kind] = calls[i];
    const std::string link = link_of(packet);
    const std::string group(
        trim(fmt::format("{} {} {}", link, words, links[link].has_several(words) ? kind : "")));
    const bool may_race = has_rival(segments, i) || concurrent.contain(packet.sent);
    const int promise = (may_race ? promise_with_rival : 0) +
                        promise_of_segment(pilot, packet, roles[packet.order]);
    pilot
        .moments[{
            StrikePlace::segment, names[packet.to], group, {names[packet.from], names[packet.to]}}]
        .push_back(moment_at(segments[i], promise));
  }
}

void add_rest_moments(Pilot& pilot, const Observations& seen,
                      const std::vector<std::string>& names) {
  const std::string all(all_services);
  pilot.moments[{StrikePlace::rest, all}] = {{.hosts = {step_host}, .promise = 1}};
  std::set<HostLink> links;  // from a server to a service
  for (const PacketRecord& packet : seen.packets) {
    if (packet.kind == PacketRecord::Kind::accept && packet.to != step_host)
      links.insert({packet.from, packet.to});
  }
  if (!links.empty()) {
    pilot.moments[{StrikePlace::rest, all, "forget"}] = {{.hosts = {step_host}, .forgets = true}};
    pilot.moments[{StrikePlace::rest, all, "drop"}] = {
        {.hosts = {step_host}, .promise = -1, .forgets = true, .drops = true}};
  }
  for (const auto& [from, to] : links) {
    pilot.moments[{StrikePlace::rest, names[from], "close " + names[to]}].push_back(
        {.hosts = {from}, .peers = {to}});
  }
}

}  // namespace bruit::workbench
