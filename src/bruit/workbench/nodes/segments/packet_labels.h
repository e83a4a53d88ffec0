// PacketLabels: names a segment by its request line, statement or command, or by the gist of its
// reply. It knows HTTP/1, PostgreSQL, MySQL and Redis, and recognises each by the first segment of
// a connection, whatever the port.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {

enum class WireProtocol : std::uint8_t { unknown, http, redis, postgresql, mysql };
// `first` is the first segment with data of a connection.
WireProtocol protocol_of(std::string_view first, bool is_from_server);

class PacketLabels {
 public:
  // Call this for the packets in the order of their arrival. It sets the fields of the record from
  // `label` on. The label is empty for a segment that begins in the middle of a message, and for
  // any other protocol.
  void add_label(const sandbox::WirePacket& packet, PacketRecord& record);
  // Call this next, with that label. Returns PacketRecord::words. A word stays readable if the
  // label has it, or if it seems to be a command of another protocol.
  std::string words_of(const sandbox::WirePacket& packet, const std::string& label);

  struct Connection {
    WireProtocol protocol{};
    std::map<std::string, std::string> statements{};  // that were prepared, by their names
    // The latest statement of PostgreSQL, or the one that MySQL is about to name in its reply.
    std::string latest{};
    // Of the segment that is being labelled: its first statement, and whether it executes any.
    std::string first{};
    bool executes = false;
  };

 private:
  std::map<std::uint64_t, Connection> connections_;  // of the known protocols
  std::map<std::uint64_t, bool> is_server_last_;     // of the other connections
  std::set<std::string> commands_;  // the short words with which their requests and replies begin
};

}  // namespace bruit::workbench
