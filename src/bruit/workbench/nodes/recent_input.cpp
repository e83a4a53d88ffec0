#include "bruit/workbench/nodes/recent_input.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/value.hpp>

#include "bruit/basics/excerpt.h"

namespace bruit::workbench {
namespace {

std::optional<std::int64_t> delivered_msg_id(const Payload& payload) {
  if (const auto* const request = std::get_if<Request>(&payload)) {
    return static_cast<std::int64_t>(request->msg_id);
  }
  const auto* const body = std::get_if<JsonBody>(&payload);
  const auto* const id = body && body->fields ? body->fields->if_contains("msg_id") : nullptr;
  if (id != nullptr && id->is_uint64()) return static_cast<std::int64_t>(id->get_uint64());
  return id != nullptr && id->is_int64() ? std::optional(id->get_int64()) : std::nullopt;
}

}  // namespace

std::string RecentInput::Line::shown() const {
  return size - 1 == text.size() ? excerpt(text)
                                 : fmt::format("{}... ({} bytes)", excerpt(text), size - 1);
}

void RecentInput::on_delivered(const Packet& packet, std::string_view line) {
  Line& kept = lines_[count_++ % lines_kept];
  kept.text.assign(line.substr(0, std::min(line.size() - 1, excerpt_limit)));
  kept.size = line.size();
  kept.packet = packet.id;
  kept.from = packet.source;
  kept.msg_id = delivered_msg_id(packet.payload);
  kept.is_answered = false;
}

std::optional<std::uint64_t> RecentInput::number_of(Endpoint from, std::int64_t msg_id) const {
  for (std::uint64_t number = count_; number-- > oldest();) {
    if (line_at(number).from == from && line_at(number).msg_id == msg_id) return number;
  }
  return std::nullopt;
}

void RecentInput::on_replied(Endpoint to, std::int64_t in_reply_to) {
  const auto number = number_of(to, in_reply_to);
  if (!number) return;
  lines_[*number % lines_kept].is_answered = true;
  settled_ = std::max(settled_, *number + 1);
}

std::optional<std::string> RecentInput::find_request(Endpoint from, std::int64_t msg_id) const {
  const auto number = number_of(from, msg_id);
  return number ? std::optional(line_at(*number).shown()) : std::nullopt;
}

std::uint64_t RecentInput::end_of_read(std::size_t unread_bytes) const {
  std::uint64_t end = count_;
  for (; end > oldest() && unread_bytes >= line_at(end - 1).size; --end) {
    unread_bytes -= line_at(end - 1).size;
  }
  return end;
}

std::optional<std::uint64_t> RecentInput::handled_packet(std::size_t unread_bytes) const {
  const std::uint64_t begin = std::max(settled_, oldest());
  if (begin + 1 != end_of_read(unread_bytes)) return std::nullopt;
  return line_at(begin).packet;
}

std::string RecentInput::describe(std::size_t unread_bytes) const {
  const std::uint64_t end = end_of_read(unread_bytes);
  if (end == oldest()) return end == 0 ? "\n  it had not read any message" : "";
  const std::uint64_t begin = std::max(settled_, oldest());
  if (begin >= end) {
    const Line& last = line_at(end - 1);
    return fmt::format("\n  the last message that it received{}: {}",
                       last.is_answered ? " and replied to" : "", last.shown());
  }
  if (begin + 1 == end) return "\n  it was handling: " + line_at(begin).shown();
  // A client's request without a reply is the likeliest, and after that the newest line.
  std::uint64_t request = begin;
  while (request < end && !line_at(request).from.is_client()) ++request;
  constexpr std::uint64_t newest_shown = 3;
  std::string text = fmt::format("\n  it was handling one of its last {} messages{}:", end - begin,
                                 end - begin > newest_shown + 1 ? ", such as" : "");
  for (std::uint64_t number = begin; number < end; ++number) {
    if (number != begin && number != request && number + newest_shown < end) continue;
    text += "\n    " + line_at(number).shown();
  }
  return text;
}

}  // namespace bruit::workbench
