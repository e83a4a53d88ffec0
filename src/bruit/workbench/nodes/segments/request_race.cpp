#include "bruit/workbench/nodes/segments/request_race.h"

#include <algorithm>
#include <utility>

#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

// Conflict, Precondition Failed, Too Many Requests and Service Unavailable.
bool asks_for_retry(unsigned status) {
  constexpr std::array statuses{409U, 412U, 429U, 503U};
  return std::ranges::contains(statuses, status);
}

LoadRequest with_repeat(LoadRequest request, const std::optional<OwnRequest>& repeat) {
  if (!repeat || !repeat->record().ended) return request;
  request.first_status = std::exchange(request.status, repeat->record().status);
  request.has_retry_after = repeat->record().has_retry_after;
  return request;
}

}  // namespace

RequestRace::RequestRace(const Plan& plan, const LoadRequests& requests, std::size_t index,
                         WholeRequest other, Time now)
    : plan_(plan),
      reply_(requests, index),
      original_(requests.open().at(index)),
      other_(std::move(other)),
      began_(now),
      holds_original_(plan.is_reversed || plan.timing == Plan::Timing::together),
      record_{.original = {}, .is_with_next = plan.is_with_next} {}

bool RequestRace::owns(const sandbox::WirePacket& packet) const {
  return other_.owns(packet) || std::ranges::any_of(repeats_, [&](const auto& each) {
           return each && each->owns(packet);
         });
}

void RequestRace::on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
  if (!is_over_) reply_.on_send(packet, plan);
  if (packet.kind != sandbox::WirePacket::Kind::data) return;
  if (auto& hold = plan_.hold; hold && hold->link == HostLink{packet.from, packet.to} &&
                               Time(packet.sent) < start_of_later() && --hold->number == 0) {
    plan.delay += hold->delay;
    hold.reset();
    on_hold(packet);
  }
  if (plan_.is_with_next && packet.from == step_host && !packet.is_from_server && !owns(packet)) {
    follow_load(packet, plan);
  }
}

// A load that sends anything but the expected request has had a request that it knows nothing of.
void RequestRace::follow_load(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
  if (record_.was_claimed || record_.flaw != Flaw::none) return;
  const std::string& expected = other_.request().bytes;
  if (!claim_ && (expected.starts_with(packet.bytes) || begins_http_request(packet.bytes))) {
    if (!is_over_) {
      record_.flaw = Flaw::other_request;
      return;
    }
    const std::optional<OwnRequest>& repeat = repeats_.back();
    claim_.emplace(packet.connection, repeat ? repeat->reply() : other_.reply());
  }
  if (!claim_ || !claim_->takes(packet)) return;
  plan.is_swallowed = true;
  if (const std::optional<HttpMessage>& request = claim_->request()) {
    record_.was_claimed = request->bytes == expected;
    if (!record_.was_claimed) record_.flaw = Flaw::other_request;
  }
}

void RequestRace::on_arrival(const sandbox::WirePacket& packet, Time now) {
  if (is_over_) return;
  other_.on_arrival(packet, now);
  for (std::optional<OwnRequest>& repeat : repeats_) {
    if (repeat) repeat->on_arrival(packet, now);
  }
  reply_.on_arrival(packet, now);
}

// If the segment of a hold never comes, the two requests do not overlap.
Time RequestRace::start_of_later() const {
  if (plan_.timing == Plan::Timing::together || record_.held != 0) return began_;
  const std::optional<Duration> end = plan_.is_reversed ? other_.record().ended : reply_.end();
  return end ? Time(*end + request_gap) : Time::max();
}

Time RequestRace::send_both(sandbox::Segments& network, Time now) {
  const Time start = start_of_later();
  const bool may_release = plan_.is_reversed ? now >= start : other_.has_connected();
  if (may_release && std::exchange(holds_original_, false)) network.release();
  if (plan_.is_reversed || now >= start) other_.advance(network, now);
  return now >= start ? Time::max() : start;
}

// A server that gives up on a held call cannot know whether that call has taken effect.
void RequestRace::choose_repeats() {
  if (!plan_.is_with_next || plan_.timing == Plan::Timing::apart) return;
  if (record_.held != 0 && (original().has_given_up() || other_.record().has_given_up())) {
    record_.flaw = Flaw::deadline;
    return;
  }
  if (asks_for_retry(original().status)) repeats_.front().emplace(original_);
  if (asks_for_retry(other_.record().status)) repeats_.back().emplace(other_.request());
}

Time RequestRace::send_repeats(sandbox::Segments& network, Time now) {
  const Time start = both_ended_.value() + request_gap;
  for (std::optional<OwnRequest>& repeat : repeats_) {
    if (!repeat) continue;
    if (now < start) return start;
    repeat->advance(network, now);
    if (!repeat->record().ended) return Time::max();
  }
  finish(network);
  return Time::max();
}

void RequestRace::finish(sandbox::Segments& network) {
  is_over_ = true;
  const auto close = [&](const OwnRequest& request) {
    request.close(network);
    const bool is_whole = request.record().ended && request.reply().bytes.size() <= raced_bytes_max;
    if (!is_whole && plan_.is_with_next) record_.flaw = Flaw::no_reply;
  };
  close(other_);
  for (const std::optional<OwnRequest>& repeat : repeats_) {
    if (repeat) close(*repeat);
  }
  if (const auto& repeat = repeats_.front(); repeat && repeat->record().ended) {
    network.answer(original().connection, repeat->reply().bytes, repeat->reply().closes);
  }
  network.release();
}

Time RequestRace::act(sandbox::Segments& network, Time now) {
  const Time limit = began_ + race_length_max;
  if (claim_) claim_->act(network);
  if (!is_over_ && now >= limit) {
    if (plan_.is_with_next) record_.flaw = Flaw::no_reply;
    finish(network);
  }
  if (is_over_) return Time::max();
  Time due = send_both(network, now);
  if (!both_ended_ && reply_.end() && other_.record().ended) {
    both_ended_ = now;
    choose_repeats();
  }
  if (both_ended_) due = send_repeats(network, now);
  return is_over_ ? Time::max() : std::min(due, limit);
}

SegmentObservations::Race RequestRace::record() const {
  SegmentObservations::Race race = record_;
  race.original = with_repeat(original(), repeats_.front());
  race.other = with_repeat(other_.record(), repeats_.back());
  return race;
}

}  // namespace bruit::workbench
