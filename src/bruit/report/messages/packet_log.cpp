#include "bruit/report/messages/packet_log.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstdlib>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

namespace bruit::workbench::report {
namespace {

std::string unescaped_bytes(std::string_view text) {
  constexpr std::size_t bytes_max = 100;
  constexpr std::size_t escape_size = 4;
  std::string bytes;
  while (!text.empty() && bytes.size() < bytes_max) {
    const bool is_escape = text.starts_with("\\x") && text.size() >= escape_size;
    bytes +=
        is_escape
            ? static_cast<char>(std::strtol(std::string(text.substr(2, 2)).c_str(), nullptr, 16))
            : text.front();
    text.remove_prefix(is_escape ? escape_size : 1);
  }
  return bytes;
}

class PacketLogReader {
 public:
  explicit PacketLogReader(const RunRecord& record) : record_(record) {}

  // "1.041892 test:32769 > shop:8000 lost data 62 GET / HTTP/1.1\x0d\x0a"
  std::optional<PacketRecord> parse(const std::string& line) {
    constexpr double seconds_max = 1e9;
    constexpr auto kinds = std::to_array<std::string_view>(
        {"connect", "accept", "data", "close", "reset", "datagram", "refusal"});
    std::istringstream in(line);
    double seconds = 0;
    std::string source;
    std::string arrow;
    std::string destination;
    std::string word;
    in >> seconds >> source >> arrow >> destination >> word;
    PacketRecord packet{
        .from = host_of(source), .to = host_of(destination), .is_lost = word == "lost"};
    if (packet.is_lost) in >> word;
    const auto kind = std::ranges::find(kinds, word);
    if (!in || std::abs(seconds) > seconds_max || kind == kinds.end() || packet.from == packet.to ||
        std::max(packet.from, packet.to) == record_.nodes.size()) {
      return std::nullopt;
    }
    packet.kind = static_cast<PacketRecord::Kind>(kind - kinds.begin());
    packet.at = packet.sent =
        std::chrono::round<std::chrono::microseconds>(std::chrono::duration<double>(seconds)) -
        record_.load_began;
    if (std::size_t size = 0; in >> size && std::getline(in.ignore(), word)) {
      packet.describe_payload(unescaped_bytes(word), size);
    }
    Connection& connection = connections_[std::minmax(source, destination)];
    if (connection.number == 0 || packet.kind == PacketRecord::Kind::connect) {
      connection = {++count_, packet.from};
    }
    packet.connection = connection.number;
    packet.is_reply = packet.to == connection.client;
    return packet;
  }

 private:
  struct Connection {
    std::uint64_t number = 0;
    std::uint32_t client = 0;
  };

  std::uint32_t host_of(const std::string& end) const {
    const auto host = std::ranges::find(record_.nodes, end.substr(0, end.rfind(':')));
    return static_cast<std::uint32_t>(host - record_.nodes.begin());
  }

  const RunRecord& record_;
  std::map<std::pair<std::string, std::string>, Connection> connections_;  // by their ends
  std::uint64_t count_ = 0;
};

}  // namespace

// If a line of the log kept its exact time, it could precede the packet that has caused it.
std::vector<PacketRecord> read_packet_log(std::istream& in, RunRecord& record) {
  constexpr std::chrono::nanoseconds half_microsecond(500);
  for (LogLine& line : record.log) {
    line.at = std::chrono::floor<std::chrono::microseconds>(line.at + record.load_began +
                                                            half_microsecond) -
              record.load_began;
  }
  std::vector<PacketRecord> packets;
  PacketLogReader reader(record);
  for (std::string line; std::getline(in, line);) {
    if (std::optional<PacketRecord> packet = reader.parse(line))
      packets.push_back(*std::move(packet));
  }
  return packets;
}

}  // namespace bruit::workbench::report
