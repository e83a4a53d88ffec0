#include "bruit/workbench/trace/fate_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/basics/excerpt.h"
#include "bruit/maelstrom/json.h"
#include "bruit/node/broadcast_codec.h"

namespace bruit::workbench {
namespace {

std::string type_in(const core::Message& message) {
  std::string body;
  maelstrom::append_broadcast_members(message, body);
  constexpr std::string_view key = "\"type\":\"";
  const std::size_t begin = body.find(key) + key.size();
  return body.substr(begin, body.find('"', begin) - begin);
}

constexpr std::uint8_t bit_of(Fate fate) {
  return static_cast<std::uint8_t>(1U << static_cast<unsigned>(fate));
}

}  // namespace

std::string type_of(const Payload& payload) {
  if (const auto* message = std::get_if<core::Message>(&payload)) return type_in(*message);
  const auto* body = std::get_if<JsonBody>(&payload);
  if (body == nullptr || body->fields == nullptr) return {};
  const auto* type = body->fields->if_contains("type");
  const auto text = type == nullptr ? std::nullopt : maelstrom::string_in(*type);
  return text ? std::string(*text) : std::string();
}

FateCount& FateLog::count_of(const Packet& packet) {
  std::string type;
  if (const auto* message = std::get_if<core::Message>(&packet.payload)) {
    std::string& name = names_[message->index()];
    if (name.empty()) name = type_of(packet.payload);
    type = name;
  } else {
    type = excerpt(type_of(packet.payload));
  }
  if (type.empty()) type = "without a type";
  if (packet.destination.is_service()) {
    type += fmt::format(" to {}", to_string(packet.destination.service_name()));
  } else if (packet.source.is_service()) {
    type += fmt::format(" from {}", to_string(packet.source.service_name()));
  }
  const auto found = fates_.find(type);
  if (found != fates_.end()) return found->second;
  if (fates_.size() >= types_most) type = other_types;
  return fates_[type];
}

void FateLog::meets(UnderWay& message, Fate fate) {
  if ((message.met & bit_of(fate)) != 0) return;
  message.met |= bit_of(fate);
  ++message.count->met[static_cast<std::size_t>(fate)];
}

bool FateLog::is_cut(const Packet& packet) const {
  const auto place_of = [this](Endpoint endpoint) {  // services stand behind the nodes
    const auto nodes = static_cast<std::uint32_t>(faults_.nodes().size());
    return endpoint.is_service() ? nodes + endpoint.index() : endpoint.index();
  };
  return faults_.conditions().cuts.contains(place_of(packet.source), place_of(packet.destination));
}

void FateLog::on_sent(const Packet& packet) {
  if (!packet.between_servers()) return;
  FateCount& count = count_of(packet);
  ++count.sent;
  under_way_.insert_or_assign(packet.id, UnderWay{.source = packet.source,
                                                  .destination = packet.destination,
                                                  .deadline = packet.deadline,
                                                  .count = &count});
  last_sent_ = packet.id;
  const Conditions& links = faults_.conditions();
  const bool is_on_link = packet.source.is_node() && packet.destination.is_node() &&
                          packet.source != packet.destination;
  if (is_on_link) ++between_nodes_;
  if (links.reordering.probability > 0 ||
      (is_on_link && links.link_latencies.get(packet.source.index(), packet.destination.index()))) {
    ++delayed_;
  }
}

void FateLog::on_received(const Packet& packet, Time) {
  if (!packet.between_servers()) return;
  const auto found = under_way_.find(packet.id);
  if (found == under_way_.end()) {  // it was here before
    ++count_of(packet).met[static_cast<std::size_t>(Fate::doubled)];
    return;
  }
  const auto node = packet.destination.node_index();
  if (node && faults_.nodes()[*node].frozen) meets(found->second, Fate::freeze);
  under_way_.erase(found);
}

void FateLog::on_lost(const Packet& packet, Time now) {
  const auto found = under_way_.find(packet.id);
  if (found == under_way_.end()) return;
  UnderWay& message = found->second;
  const bool at_once = packet.id == last_sent_ && packet.sent_at == now;
  if (faults_.conditions().loss > 0 && at_once) meets(message, Fate::loss);
  if ((message.met & bit_of(Fate::loss)) == 0) {
    meets(message, is_cut(packet) ? Fate::cut : Fate::kill);
  }
  under_way_.erase(found);
}

void FateLog::on_fault(const Fault& fault, Time now) {
  faults_.apply(fault, now);
  if (const auto* kill = std::get_if<Kill>(&fault)) {
    const Endpoint dead = Endpoint::node(kill->node);
    for (auto& [id, message] : under_way_) {
      if (message.source == dead || message.destination == dead) meets(message, Fate::kill);
    }
  }
  const bool loses = std::holds_alternative<LoseMessage>(fault);
  if (!loses && !std::holds_alternative<HoldMessage>(fault)) return;
  const auto struck = under_way_.find(last_sent_);  // told as soon as it is sent
  if (struck != under_way_.end()) meets(struck->second, loses ? Fate::loss : Fate::hold);
}

// A message that is overdue on a stalled link has waited for the end of the stall.
void FateLog::note_stalled_messages(Time now) {
  for (auto& [id, message] : under_way_) {
    if (message.deadline <= now && message.source.is_node() && message.destination.is_node() &&
        faults_.conditions().is_stalled(message.source.index(), message.destination.index())) {
      meets(message, Fate::hold);
    }
  }
}

void FateLog::on_stall_over(const StallLinks&, Time now) {
  note_stalled_messages(now);
  faults_.end_stall(now);
}

void FateLog::on_faults_over(Time now) {
  note_stalled_messages(now);
  faults_.end_all();
}

LinkEffects FateLog::link_effects() const {
  FateCount all;
  for (const auto& [type, count] : fates_) all.add(count);
  // A test without final reads may end during a stall.
  const auto still_stalled = std::ranges::count_if(under_way_, [this](const auto& entry) {
    const UnderWay& message = entry.second;
    return (message.met & bit_of(Fate::hold)) == 0 && message.source.is_node() &&
           message.destination.is_node() &&
           faults_.conditions().is_stalled(message.source.index(), message.destination.index());
  });
  return {.between_nodes = between_nodes_,
          .lost = all.of(Fate::loss),
          .duplicated = all.of(Fate::doubled),
          .held = all.of(Fate::hold) + static_cast<std::uint64_t>(still_stalled),
          .cut = all.of(Fate::cut),
          .delayed = delayed_};
}

}  // namespace bruit::workbench
