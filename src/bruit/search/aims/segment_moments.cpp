#include "bruit/search/aims/segment_moments.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <span>

#include "bruit/basics/typed_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// Names that differ in each request would give groups without end.
constexpr std::size_t segment_groups_per_link_max = 16;
constexpr std::size_t held_calls_per_request_max = 8;
constexpr std::size_t raced_groups_max = 32;
constexpr std::size_t raced_per_group_max = 16;

std::vector<NumberedSegment> segments_of_load(const Pilot& pilot, const Observations& seen) {
  std::vector<NumberedSegment> segments = numbered_segments(seen.packets);
  std::erase_if(segments,
                [&](const NumberedSegment& each) { return each.packet->sent > pilot.load_length; });
  return segments;
}

// The method and the words of the path.
std::string shape_of_request(const std::string& label) {
  const std::size_t blank = label.find(' ');
  return label.substr(0, blank) + " " +
         shape_of_message(label.substr(std::min(blank, label.size())));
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

}  // namespace

// A late request leaves its effect undone for longer, whereas a late reply only makes a client
// wait. The load itself mostly waits for each of its requests.
void add_segment_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names) {
  const std::vector<NumberedSegment> segments = segments_of_load(pilot, seen);
  std::map<std::uint64_t, std::string> requests;        // the latest of each connection
  std::map<std::string, std::set<std::string>> groups;  // by link
  for (std::size_t i = 0; i < segments.size(); ++i) {
    const PacketRecord& packet = *segments[i].packet;
    std::string words = packet.label_words();
    if (!packet.is_reply && !words.empty()) requests[packet.connection] = words;
    if (packet.is_reply)
      words += (words.empty() ? "reply to " : " to ") + requests[packet.connection];
    const std::string link = names[packet.from] + ">" + names[packet.to];
    std::set<std::string>& known = groups[link];
    if (known.size() < segment_groups_per_link_max) known.insert(words);
    std::string group = link + " " + (known.contains(words) ? words : "others");
    while (group.ends_with(' ')) group.pop_back();
    const bool is_call = !packet.is_reply && !pilot.services[packet.from].empty();
    pilot
        .moments[{
            StrikePlace::segment, names[packet.to], group, {names[packet.from], names[packet.to]}}]
        .push_back(moment_at(segments[i], (has_rival(segments, i) ? 2 : 0) + (is_call ? 1 : 0)));
  }
}

// A copy that must first open a connection to a database comes too late. So each call of the
// original is also held in turn. The last ones write what the first ones have read.
void add_request_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names) {
  const std::vector<NumberedSegment> segments = segments_of_load(pilot, seen);
  const auto order_of = [](const NumberedSegment& each) { return each.packet->order; };
  std::map<std::string, std::size_t> counts;  // by group
  for (const LoadRequest& request : seen.segments.requests) {
    const auto own = std::ranges::lower_bound(segments, request.order, {}, order_of);
    if (own == segments.end() || order_of(*own) != request.order || !request.ended) continue;
    const std::string& server = names[own->packet->to];
    const std::string link = names[own->packet->from] + ">" + server;
    const std::string group(trim(link + " " + shape_of_request(request.label)));
    if (counts.size() == raced_groups_max && !counts.contains(group)) continue;
    const std::size_t earlier = counts[group]++;
    if (earlier >= raced_per_group_max) continue;
    // The first request of a kind mostly creates what the later ones find.
    const auto add = [&](const std::string& name, const NumberedSegment& segment, int rank) {
      pilot.moments[{StrikePlace::request, server, name, {names[own->packet->from], server}}]
          .push_back(moment_at(segment, -2 * rank - (earlier == 0 ? 0 : 1)));
    };
    add(group, *own, 0);
    const auto end =
        std::ranges::lower_bound(own, segments.end(), *request.ended, {},
                                 [](const NumberedSegment& each) { return each.packet->sent; });
    std::set<std::string> calls;
    for (auto call = end; call != own && calls.size() < held_calls_per_request_max;) {
      const PacketRecord& packet = *(--call)->packet;
      if (packet.is_reply || packet.from == own->packet->from) continue;
      std::string name = group + " while " + names[packet.from] + ">" + names[packet.to];
      if (const std::string words = packet.label_words(); !words.empty()) name += " " + words;
      if (calls.insert(name).second) add(name, *call, static_cast<int>(calls.size()));
    }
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
  if (!links.empty())
    pilot.moments[{StrikePlace::rest, all, "forget"}] = {{.hosts = {step_host}, .forgets = true}};
  for (const auto& [from, to] : links) {
    pilot.moments[{StrikePlace::rest, names[from], "close " + names[to]}].push_back(
        {.hosts = {from}, .peers = {to}});
  }
}

}  // namespace bruit::workbench
