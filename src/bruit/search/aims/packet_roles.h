// What a packet means to the hosts at its ends, as far as the order and the times of packets and of
// changes to files show it. That needs no knowledge of the protocol.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "bruit/workbench/record/disk_records.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {

struct PacketRole {
  // Its receiver has waited, until the request of another client made the server send it. A job
  // from a queue arrives so, and may then exist only in the memory of that receiver.
  bool hands_over_work = false;
  bool is_write = false;  // It ends a request for which its receiver changes or syncs a file.
  // It answers a request that has changed no file, and its receiver at once sends one that does.
  // That write may rely on what was read.
  bool precedes_write = false;
  // It answers a request that has changed no file, and its sender soon gets one on another
  // connection that does. If it is late, it then brings an old value after that write.
  bool may_become_stale = false;
  // The position of the packet to which this one is its sender's whole reaction: it follows at
  // once, with no change to a file and nothing on another connection.
  std::optional<std::size_t> only_reaction_to{};
};

// By position in `packets`, which have data and are in the order of their arrival.
std::vector<PacketRole> roles_of(std::span<const PacketRecord> packets,
                                 const DiskObservations& disks);

}  // namespace bruit::workbench
