#include "bruit/search/aims/pilot.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cctype>
#include <set>
#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/basics/text_shapes.h"
#include "bruit/search/aims/packet_roles.h"

namespace bruit::workbench {
namespace {

// Names that differ in each request, such as those of users, would give groups without end.
constexpr std::size_t groups_per_link_max = 16;
constexpr std::size_t group_path_size_max = 60;

bool is_struck(const Pilot& pilot, std::uint32_t host) {
  return host < pilot.services.size() && !pilot.services[host].empty();
}

// Names the groups of one kind of call, in the order of the calls.
class CallGroups {
 public:
  explicit CallGroups(std::size_t groups_max) : groups_max_(groups_max) {}

  // Also notes in `moment` if the groups were too few for the call.
  std::string next(const std::string& phase, const std::string& call, const std::string& file,
                   StrikeMoment& moment) {
    constexpr std::array others{"others", "others that move data", "others that overwrite data",
                                "others that truncate data"};
    const std::string path = without_numbers(file);
    const std::string name =
        call + " " + path.substr(path.size() - std::min(path.size(), group_path_size_max));
    const std::string before = std::exchange(previous_[{phase, moment.hosts.front()}], name);
    const std::string group = before.empty() ? name : name + " after " + before;
    std::set<std::string>& known = groups_[{phase, moment.loss}];
    if (known.size() < groups_max_) known.insert(group);
    moment.is_unlike_others = !known.contains(group);
    return phase + " " +
           (moment.is_unlike_others ? others.at(static_cast<std::size_t>(moment.loss)) : group);
  }

 private:
  std::size_t groups_max_;
  std::map<std::pair<std::string, std::uint32_t>, std::string> previous_;
  std::map<std::pair<std::string, ChangeRecord::Loss>, std::set<std::string>> groups_;
};

// Between two syncs, unsynced changes only accumulate. So a power cut just before the second takes
// effect can leave nearly every state of that interval.
void add_sync_moments(Pilot& pilot, const std::vector<SyncRecord>& syncs,
                      const PhaseOfCall& phase_of, CallGroups groups) {
  for (const SyncRecord& sync : syncs) {
    if (!is_struck(pilot, sync.node) || sync.took_effect <= strike_margin) continue;
    const std::optional<std::string> phase = phase_of(sync.took_effect - strike_margin, sync.node);
    if (!phase) continue;
    const auto just_before = [](Duration at) { return std::max(Duration(), at - strike_margin); };
    StrikeMoment moment{.at = just_before(sync.took_effect),
                        .hosts = {sync.node},
                        .since = just_before(sync.began),
                        .has_writes = sync.has_writes,
                        .grows = just_before(sync.grew.value_or(sync.began))};
    std::string group = groups.next(*phase, sync.call, sync.path, moment);
    if (sync.follows_deletion) group += after_deletion;
    for (const StrikePlace place : {StrikePlace::sync, StrikePlace::killed_sync}) {
      pilot.moments[{place, pilot.services[sync.node], group, {*phase}}].push_back(moment);
    }
  }
}

void add_change_moments(Pilot& pilot, const std::vector<ChangeRecord>& changes,
                        const PhaseOfCall& phase_of, CallGroups groups) {
  std::map<std::uint32_t, StrikeMoment> latest;        // by host
  std::map<std::uint32_t, ChangeRecord::Loss> losses;  // likewise
  for (const ChangeRecord& change : changes) {
    if (!is_struck(pilot, change.node) || change.at < strike_margin) continue;
    const Duration at = change.at - strike_margin;
    StrikeMoment& moment = latest[change.node];
    if (moment.at != at || moment.hosts.empty()) moment = {.at = at, .hosts = {change.node}};
    ++moment.change;
    moment.loss = std::max(change.loss, std::exchange(losses[change.node], change.loss));
    moment.promise = static_cast<int>(moment.loss);
    moment.earlier_blocks += std::exchange(moment.blocks, change.new_blocks);
    moment.grows = moment.blocks > 0 ? std::optional(at) : std::nullopt;
    if (const std::optional<std::string> phase = phase_of(at, change.node)) {
      const std::string group = groups.next(*phase, change.call, change.path, moment);
      pilot.moments[{StrikePlace::change, pilot.services[change.node], group, {*phase}}].push_back(
          moment);
    }
  }
}

std::string first_word_of(const PacketRecord& packet) {
  return packet.words.substr(0, packet.words.find(' '));
}

// The later the level, the fewer groups. Encrypted packets differ only in their sizes, of which
// each doubling has two classes.
enum class Detail : std::uint8_t { request, two_words, one_word, size, rough_size };

// A reply such as "OK" or a number says little by itself. What its receiver does next depends on
// the request: after a read it may write, and after a write it may be done.
std::string shape_of_packet(const PacketRecord& packet, const std::string& request, Detail detail) {
  if (detail == Detail::request && !request.empty()) {
    return shape_of_packet(packet, {}, detail) + " to " + request;
  }
  if (detail <= Detail::two_words && !packet.words.empty()) return packet.words;
  if (detail == Detail::one_word && !packet.words.empty()) return first_word_of(packet);
  const int dropped_bits = std::max(0, static_cast<int>(std::bit_width(packet.size)) - 2);
  return fmt::format("{} bytes", detail == Detail::rough_size
                                     ? std::bit_floor(packet.size)
                                     : packet.size >> dropped_bits << dropped_bits);
}

// By position in `packets`: for a reply, the first word of the latest request between its hosts.
std::vector<std::string> requests_of(const std::vector<PacketRecord>& packets) {
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::string> latest;
  std::vector<std::string> requests;
  for (const PacketRecord& packet : packets) {
    if (!packet.is_reply) latest[{packet.from, packet.to}] = first_word_of(packet);
    requests.push_back(packet.is_reply ? latest[{packet.to, packet.from}] : std::string());
  }
  return requests;
}

// By position in `packets`. It is empty for a packet outside the load.
std::vector<std::string> group_packets(const std::vector<PacketRecord>& packets,
                                       const std::vector<std::string>& names,
                                       Duration load_length) {
  std::map<std::string, std::vector<std::size_t>> by_link;
  for (std::size_t i = 0; i < packets.size(); ++i) {
    const PacketRecord& packet = packets[i];
    if (packet.at < strike_margin || packet.at > load_length) continue;
    if (std::max(packet.from, packet.to) >= names.size()) continue;
    // No fault can fall between two packets that arrive together.
    const PacketRecord& before = packets[i == 0 ? 0 : i - 1];
    if (i > 0 && before.from == packet.from && before.to == packet.to && before.at == packet.at) {
      continue;
    }
    by_link[names[packet.from] + ">" + names[packet.to]].push_back(i);
  }
  const std::vector<std::string> requests = requests_of(packets);
  std::vector<std::string> groups(packets.size());
  for (const auto& [link, positions] : by_link) {
    for (const Detail detail :
         {Detail::request, Detail::two_words, Detail::one_word, Detail::size, Detail::rough_size}) {
      std::set<std::string> shapes;
      for (const std::size_t i : positions) {
        groups[i] = link + " " + shape_of_packet(packets[i], requests[i], detail);
        shapes.insert(groups[i]);
      }
      if (shapes.size() <= groups_per_link_max) break;
    }
  }
  return groups;
}

// The groups of packets that each packet of some other group has as its only reaction.
std::set<std::string> implied_groups(const std::vector<std::string>& groups,
                                     const std::vector<PacketRole>& roles) {
  std::vector<std::string> reactions(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (const auto trigger = roles[i].only_reaction_to; trigger && reactions[*trigger].empty())
      reactions[*trigger] = groups[i];
  }
  std::map<std::string, std::set<std::string>> by_trigger;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (!groups[i].empty()) by_trigger[groups[i]].insert(reactions[i]);
  }
  std::set<std::string> implied;
  for (const auto& [trigger, all] : by_trigger) {
    if (all.size() == 1) implied.insert(*all.begin());
  }
  return implied;
}

}  // namespace

std::vector<std::uint32_t> Pilot::hosts_of(std::string_view service) const {
  std::vector<std::uint32_t> hosts;
  for (std::uint32_t host = 0; host < services.size(); ++host) {
    const bool is_meant = service == all_services || services[host] == service;
    if (is_meant && is_struck(*this, host)) hosts.push_back(host);
  }
  return hosts;
}

void add_disk_moments(Pilot& pilot, const Observations& seen, const PhaseOfCall& phase_of,
                      std::size_t groups_max) {
  add_sync_moments(pilot, seen.disks.syncs, phase_of, CallGroups(groups_max));
  add_change_moments(pilot, seen.disks.changes, phase_of, CallGroups(2 * groups_max));
}

// A fault of a host strikes the receiver of a packet. If that is spared, the sender takes its
// place. Replies come first: their request has taken effect, and what it has read can become stale.
void add_packet_moments(Pilot& pilot, const Observations& seen,
                        const std::vector<std::string>& names) {
  const std::vector<PacketRecord> packets = with_data(seen.packets);
  const std::vector<std::string> groups = group_packets(packets, names, pilot.load_length);
  const std::vector<PacketRole> roles = roles_of(packets, seen.disks);
  const std::set<std::string> implied = implied_groups(groups, roles);
  std::set<std::string> with_work;               // the groups
  std::set<std::string> with_write;              // likewise
  std::vector<Duration> previous(names.size());  // by host
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (groups[i].empty()) continue;
    const PacketRecord& packet = packets[i];
    const Duration at = packet.at - strike_margin;
    const bool hands_over_work = roles[i].hands_over_work && with_work.insert(groups[i]).second;
    const bool precedes_write = roles[i].precedes_write && with_write.insert(groups[i]).second;
    const auto add = [&](StrikePlace place, std::uint32_t host, std::uint32_t peer) {
      if (!is_struck(pilot, host)) return;
      pilot.moments[{place, names[host], groups[i], {names[packet.from], names[packet.to]}}]
          .push_back({.at = at,
                      .hosts = {host},
                      .peers = {peer},
                      .since = std::min(previous[host], at),
                      .is_reply = packet.is_reply,
                      .is_acknowledgement = place == StrikePlace::packet && host == packet.from,
                      .promise = packet.is_reply ? 1 : 0,
                      .hands_over_work = host == packet.to && hands_over_work,
                      .precedes_write = host == packet.to && precedes_write,
                      .is_implied = place == StrikePlace::send && implied.contains(groups[i])});
    };
    is_struck(pilot, packet.to) ? add(StrikePlace::packet, packet.to, packet.from)
                                : add(StrikePlace::packet, packet.from, packet.to);
    add(StrikePlace::send, packet.from, packet.to);
    previous[packet.from] = previous[packet.to] = at + strike_margin;
  }
}

std::vector<HostEvent> host_events_of(const Pilot& pilot, const Observations& seen) {
  const std::vector<std::string>& services = pilot.services;
  std::vector<HostEvent> events;
  for (const PacketRecord& packet : seen.packets) {
    if (!packet.has_data() || std::max(packet.from, packet.to) >= services.size()) continue;
    const std::string name =
        fmt::format("{}>{} {}", services[packet.from], services[packet.to], first_word_of(packet));
    for (const std::uint32_t host : {packet.from, packet.to}) {
      if (is_struck(pilot, host)) events.push_back({packet.at, host, false, name});
    }
  }
  for (const SyncRecord& sync : seen.disks.syncs) {
    if (!is_struck(pilot, sync.node)) continue;
    events.push_back(
        {sync.took_effect, sync.node, true,
         fmt::format("{} {} {}", services[sync.node], sync.call, without_numbers(sync.path))});
  }
  sort_by(events, &HostEvent::at);
  return events;
}

}  // namespace bruit::workbench
