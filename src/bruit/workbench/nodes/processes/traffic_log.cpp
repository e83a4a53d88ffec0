#include "bruit/workbench/nodes/processes/traffic_log.h"

#include <fmt/format.h>

#include <array>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <chrono>

#include "bruit/basics/figures.h"
#include "bruit/basics/text_shapes.h"
#include "bruit/checkers/history/store.h"
#include "bruit/core/fnv.h"
#include "bruit/core/mix.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

using sandbox::WirePacket;

constexpr std::chrono::milliseconds traffic_slot(100);
constexpr std::size_t drawn_connections_max = 500;  // of a route

std::uint64_t number_of_address(sandbox::SocketAddress address) {
  return std::uint64_t{address.ip} << 16 | address.port;
}

void append_escaped(std::string& line, std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  for (const char byte : bytes) {
    const auto code = static_cast<unsigned char>(byte);
    if (byte >= ' ' && byte <= '~' && byte != '\\') {
      line += byte;
    } else {
      line.append({'\\', 'x', digits[code / 16], digits[code % 16]});
    }
  }
}

}  // namespace

TrafficLog::TrafficLog(const TestOptions& options, const std::filesystem::path& folder)
    : options_(options), folder_(folder), file_(folder / "packets.log") {}

void TrafficLog::on_packet(const WirePacket& packet, Time now) {
  add_to_hash(packet, now);
  PacketRecord record = record_of(packet, now);
  write_line(packet, record);
  if (packet.from != packet.to) {
    has_omitted_packets_ = packets_.size() == recorded_packets_max;
    if (!has_omitted_packets_) packets_.push_back(std::move(record));
  }
  if (!packet.is_lost) {
    ++totals_.packets;
    totals_.bytes += packet.bytes.size();
  }
  if (packet.kind == WirePacket::Kind::datagram) {
    count(routes_[{packet.from, packet.to, 0}], packet, false, now);
  } else if (packet.kind == WirePacket::Kind::connect) {
    count(routes_[{packet.from, packet.to, packet.destination.port}], packet, false, now);
    if (packet.is_lost) return;
    latest_[{packet.from, packet.source, packet.destination}] = connections_.size();
    connections_.push_back({{packet.from, packet.to, packet.destination.port}, Time::max()});
  } else if (packet.kind != WirePacket::Kind::refusal) {
    on_segment(packet, now);
  }
}

PacketRecord TrafficLog::record_of(const WirePacket& packet, Time now) {
  PacketRecord record{.at = now.time_since_epoch(),
                      .from = packet.from,
                      .to = packet.to,
                      .size = static_cast<std::uint32_t>(packet.bytes.size()),
                      .is_reply = packet.is_from_server,
                      .kind = static_cast<PacketRecord::Kind>(packet.kind),
                      .sent = packet.sent,
                      .connection = packet.connection,
                      .offset = packet.offset,
                      .is_lost = packet.is_lost,
                      .order = packet.order};
  WirePacket named = packet;
  const std::optional<std::string> blanked = secrets_of(options_).blank(packet.bytes);
  if (blanked) named.bytes = *blanked;
  labels_.add_label(named, record);
  if (options_.environment.keeps_payloads)
    record.describe_payload(packet.bytes, packet.bytes.size());
  record.words = labels_.words_of(named, record.label);
  return record;
}

std::vector<PacketRecord> TrafficLog::packets(Time load_began) const {
  std::vector<PacketRecord> packets = packets_;
  for (PacketRecord& packet : packets) {
    packet.at -= load_began.time_since_epoch();
    packet.sent -= load_began.time_since_epoch();
  }
  return packets;
}

void TrafficLog::add_to_hash(const WirePacket& packet, Time now) {
  for (const std::uint64_t word :
       {static_cast<std::uint64_t>(now.time_since_epoch().count()),
        static_cast<std::uint64_t>(packet.kind) << 1 | (packet.is_lost ? 1 : 0),
        std::uint64_t{packet.from}, number_of_address(packet.source),
        number_of_address(packet.destination), core::fnv1a(packet.bytes)}) {
    totals_.hash = core::mix(totals_.hash ^ word);
  }
}

// A check of repeatability finds the first packet that differs by these lines.
void TrafficLog::write_line(const WirePacket& packet, const PacketRecord& record) {
  constexpr std::array kinds{"connect", "accept", "data", "close", "reset", "datagram", "refusal"};
  std::string line = fmt::format(
      "{:.6f} {}:{} > {}:{} {}{}", seconds_of(record.at), options_.load.nodes[packet.from],
      packet.source.port, options_.load.nodes[packet.to], packet.destination.port,
      packet.is_lost ? "lost " : "", kinds.at(static_cast<std::size_t>(packet.kind)));
  if (!packet.bytes.empty()) line += fmt::format(" {} ", packet.bytes.size());
  if (options_.environment.keeps_payloads) {
    append_escaped(line, packet.bytes);
  } else if (!packet.bytes.empty()) {
    line += record.name();
    if (options_.environment.check_repeat)
      line += " " + hidden_word(std::to_string(core::fnv1a(packet.bytes)));
  }
  file_.write_line(line);
}

void TrafficLog::on_segment(const WirePacket& packet, Time now) {
  auto found = latest_.find({packet.from, packet.source, packet.destination});
  const bool is_reply = found == latest_.end();
  if (is_reply) found = latest_.find({packet.to, packet.destination, packet.source});
  if (found == latest_.end()) return;
  Connection& connection = connections_[found->second];
  Route& route = routes_[connection.route];
  count(route, packet, is_reply, now);
  if (packet.is_lost) return;
  connection.bytes += packet.bytes.size();
  if (packet.kind == WirePacket::Kind::accept) {
    connection.opened = now;
    ++totals_.connections;
    if (route.accepted++ < drawn_connections_max) route.connections.push_back(found->second);
  } else if (packet.kind != WirePacket::Kind::data && !connection.ended) {
    connection.ended = now;
    connection.ending = packet.kind == WirePacket::Kind::close ? "closed" : "reset";
    if (connection.opened == Time::max()) ++route.refused;
  }
}

void TrafficLog::count(Route& route, const WirePacket& packet, bool is_reply, Time now) {
  if (packet.is_lost) ++route.lost;
  if (packet.is_lost || packet.bytes.empty()) return;
  (is_reply ? route.received : route.sent) += packet.bytes.size();
  route.bytes_by_slot[now.time_since_epoch() / traffic_slot] += packet.bytes.size();
}

void TrafficLog::on_power_cut(std::uint32_t node, Time now) {
  for (Connection& connection : connections_) {
    const auto [client, server, port] = connection.route;
    if (connection.ended || (client != node && server != node)) continue;
    connection.ended = now;
    connection.ending = "power cut";
  }
}

void TrafficLog::save(Time load_began) const {
  namespace json = boost::json;
  const auto microseconds = [&](Time time) {
    return std::chrono::floor<std::chrono::microseconds>(time - load_began).count();
  };
  json::array routes;
  for (const auto& [key, route] : routes_) {
    json::array connections;
    for (const std::size_t position : route.connections) {
      const Connection& each = connections_[position];
      json::object entry{{"opened", microseconds(each.opened)}, {"bytes", each.bytes}};
      if (each.ended) entry.insert({{"ended", microseconds(*each.ended)}, {"ending", each.ending}});
      connections.push_back(std::move(entry));
    }
    json::array traffic;
    for (const auto& [slot, bytes] : route.bytes_by_slot) {
      traffic.push_back(json::array{microseconds(Time(slot * traffic_slot)), bytes});
    }
    routes.push_back(json::object{{"from", options_.load.nodes[std::get<0>(key)]},
                                  {"to", options_.load.nodes[std::get<1>(key)]},
                                  {"port", std::get<2>(key)},
                                  {"accepted", route.accepted},
                                  {"refused", route.refused},
                                  {"sent", route.sent},
                                  {"received", route.received},
                                  {"lost", route.lost},
                                  {"connections", std::move(connections)},
                                  {"traffic", std::move(traffic)}});
  }
  const json::object whole{{"slot", std::chrono::microseconds(traffic_slot).count()},
                           {"routes", std::move(routes)}};
  write_whole_file(folder_ / "connections.json", json::serialize(whole) + "\n");
}

}  // namespace bruit::workbench
