#include "bruit/workbench/report/messages/packet_messages.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/basics/text_shapes.h"
#include "bruit/workbench/basics/typed_text.h"
#include "bruit/workbench/report/fault_bands.h"

namespace bruit::workbench::report {
namespace {

// "1.041892 test:32769 > shop:8000 lost data 62 GET / HTTP/1.1\x0d\x0a"
struct PacketLine {
  Duration at{};
  std::string source;
  std::string destination;
  bool is_lost = false;
  std::string kind;
  std::size_t size = 0;
  std::string bytes;  // only the first ones
};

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

std::optional<PacketLine> parse_packet_line(const std::string& text) {
  constexpr double seconds_max = 1e9;
  std::istringstream in(text);
  PacketLine line;
  double seconds = 0;
  std::string arrow;
  in >> seconds >> line.source >> arrow >> line.destination >> line.kind;
  line.is_lost = line.kind == "lost";
  if (line.is_lost) in >> line.kind;
  if (!in || std::abs(seconds) > seconds_max) return std::nullopt;
  line.at = std::chrono::round<std::chrono::microseconds>(std::chrono::duration<double>(seconds));
  if (in >> line.size && std::getline(in.ignore(), line.bytes)) {
    line.bytes = unescaped_bytes(line.bytes);
  }
  return line;
}

// Each run of bytes that are not printable becomes one space.
std::string readable_bytes(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) {
    if (byte > ' ' && byte <= '~') {
      text += byte;
    } else if (!text.empty() && !text.ends_with(' ')) {
      text += ' ';
    }
  }
  return text;
}

bool is_binary_byte(char byte) {
  return static_cast<unsigned char>(byte) < ' ' && byte != '\t' && byte != '\n' && byte != '\r';
}

// The tags and lengths of a binary protocol often are letters by chance, so only longer texts are
// shown. Bytes without any word, as encrypted ones, have only their size.
std::string describe_payload(const PacketLine& line, bool has_words) {
  constexpr std::size_t text_size_min = 3;
  std::string_view rest = line.bytes;
  if (std::ranges::none_of(rest, is_binary_byte)) return readable_bytes(rest);
  std::string text = fmt::format("[{}]", count_of(line.size, "binary byte"));
  if (!has_words) return text;
  for (std::string_view separator = " "; !rest.empty();) {
    const auto size =
        static_cast<std::size_t>(std::ranges::find_if(rest, is_binary_byte) - rest.begin());
    const std::string part(trim(readable_bytes(rest.substr(0, size))));
    if (part.size() >= text_size_min) text.append(std::exchange(separator, " | ")).append(part);
    rest.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return text;
}

// Programs write a header and its body separately.
bool is_continued_by(const PacketLine& first, const PacketLine& next) {
  return first.kind == "data" && next.kind == "data" && first.source == next.source &&
         first.destination == next.destination && first.is_lost == next.is_lost &&
         next.at - first.at <= std::chrono::milliseconds(1);
}

struct PacketMessage {
  Message message;
  std::string type;
  std::string body;
};

// Follows the connections, to tell what each packet means.
class Conversations {
 public:
  // Nothing for a packet that only opens or ends a connection in the usual way.
  std::optional<PacketMessage> on_packet(const PacketLine& line) {
    if (line.kind == "data" || line.kind == "datagram") {
      if (!line.is_lost) last_sender_[ends_of(line)] = line.source;
      const std::string words = first_words_of(line.bytes);
      return said(words.empty() ? line.kind : words, describe_payload(line, !words.empty()));
    }
    if (line.kind == "refusal") return said("refused", "the port is closed");
    if (line.is_lost) return said(line.kind, line.kind);
    if (line.kind == "connect") {
      clients_[ends_of(line)] = line.source;
      last_sender_.erase(ends_of(line));
    }
    if (line.kind == "accept") last_sender_[ends_of(line)] = "";
    return line.kind == "reset" || line.kind == "close" ? on_end(line) : std::nullopt;
  }

 private:
  using Ends = std::pair<std::string, std::string>;

  static Ends ends_of(const PacketLine& line) { return std::minmax(line.source, line.destination); }
  static std::optional<PacketMessage> said(std::string type, std::string body) {
    return PacketMessage{.message = {}, .type = std::move(type), .body = std::move(body)};
  }

  std::optional<PacketMessage> on_end(const PacketLine& line) {
    const auto client = clients_.extract(ends_of(line));
    const auto last = last_sender_.extract(ends_of(line));
    const bool is_of_server = client && client.mapped() == line.destination;
    if (line.kind == "reset") {
      return is_of_server && !last ? said("refused", "the connection is refused")
                                   : said("reset", "the connection is reset");
    }
    if (!is_of_server || !last || last.mapped() != line.destination) return std::nullopt;
    return said("closed", "the connection is closed without a reply");
  }

  std::map<Ends, std::string> clients_;      // of the open connections
  std::map<Ends, std::string> last_sender_;  // of data; empty after the connection was accepted
};

Message message_of_line(const PacketLine& line, std::uint64_t id, const RunRecord& record) {
  const auto host_of = [&](const std::string& end) {
    const auto host = std::ranges::find(record.nodes, end.substr(0, end.rfind(':')));
    return host == record.nodes.end() ? a_client
                                      : static_cast<std::uint32_t>(host - record.nodes.begin());
  };
  return {.sent = line.at - record.load_began,
          .ended = line.at - record.load_began,
          .id = id,
          .from = host_of(line.source),
          .to = host_of(line.destination),
          .fate = line.is_lost ? Message::Fate::lost : Message::Fate::received};
}

std::deque<PacketMessage> read_packet_messages(std::istream& packets, const Bounds& bounds,
                                               const RunRecord& record, std::uint64_t& count) {
  const Duration centre = time_of_first_fault(record).value_or(Duration::max());
  std::deque<PacketMessage> kept;
  Conversations conversations;
  std::optional<PacketLine> previous;
  for (std::string text; std::getline(packets, text);) {
    std::optional<PacketLine> line = parse_packet_line(text);
    if (!line) continue;
    const Message message = message_of_line(*line, count, record);
    if (!message.between_nodes() || message.from == message.to) continue;
    std::optional<PacketMessage> next = conversations.on_packet(*line);
    const bool continues = previous && is_continued_by(*previous, *line);
    previous = std::move(line);
    if (!next) continue;
    if (continues && !kept.empty() && kept.back().message.id + 1 == count) {
      if (kept.back().body.size() < bounds.node_body_bytes) kept.back().body += " " + next->body;
      continue;
    }
    ++count;
    next->message = message;
    if (kept.size() >= bounds.messages) {
      if (kept.empty() || kept[kept.size() / 2].message.sent >= centre) continue;
      kept.pop_front();
    }
    kept.push_back(*std::move(next));
  }
  return kept;
}

// packets.log has whole microseconds. If a line kept its exact time, it could precede the packet
// that has caused it.
void place_log_among_packets(RunRecord& record) {
  constexpr std::chrono::nanoseconds half_microsecond(500);
  for (LogLine& line : record.log) {
    line.at = std::chrono::floor<std::chrono::microseconds>(line.at + record.load_began +
                                                            half_microsecond) -
              record.load_began;
    const auto next = std::ranges::upper_bound(record.messages, line.at, {}, &Message::sent);
    line.next_message = next == record.messages.end() ? record.message_count : next->id;
  }
}

}  // namespace

void replace_messages_by_packets(std::istream& packets, const Bounds& bounds, RunRecord& record) {
  constexpr std::size_t types_max = 1000;
  record.message_count = 0;
  const auto all = read_packet_messages(packets, bounds, record, record.message_count);
  record.messages.clear();
  record.irregular_deliveries.clear();
  record.types.clear();
  record.bodies.clear();
  record.body_ends.clear();
  record.carried.clear();
  record.carried_ends.assign(all.size(), 0);
  record.bodies_kept = all.size();
  record.messages_before_load = 0;
  std::map<std::string, std::uint32_t> numbers;
  for (const auto& [message, type, body] : all) {
    const std::string name =
        numbers.size() < types_max || numbers.contains(type) ? type : "(other)";
    const auto [number, is_new] = numbers.try_emplace(name, numbers.size());
    if (is_new) record.types.push_back({.name = name});
    ++record.types[number->second].between_nodes;
    record.messages.push_back(message);
    record.messages.back().type = number->second;
    record.bodies += body + '\n';
    record.body_ends.push_back(record.bodies.size());
    if (message.sent < Duration::zero()) ++record.messages_before_load;
  }
  place_log_among_packets(record);
}

}  // namespace bruit::workbench::report
