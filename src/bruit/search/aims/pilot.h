// Pilot: a test that has passed, with the moments of its run at which a fault can strike. A later
// test repeats that run exactly, up to its own fault.
//
// Computing takes no virtual time, so a random moment hardly ever meets a request or a sync. Most
// of these are alike, though, and the rare ones belong to a snapshot, a compaction or a failover.
// So the moments are grouped into sites, and a search gives each site the same share.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/classify.h"

namespace bruit::workbench {

struct StrikeMoment {
  Duration at{};                       // when the fault begins
  std::vector<std::uint32_t> hosts{};  // Only a crash or a link may have several.
  std::vector<std::uint32_t> peers{};  // at the other end of the links
  // Just before a sync began, or when the host of a packet had its previous one.
  Duration since{};
  bool is_reply = false;  // of a packet
  // The packet is a reply to a host that no fault strikes, so a crash lets it arrive.
  bool is_acknowledgement = false;
  bool is_of_network = false;       // It stands for all links, instead of its host.
  bool has_writes = false;          // of a sync
  std::optional<Duration> grows{};  // just before the call, or a write that it syncs, needs a block
  std::uint32_t change = 0;         // as Kill::before_change
  std::uint64_t earlier_blocks = 0;  // that the host's calls need between `at` and this one
  std::uint64_t blocks = 0;          // that this call needs
  // What this change, or the host's previous one, does to existing data.
  ChangeRecord::Loss loss = ChangeRecord::Loss::none;
  std::uint32_t segment = 0;  // its number on the link from its host to its peer
  int promise = 0;            // The higher, the sooner a round strikes it.
  // As in PacketRole, for the first such moment of a site whose host receives the packet.
  bool hands_over_work = false;
  bool precedes_write = false;
  // A kill while the host sends this packet leaves the same state as one at another site, wherever
  // that one strikes.
  bool is_implied = false;
  bool forgets = false;  // These two are as in RepeatLoad.
  bool drops = false;
  bool is_reversed = false;  // These two are as in OverlapRequests.
  std::optional<OverlapRequests::Hold> hold{};
  std::optional<std::uint32_t> replica{};  // another one, which can get a racing request instead
  // As in HideOutage.
  std::uint32_t request = 0;
  bool expects_errors = false;
  bool is_unlike_others = false;  // Its group has taken the calls that no other had room for.
  std::uint32_t variant = 0;      // as variant_count() in strike.h describes it
};

// The requests of a load that no race of a round has.
struct UnracedRequests {
  std::vector<std::string> too_large{};  // their labels
  std::uint64_t kinds = 0;               // beyond the limit of a round
  std::uint64_t pairs = 0;               // likewise
  std::uint64_t dependent_pairs = 0;     // whose second request needs the reply to the first
};

struct Pilot {
  HuntCase test;
  std::vector<std::string> services;  // by host; empty for a host that no fault strikes
  Duration load_length{};
  std::uint32_t changes = 0;  // as in Aim
  // The load itself runs on the host that faults strike, so a crash ends it.
  bool is_command = false;
  std::map<Site, std::vector<StrikeMoment>> moments{};  // each by time, and not empty
  std::vector<std::string> ranked_services{};  // The one that the others call most comes first.
  UnracedRequests unraced{};

  // `service` may be `all_services`.
  std::vector<std::uint32_t> hosts_of(std::string_view service) const;
  // The pilot of a further fault in `other`, which repeats this run. It has no moments.
  Pilot repeated_by(const HuntCase& other) const {
    return {other, services, load_length, changes, is_command};
  }
};

// A sync that follows a deletion has a group of its own, because the deleted file may have had the
// only copy of its data. This ends the name of such a group.
inline constexpr std::string_view after_deletion = " after a deletion";

// Returns the first word of the group of a call at this time and host, or nothing if no fault
// should strike it.
using PhaseOfCall = std::function<std::optional<std::string>(Duration at, std::uint32_t host)>;

// Adds the sites of the syncs and the changes. A group is named by its call and its file, and by
// the same of the host's previous call, as in "load fsync() #.sst after fsync() #.log". Beyond
// `groups_max` groups of syncs in a phase, or twice as many of changes with the same loss, one
// group takes the rest.
void add_disk_moments(Pilot& pilot, const Observations& seen, const PhaseOfCall& phase_of,
                      std::size_t groups_max);
// Adds the sites of the packets during the load. A group is named by its link and its first words.
// `names` has the services by host, including those that no fault strikes.
void add_packet_moments(Pilot& pilot, const Observations& seen,
                        const std::vector<std::string>& names);

// A packet that a host has sent or received, or one of its syncs.
struct HostEvent {
  Duration at{};  // when the packet arrived, or the sync took effect
  std::uint32_t host = 0;
  bool is_sync = false;
  std::string name{};  // "api>db select", or "db fsync() log"
};

// Those of the hosts that faults strike, by time. Those before the load have negative times.
std::vector<HostEvent> host_events_of(const Pilot& pilot, const Observations& seen);

}  // namespace bruit::workbench
