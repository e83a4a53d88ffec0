// Handshakes: the packets with which a client of PostgreSQL, MySQL or Redis logs in and out.
#pragma once

#include <cstdint>
#include <set>

#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench::report {

class Handshakes {
 public:
  // Call this for the segments with data, in the order of their arrival. A lost packet and an error
  // of the server are never part of a handshake, because they may explain a failure.
  bool includes(const PacketRecord& packet);

 private:
  std::set<std::uint64_t> open_;  // the connections whose latest request belongs to a handshake
};

}  // namespace bruit::workbench::report
