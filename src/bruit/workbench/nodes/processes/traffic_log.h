// TrafficLog: what went through the sockets of one test. It writes two files of the run:
//
//   packets.log       one line for each packet, with the time since the nodes started, and its
//                     name or, with EnvironmentOptions::keeps_payloads, its bytes
//   connections.json  each connection and the traffic of each route, for the report
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/processes/node_log.h"
#include "bruit/workbench/nodes/segments/packet_labels.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {

struct TrafficTotals {
  std::uint64_t connections = 0;  // that were accepted
  std::uint64_t packets = 0;      // that arrived
  std::uint64_t bytes = 0;        // of their payloads
  std::uint64_t hash = 0;         // of the times, addresses and bytes of all packets
};

class TrafficLog {
 public:
  // `options` outlives the log. Throws std::system_error.
  TrafficLog(const TestOptions& options, const std::filesystem::path& folder);

  void on_packet(const sandbox::WirePacket& packet, Time now);
  void on_power_cut(std::uint32_t node, Time now);

  void flush() { file_.flush(); }
  const TrafficTotals& totals() const { return totals_; }
  // Those between different hosts, in the order of their arrival or loss.
  std::vector<PacketRecord> packets(Time load_began) const;
  // Whether the test had more packets than that list can hold.
  bool has_omitted_packets() const { return has_omitted_packets_; }
  // Writes connections.json, with times since `load_began`. Throws StoreError.
  void save(Time load_began) const;

 private:
  // From a client's node to a port of a server's node. UDP has no port here.
  using RouteKey = std::tuple<std::uint32_t, std::uint32_t, std::uint16_t>;
  // The client's node and address, and the server's address.
  using ConnectionKey = std::tuple<std::uint32_t, sandbox::SocketAddress, sandbox::SocketAddress>;
  struct Route {
    std::uint64_t sent = 0;  // bytes
    std::uint64_t received = 0;
    std::uint64_t lost = 0;  // packets
    std::uint64_t refused = 0;
    std::uint64_t accepted = 0;
    std::vector<std::size_t> connections{};  // the first of those in `connections_`
    std::map<std::int64_t, std::uint64_t> bytes_by_slot{};
  };
  struct Connection {
    RouteKey route;
    Time opened;
    std::optional<Time> ended{};
    std::string_view ending{};
    std::uint64_t bytes = 0;
  };

  PacketRecord record_of(const sandbox::WirePacket& packet, Time now);
  void write_line(const sandbox::WirePacket& packet, const PacketRecord& record);
  void add_to_hash(const sandbox::WirePacket& packet, Time now);
  void on_segment(const sandbox::WirePacket& packet, Time now);
  void count(Route& route, const sandbox::WirePacket& packet, bool is_reply, Time now);

  const TestOptions& options_;
  std::filesystem::path folder_;
  NodeLog file_;
  TrafficTotals totals_;
  std::vector<PacketRecord> packets_;  // with times since the start of the run
  PacketLabels labels_;
  bool has_omitted_packets_ = false;
  std::map<RouteKey, Route> routes_;
  std::vector<Connection> connections_;
  std::map<ConnectionKey, std::size_t> latest_;  // positions in `connections_`
};

}  // namespace bruit::workbench
