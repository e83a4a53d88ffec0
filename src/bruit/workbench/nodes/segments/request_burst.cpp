#include "bruit/workbench/nodes/segments/request_burst.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

namespace bruit::workbench {
namespace {

bool has_request_succeeded(const LoadRequest& request) {
  constexpr unsigned first_failure = 400;
  return request.status != 0 && request.status < first_failure;
}

}  // namespace

RequestBurst::RequestBurst(const StrikeSegment& strike, const LoadRequests& requests,
                           std::size_t index, core::Time now)
    : reply_(requests, index),
      limit_(now + race_length_max),
      is_in_turn_(strike.action == StrikeSegment::Action::in_turn),
      holds_original_(!is_in_turn_) {
  while (copies_.size() < strike.copies) copies_.emplace_back(requests.open().at(index));
}

const OwnRequest* RequestBurst::copy_of(const sandbox::WirePacket& packet) const {
  const auto copy =
      std::ranges::find_if(copies_, [&](const OwnRequest& each) { return each.owns(packet); });
  return copy == copies_.end() ? nullptr : &*copy;
}

void RequestBurst::on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
  if (!is_over_) reply_.on_send(packet, plan);
}

void RequestBurst::on_arrival(const sandbox::WirePacket& packet, core::Time now) {
  if (is_over_) return;
  reply_.on_arrival(packet, now);
  for (OwnRequest& copy : copies_) copy.on_arrival(packet, now);
}

core::Time RequestBurst::send_in_turn(sandbox::Segments& network, core::Time now) {
  std::optional<core::Duration> previous_end = reply_.end();
  for (OwnRequest& copy : copies_) {
    if (!previous_end) break;
    const core::Time start(*previous_end + request_gap);
    if (now < start) return start;
    copy.advance(network, now);
    previous_end = copy.record().ended;
  }
  return core::Time::max();
}

// No request waits for the connections of the others, because a server with a short backlog accepts
// those only when it has answered the first.
void RequestBurst::send_together(sandbox::Segments& network, core::Time now) {
  const bool may_release = std::ranges::any_of(copies_, &OwnRequest::has_connected);
  if (may_release && std::exchange(holds_original_, false)) network.release();
  for (OwnRequest& copy : copies_) copy.advance(network, now);
}

void RequestBurst::finish(sandbox::Segments& network) {
  is_over_ = true;
  for (const OwnRequest& copy : copies_) copy.close(network);
  const auto winner = std::ranges::find_if(copies_, [](const OwnRequest& copy) {
    return has_request_succeeded(copy.record()) && copy.reply().bytes.size() <= raced_bytes_max;
  });
  const LoadRequest& original = reply_.request();
  if (original.ended && !has_request_succeeded(original) && winner != copies_.end()) {
    network.answer(original.connection, winner->reply().bytes, winner->reply().closes);
  }
  network.release();
}

core::Time RequestBurst::act(sandbox::Segments& network, core::Time now) {
  if (is_over_) return core::Time::max();
  const auto has_ended = [](const OwnRequest& copy) { return copy.record().ended.has_value(); };
  if (now >= limit_ || (reply_.end() && std::ranges::all_of(copies_, has_ended))) {
    finish(network);
    return core::Time::max();
  }
  if (is_in_turn_) return std::min(send_in_turn(network, now), limit_);
  send_together(network, now);
  return limit_;
}

SegmentObservations::Burst RequestBurst::record() const {
  return {reply_.request(), {std::from_range, std::views::transform(copies_, &OwnRequest::record)}};
}

}  // namespace bruit::workbench
