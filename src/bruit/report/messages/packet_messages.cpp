#include "bruit/report/messages/packet_messages.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bruit/basics/sort_by.h"
#include "bruit/report/fault_bands.h"

namespace bruit::workbench::report {
namespace {

using PacketKind = PacketRecord::Kind;

// Programs write a header and its body separately.
bool is_continued_by(const PacketRecord& first, const PacketRecord& next) {
  return first.kind == PacketKind::data && next.kind == PacketKind::data &&
         first.connection == next.connection && first.from == next.from &&
         first.is_lost == next.is_lost && next.at - first.at <= std::chrono::milliseconds(1);
}

struct PacketMessage {
  std::string type;
  std::string body;
  Message message{};
};

// Follows the connections, to tell what each packet means.
class Conversations {
 public:
  // Nothing for a packet that only opens or ends a connection in the usual way.
  std::optional<PacketMessage> on_packet(const PacketRecord& packet) {
    switch (packet.kind) {
      case PacketKind::data:
        if (!packet.is_lost) set_state(packet, packet.is_reply ? State::open : State::asked);
        if (!packet.label.empty()) return PacketMessage{packet.label_words(), packet.label};
        return PacketMessage{packet.name().empty() ? "data" : packet.name(), packet.content()};
      case PacketKind::datagram:
        return PacketMessage{packet.name().empty() ? "datagram" : packet.name(), packet.content()};
      case PacketKind::refusal:
        return PacketMessage{"refused", "the port is closed"};
      case PacketKind::connect:
        return on_start(packet, "connect", State::connecting);
      case PacketKind::accept:
        return on_start(packet, "accept", State::open);
      case PacketKind::close:
      case PacketKind::reset:
        break;
    }
    return on_end(packet);
  }

 private:
  enum class State : std::uint8_t { connecting, open, asked };

  void set_state(const PacketRecord& packet, State state) {
    const auto found = states_.find(packet.connection);
    if (found != states_.end()) found->second = state;
  }

  std::optional<PacketMessage> on_start(const PacketRecord& packet, const char* name, State state) {
    if (packet.is_lost) return PacketMessage{name, name};
    states_[packet.connection] = state;
    return std::nullopt;
  }

  std::optional<PacketMessage> on_end(const PacketRecord& packet) {
    const bool is_reset = packet.kind == PacketKind::reset;
    if (const char* const name = is_reset ? "reset" : "close"; packet.is_lost) {
      return PacketMessage{name, name};
    }
    const auto state = states_.extract(packet.connection);
    const auto was = [&](State wanted) {
      return packet.is_reply && state && state.mapped() == wanted;
    };
    if (is_reset) {
      return was(State::connecting) ? PacketMessage{"refused", "the connection is refused"}
                                    : PacketMessage{"reset", "the connection is reset"};
    }
    if (!was(State::asked)) return std::nullopt;
    return PacketMessage{"closed", "the connection is closed without a reply"};
  }

  std::map<std::uint64_t, State> states_;  // of the open connections
};

// In the order of their sending, with their ids.
std::vector<PacketMessage> messages_of(std::span<const PacketRecord> packets,
                                       const Bounds& bounds) {
  std::vector<PacketMessage> all;
  Conversations conversations;
  const PacketRecord* previous = nullptr;
  for (const PacketRecord& packet : packets) {
    std::optional<PacketMessage> next = conversations.on_packet(packet);
    const bool continues = previous != nullptr && is_continued_by(*previous, packet);
    previous = &packet;
    if (!next) continue;
    if (continues) {
      if (all.back().body.size() < bounds.node_body_bytes) all.back().body += " " + next->body;
      continue;
    }
    next->message = {.sent = packet.sent,
                     .ended = packet.at,
                     .from = packet.from,
                     .to = packet.to,
                     .fate = packet.is_lost ? Message::Fate::lost : Message::Fate::received};
    all.push_back(*std::move(next));
  }
  sort_by(all, [](const PacketMessage& each) { return each.message.sent; });
  for (std::size_t id = 0; id < all.size(); ++id) all[id].message.id = id;
  return all;
}

std::span<const PacketMessage> around_first_fault(std::span<const PacketMessage> all,
                                                  std::size_t count, const RunRecord& record) {
  if (all.size() <= count) return all;
  const auto fault =
      std::ranges::lower_bound(all, time_of_first_fault(record).value_or(Duration::max()), {},
                               [](const PacketMessage& each) { return each.message.sent; });
  const auto before = static_cast<std::size_t>(fault - all.begin());
  return all.subspan(std::min(before - std::min(before, count / 2), all.size() - count), count);
}

// What a host sends at the instant of an arrival or of a line of its log follows that event.
void order_among_messages(RunRecord& record) {
  std::vector<Message>& messages = record.messages;
  for (auto message = messages.begin(); message != messages.end(); ++message) {
    const auto later =
        std::ranges::lower_bound(message + 1, messages.end(), message->ended, {}, &Message::sent);
    message->sent_meanwhile = static_cast<std::uint32_t>(later - message - 1);
  }
  for (LogLine& line : record.log) {
    auto next = std::ranges::lower_bound(messages, line.at, {}, &Message::sent);
    while (next != messages.end() && next->ended == line.at) ++next;
    line.next_message = next == messages.end() ? record.message_count : next->id;
  }
}

}  // namespace

void replace_messages_by_packets(std::span<const PacketRecord> packets, const Bounds& bounds,
                                 RunRecord& record) {
  constexpr std::size_t types_max = 1000;
  const std::vector<PacketMessage> whole = messages_of(packets, bounds);
  const std::span<const PacketMessage> all = around_first_fault(whole, bounds.messages, record);
  record.message_count = whole.size();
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
  for (const auto& [type, body, message] : all) {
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
  order_among_messages(record);
}

}  // namespace bruit::workbench::report
