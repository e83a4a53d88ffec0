#include "bruit/search/aims/packet_roles.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

// A request that is merely queued behind others gets its reply sooner.
constexpr Duration idle_wait_min = std::chrono::milliseconds(50);

class PacketCourse {
 public:
  PacketCourse(std::span<const PacketRecord> packets, const DiskObservations& disks)
      : packets_(packets), previous_(packets.size()), requests_(packets.size()) {
    for (const ChangeRecord& change : disks.changes) writes_.emplace(change.node, change.at);
    for (const SyncRecord& sync : disks.syncs) writes_.emplace(sync.node, sync.began);
    std::map<std::uint64_t, std::size_t> latest;  // by connection
    for (std::size_t i = 0; i < packets.size(); ++i) {
      arrivals_.try_emplace({packets[i].to, packets[i].at}, i);
      const auto [known, is_first] = latest.try_emplace(packets[i].connection, i);
      if (!is_first) previous_[i] = std::exchange(known->second, i);
      if (!packets[i].is_reply || is_first) continue;
      requests_[i] = packets[*previous_[i]].is_reply ? requests_[*previous_[i]] : previous_[i];
    }
  }

  // The latest packet that the sender had received, if less than `within` before.
  std::optional<std::size_t> trigger_of(std::size_t index, Duration within) const {
    const PacketRecord& packet = packets_[index];
    const auto after = arrivals_.upper_bound({packet.from, packet.sent});
    if (after == arrivals_.begin()) return std::nullopt;
    const auto& [arrival, trigger] = *std::prev(after);
    const bool is_near = arrival.first == packet.from && packet.sent - arrival.second < within;
    return is_near ? std::optional(trigger) : std::nullopt;
  }

  // Whether the sender of a packet has changed or synced a file since another one reached it.
  bool has_written_between(std::size_t received, std::size_t sent) const {
    const PacketRecord& packet = packets_[sent];
    const auto write = writes_.lower_bound({packet.from, packets_[received].at});
    return write != writes_.end() && *write <= std::pair(packet.from, packet.sent);
  }

  bool hands_over_work(std::size_t index) const {
    const PacketRecord& packet = packets_[index];
    const std::optional<std::size_t> trigger = trigger_of(index, idle_wait_min);
    return packet.is_reply && trigger && !packets_[*trigger].is_reply && previous_[index] &&
           packet.sent - packets_[*previous_[index]].at >= idle_wait_min;
  }

  // The last segment of the request, if the packet acknowledges a write.
  std::optional<std::size_t> write_answered_by(std::size_t index) const {
    const std::optional<std::size_t> request = requests_[index];
    return request && has_written_between(*request, index) ? request : std::nullopt;
  }

  bool answers_read(std::size_t index) const {
    return requests_[index] && !write_answered_by(index);
  }

 private:
  using HostTime = std::pair<std::uint32_t, Duration>;

  std::span<const PacketRecord> packets_;
  std::vector<std::optional<std::size_t>> previous_;  // on the same connection
  std::vector<std::optional<std::size_t>> requests_;  // of the replies
  std::map<HostTime, std::size_t> arrivals_;  // the first of the packets that arrive together
  std::set<HostTime> writes_;
};

void mark_stale_replies(std::span<const PacketRecord> packets, const PacketCourse& course,
                        std::vector<PacketRole>& roles) {
  std::map<std::uint32_t, const PacketRecord*> next_writes;  // by receiver
  for (std::size_t i = packets.size(); i-- > 0;) {
    const PacketRecord& packet = packets[i];
    if (roles[i].is_write) next_writes[packet.to] = &packet;
    const PacketRecord* const write = next_writes[packet.from];
    roles[i].may_become_stale = course.answers_read(i) && write != nullptr &&
                                write->connection != packet.connection &&
                                write->at - packet.sent < usual_segment_delay;
  }
}

}  // namespace

std::vector<PacketRole> roles_of(std::span<const PacketRecord> packets,
                                 const DiskObservations& disks) {
  const PacketCourse course(packets, disks);
  std::vector<PacketRole> roles(packets.size());
  std::map<std::size_t, std::set<std::uint64_t>> reactions;  // their connections, by trigger
  for (std::size_t i = 0; i < packets.size(); ++i) {
    roles[i].hands_over_work = course.hands_over_work(i);
    if (const std::optional<std::size_t> write = course.write_answered_by(i)) {
      roles[*write].is_write = true;
      const std::optional<std::size_t> reply = course.trigger_of(*write, application_latency);
      if (reply && course.answers_read(*reply)) roles[*reply].precedes_write = true;
    }
    const std::optional<std::size_t> trigger = course.trigger_of(i, application_latency);
    if (!trigger) continue;
    reactions[*trigger].insert(packets[i].connection);
    if (!course.has_written_between(*trigger, i)) roles[i].only_reaction_to = trigger;
  }
  mark_stale_replies(packets, course, roles);
  for (PacketRole& role : roles) {
    if (role.only_reaction_to && reactions[*role.only_reaction_to].size() > 1)
      role.only_reaction_to.reset();
  }
  return roles;
}

}  // namespace bruit::workbench
