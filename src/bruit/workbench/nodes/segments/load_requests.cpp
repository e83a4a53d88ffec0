#include "bruit/workbench/nodes/segments/load_requests.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <utility>

#include "bruit/workbench/nodes/segments/label_text.h"

namespace bruit::workbench {
namespace {

// The words that have a digit, or are as long as a token.
std::set<std::string_view> identifiers_in(std::string_view text) {
  constexpr std::size_t token_size_min = 16;
  const auto is_of_word = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_';
  };
  std::set<std::string_view> words;
  while (!text.empty()) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_of_word));
    if (word.size() >= token_size_min || word.find_first_of("0123456789") < word.size()) {
      words.insert(word);
    }
    text.remove_prefix(std::max<std::size_t>(word.size(), 1));
  }
  return words;
}

// Other clients may know what a read has returned, so only a write can create an identifier.
bool needs_reply(const HttpMessage& request, const HttpMessage& reply, std::string_view asked,
                 bool has_written) {
  const auto is_new_cookie = [&](const std::string& cookie) {
    return request.values.contains(cookie) && !asked.contains(cookie);
  };
  if (std::ranges::any_of(reply.cookies, is_new_cookie)) return true;
  if (!has_written) return false;
  const std::set<std::string_view> known = identifiers_in(asked);
  const std::set<std::string_view> used = identifiers_in(request.values);
  return std::ranges::any_of(identifiers_in(reply.values), [&](std::string_view word) {
    return used.contains(word) && !known.contains(word);
  });
}

}  // namespace

void end_request(LoadRequest& request, const std::optional<HttpMessage>& reply,
                 core::Duration now) {
  request.ended = now;
  request.status = reply ? reply->status : 0;
  request.has_retry_after = reply && reply->has_retry_after;
}

void LoadRequests::take_requests(Connection& connection, const sandbox::WirePacket& packet) {
  connection.requests.add(packet.bytes);
  while (std::optional<HttpMessage> request = connection.requests.next()) {
    const bool is_head = request->method == "HEAD";
    connection.awaited.push_back({is_head, requests_.size()});
    if (requests_.size() == requests_max) continue;
    const std::optional<HttpMessage> reply = std::exchange(latest_reply_, std::nullopt);
    const LoadRequest record{
        .label = label_of_http_request(request->method,
                                       secrets_.blank(request->target).value_or(request->target)),
        .connection = packet.connection,
        .order = packet.order,
        .sent = packet.sent,
        .only_reads = !is_writing_method(request->method),
        .is_too_large = request->bytes.empty(),
        .needs_previous_reply =
            reply && needs_reply(*request, *reply, latest_values_, !requests_.back().only_reads)};
    if (!record.is_too_large) {
      open_[requests_.size()] = {record.label, packet.destination,   std::move(request->bytes),
                                 is_head,      request->keeps_alive, record.only_reads};
    }
    requests_.push_back(record);
    latest_values_ = std::move(request->values);
  }
}

// A server may refuse a request before it has all of it, so a reply can precede its request here.
void LoadRequests::take_replies(Connection& connection, const sandbox::WirePacket& packet) {
  const bool is_last = packet.is_from_server && packet.kind == sandbox::WirePacket::Kind::close;
  if (packet.is_from_server) connection.replies.add(packet.bytes);
  if (is_last) connection.replies.end();
  for (; !connection.awaited.empty(); connection.awaited.pop_front()) {
    const auto [is_head, index] = connection.awaited.front();
    std::optional<HttpMessage> reply = connection.replies.next(is_head);
    if (!reply && !is_last) return;
    if (index == requests_max) continue;
    end_request(requests_[index], reply, packet.sent);
    open_.erase(index);
    if (index + 1 == requests_.size()) latest_reply_ = std::move(reply);
  }
}

void LoadRequests::on_send(const sandbox::WirePacket& packet) {
  const bool is_first = !packet.is_from_server && packet.offset == 0;
  if (is_first) connections_.try_emplace(packet.connection);
  const auto found = connections_.find(packet.connection);
  if (found == connections_.end()) return;
  if (!packet.is_from_server) take_requests(found->second, packet);
  take_replies(found->second, packet);
  if (packet.kind == sandbox::WirePacket::Kind::close && found->second.awaited.empty()) {
    connections_.erase(found);
  }
}

}  // namespace bruit::workbench
