#include "bruit/workbench/warnings/programs/seq_kv_log.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

namespace bruit::workbench {
namespace {

// Objects that differ only in the order of their fields are the same value.
boost::json::value with_sorted_fields(const boost::json::value& value) {
  if (const auto* const array = value.if_array()) {
    boost::json::array items;
    for (const auto& item : *array) items.push_back(with_sorted_fields(item));
    return items;
  }
  if (!value.is_object()) return value;
  std::map<std::string_view, const boost::json::value*> fields;
  for (const auto& field : value.get_object()) fields[field.key()] = &field.value();
  boost::json::object sorted;
  for (const auto& [name, field] : fields) sorted[name] = with_sorted_fields(*field);
  return sorted;
}

std::string seq_kv_field(const boost::json::object& body, std::string_view name) {
  const auto* const value = body.if_contains(name);
  return value == nullptr ? "null" : boost::json::serialize(with_sorted_fields(*value));
}

std::size_t recorded_size(const ReceivedStaleReply& reply) {
  const auto& stale = reply.staleness;
  return sizeof reply + stale.returned.size() + stale.seen.size() + stale.latest.size();
}

}  // namespace

void StaleReplyDetector::on_request(std::uint32_t node, const boost::json::object& body) {
  const bool is_swap = seq_kv_field(body, "type") == "\"cas\"";
  requests_.emplace(std::pair(node, seq_kv_field(body, "msg_id")),
                    Request{.is_swap = is_swap,
                            .key = seq_kv_field(body, "key"),
                            .from = seq_kv_field(body, "from"),
                            .to = seq_kv_field(body, is_swap ? "to" : "value")});
}

std::optional<SeqKvReply> StaleReplyDetector::on_reply(std::uint32_t node,
                                                       const boost::json::object& body, Time now) {
  using ReplyKind = SeqKvReply::Kind;
  const auto [first, end] = requests_.equal_range({node, seq_kv_field(body, "in_reply_to")});
  if (first == end) return std::nullopt;
  const Request request = std::move(requests_.extract(first).mapped());
  const std::string type = seq_kv_field(body, "type");
  const std::string code = seq_kv_field(body, "code");
  const auto found = latest_.find(request.key);
  const Write* const latest = found == latest_.end() ? nullptr : &found->second;
  const auto reply = [&](ReplyKind kind, bool is_stale, std::string returned, std::string seen) {
    SeqKvReply result{.kind = kind, .key = request.key};
    if (is_stale) {
      result.stale = {std::move(returned), std::move(seen), latest->value, latest->node,
                      latest->at};
    }
    return result;
  };
  const auto differs = [&](const std::string& value) { return latest && latest->value != value; };

  if (type == "\"read_ok\"") {
    const std::string value = seq_kv_field(body, "value");
    return reply(ReplyKind::read, differs(value), value, value);
  }
  if (code == "20") {
    return reply(request.is_swap ? ReplyKind::rejected : ReplyKind::read, latest != nullptr,
                 "key-does-not-exist", "");
  }
  if (code == "22") {
    return reply(ReplyKind::rejected, latest && !differs(request.from),
                 "precondition-failed for a cas from " + request.from, "");
  }
  const bool is_swapped = type == "\"cas_ok\"";
  if (!is_swapped && type != "\"write_ok\"") return std::nullopt;
  // A swap from an older value changes nothing, or else the last write had changed nothing.
  SeqKvReply result = reply(
      is_swapped ? ReplyKind::swapped : ReplyKind::written, is_swapped && differs(request.from),
      "cas_ok for a cas from " + request.from + " to " + request.to, request.from);
  if (!is_swapped || request.from != request.to || latest == nullptr) {
    latest_[request.key] = {request.to, node, now};
  }
  return result;
}

void StaleReplyLog::on_sent(const Packet& packet) {
  const auto* const body = std::get_if<JsonBody>(&packet.payload);
  constexpr Endpoint seq_kv = Endpoint::service(ServiceName::seq_kv);
  if (body == nullptr) return;
  if (packet.destination == seq_kv && packet.source.is_node()) {
    detector_.on_request(packet.source.index(), *body->fields);
  } else if (packet.source == seq_kv && packet.destination.is_node()) {
    auto reply = detector_.on_reply(packet.destination.index(), *body->fields, packet.sent_at);
    if (reply) in_flight_.emplace(packet.id, *std::move(reply));
  }
}

void StaleReplyLog::on_received(const Packet& packet, Time /*now*/) {
  if (!packet.source.is_service()) return;
  auto arrived = in_flight_.extract(packet.id);
  if (!arrived) return;
  SeqKvReply& reply = arrived.mapped();
  const auto current = current_.find({packet.destination.index(), reply.key});
  if (current != current_.end() && current->second >= dropped_) {
    ReceivedStaleReply& earlier = replies_[current->second - dropped_];
    if (reply.kind == SeqKvReply::Kind::written) {
      earlier.is_overwritten = true;
    } else if (reply.kind == SeqKvReply::Kind::rejected && !reply.stale) {
      earlier.has_failed_swap = true;
    } else {
      earlier.superseded_at = position_;
      current_.erase(current);
    }
  }
  if (reply.stale) record(packet, std::move(reply));
}

void StaleReplyLog::record(const Packet& packet, SeqKvReply&& reply) {
  const std::uint32_t node = packet.destination.index();
  current_[{node, reply.key}] = dropped_ + replies_.size();
  replies_.push_back({.node = node,
                      .packet = packet.id,
                      .key = std::move(reply.key),
                      .staleness = *std::move(reply.stale),
                      .sent_at = packet.sent_at,
                      .position = position_,
                      .has_failed_swap = reply.kind == SeqKvReply::Kind::rejected});
  bytes_ += recorded_size(replies_.back());
  if (bytes_ <= bytes_max) return;
  const std::size_t half = replies_.size() / 2;
  for (std::size_t i = 0; i < half; ++i) bytes_ -= recorded_size(replies_[i]);
  replies_.erase(replies_.begin(), replies_.begin() + static_cast<std::ptrdiff_t>(half));
  dropped_ += half;
}

}  // namespace bruit::workbench
