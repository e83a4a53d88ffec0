#include "bruit/report/messages/packet_messages.h"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "bruit/basics/sort_by.h"
#include "bruit/report/fault_bands.h"
#include "bruit/report/messages/handshakes.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench::report {
namespace {

using PacketKind = PacketRecord::Kind;

// Programs write a header and its body separately.
bool is_continued_by(const PacketRecord& first, const PacketRecord& next) {
  return first.kind == PacketKind::data && next.kind == PacketKind::data &&
         first.from == next.from && first.is_lost == next.is_lost &&
         next.at - first.at <= std::chrono::milliseconds(1);
}

// The method, and the last two words of the path that have no digit. Its first words are mostly the
// same in all requests, as in "/api/v1/".
std::string type_of_request(std::string label) {
  constexpr std::size_t path_words_max = 2;
  std::ranges::replace_if(label, [](unsigned char each) { return std::isalnum(each) == 0; }, ' ');
  std::istringstream text(label);
  std::string type;
  text >> type;
  std::vector<std::string> words;
  for (std::string word; text >> word;) {
    if (word.size() > 1 && !std::ranges::any_of(word, [](char each) { return each <= '9'; }))
      words.push_back(word);
  }
  for (const std::string& word : std::span(words).last(std::min(words.size(), path_words_max))) {
    type += " " + word;
  }
  return type;
}

// The verb and the first table, as in "insert into orders". Nothing if the label shows no table.
std::optional<std::string> type_of_statement(const std::string& label) {
  std::istringstream text(label.substr(0, label.find(';')));
  std::string verb;
  text >> verb;
  std::string before = verb;
  for (std::string word; text >> word; before = word) {
    const std::string keyword = ascii_lower(before);
    if (keyword != "into" && keyword != "from" && keyword != "update") continue;
    std::string table = word.substr(0, word.find_first_of("(),"));
    std::erase_if(table, [](char each) { return each == '"' || each == '`'; });
    table.erase(0, table.rfind('.') + 1);  // its schema
    if (table.empty()) continue;
    if (before != verb) verb.append(" ").append(before);
    return verb.append(" ").append(table);
  }
  return std::nullopt;
}

std::string type_of_label(const PacketRecord& packet) {
  if (packet.begins_http_request) return type_of_request(packet.label);
  return (packet.statement != 0 ? type_of_statement(packet.label) : std::nullopt)
      .value_or(packet.label_words());
}

struct PacketMessage {
  std::string type;
  std::string body;
  Message message{};
  std::uint64_t connection = 0;
  PacketDetail detail{};
};

// Follows the connections, to tell what each packet means.
class Conversations {
 public:
  // Nothing for a packet that only opens or ends a connection in the usual way.
  std::optional<PacketMessage> on_packet(const PacketRecord& packet) {
    switch (packet.kind) {
      case PacketKind::data:
        if (!packet.is_lost) set_state(packet, packet.is_reply ? State::open : State::asked);
        if (!packet.label.empty()) {
          labelled_.insert(packet.connection);
          return PacketMessage{type_of_label(packet), packet.label};
        }
        // In a known protocol, its words are the content of an earlier message.
        if (labelled_.contains(packet.connection)) return PacketMessage{"body", packet.content()};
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
  std::set<std::uint64_t> labelled_;       // the connections with a known protocol
};

// Finds the last segment of each request of a race, and the reply that follows on its connection.
class RaceRoles {
 public:
  explicit RaceRoles(const std::optional<SegmentObservations::Race>& race) : race_(race) {}

  PacketDetail::Role of(const PacketRecord& packet) {
    using Role = PacketDetail::Role;
    if (!race_ || packet.kind != PacketKind::data) return Role::none;
    if (packet.is_reply) {
      const auto request = unanswered_.extract(packet.connection);
      return request ? request.mapped() : Role::none;
    }
    if (packet.order == race_->original.order) {
      return unanswered_[packet.connection] = race_->is_with_next ? Role::first : Role::original;
    }
    if (packet.order == race_->other.order) {
      return unanswered_[packet.connection] = race_->is_with_next ? Role::second : Role::copy;
    }
    return Role::none;
  }

 private:
  const std::optional<SegmentObservations::Race>& race_;
  std::map<std::uint64_t, PacketDetail::Role> unanswered_;  // by connection
};

// In the order of their sending, with their ids.
std::vector<PacketMessage> messages_of(std::span<const PacketRecord> packets, const Bounds& bounds,
                                       RaceRoles roles) {
  std::vector<PacketMessage> all;
  Conversations conversations;
  Handshakes handshakes;
  // By connection: its latest packet, and the position of its latest message.
  std::map<std::uint64_t, std::pair<const PacketRecord*, std::size_t>> latest;
  for (const PacketRecord& packet : packets) {
    std::optional<PacketMessage> next = conversations.on_packet(packet);
    auto& [previous, position] = latest[packet.connection];
    const bool continues = previous != nullptr && is_continued_by(*previous, packet);
    // A driver may write one statement in several parts, which all have its label.
    const bool repeats =
        continues && (previous->is_part || packet.is_part) && previous->label == packet.label;
    previous = &packet;
    if (!next) continue;
    const PacketDetail::Role role = roles.of(packet);
    const bool is_handshake = packet.kind == PacketKind::data && handshakes.includes(packet);
    if (continues) {
      PacketMessage& first = all[position];
      if (!repeats && first.body.size() < bounds.node_body_bytes) first.body += " " + next->body;
      first.detail.role = std::max(first.detail.role, role);
      first.message.is_heartbeat = first.message.is_heartbeat && is_handshake;
      continue;
    }
    position = all.size();
    next->connection = packet.connection;
    next->detail = {.role = role, .is_reply = packet.is_reply};
    next->message = {.sent = packet.sent,
                     .ended = packet.at,
                     .from = packet.from,
                     .to = packet.to,
                     .fate = packet.is_lost ? Message::Fate::lost : Message::Fate::received,
                     .is_heartbeat = is_handshake};
    all.push_back(*std::move(next));
  }
  sort_by(all, [](const PacketMessage& each) { return each.message.sent; });
  std::map<std::uint64_t, std::uint32_t> numbers{{0, 0}};
  for (std::size_t id = 0; id < all.size(); ++id) {
    all[id].message.id = id;
    all[id].detail.connection =
        numbers.try_emplace(all[id].connection, numbers.size()).first->second;
  }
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
                                 RunRecord& record,
                                 const std::optional<SegmentObservations::Race>& race) {
  constexpr std::size_t types_max = 1000;
  const std::vector<PacketMessage> whole = messages_of(packets, bounds, RaceRoles(race));
  const std::span<const PacketMessage> all = around_first_fault(whole, bounds.messages, record);
  record.message_count = whole.size();
  record.messages.clear();
  record.irregular_deliveries.clear();
  record.types.clear();
  record.packet_details.clear();
  record.bodies.clear();
  record.body_ends.clear();
  record.carried.clear();
  record.carried_ends.assign(all.size(), 0);
  record.bodies_kept = all.size();
  record.messages_before_load = 0;
  std::map<std::string, std::uint32_t> numbers;
  for (const auto& [type, body, message, connection, detail] : all) {
    const std::string name =
        numbers.size() < types_max || numbers.contains(type) ? type : "(other)";
    const auto [number, is_new] = numbers.try_emplace(name, numbers.size());
    if (is_new) record.types.push_back({.name = name});
    ++record.types[number->second].between_nodes;
    record.messages.push_back(message);
    record.packet_details.push_back(detail);
    record.messages.back().type = number->second;
    record.bodies += body + '\n';
    record.body_ends.push_back(record.bodies.size());
    if (message.sent < Duration::zero()) ++record.messages_before_load;
  }
  order_among_messages(record);
}

}  // namespace bruit::workbench::report
