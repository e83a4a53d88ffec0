#include "bruit/workbench/runs/early_retries.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/workbench/runs/request_identity.h"
#include "bruit/workbench/trace/fate_log.h"

namespace bruit::workbench {
namespace {

// These bound the memory and the time that a test with many messages spends here.
constexpr std::size_t followed_requests_max = 2000;
constexpr std::size_t examined_copies_max = 200'000;

constexpr std::size_t early_retries_min = 5;
constexpr std::size_t endless_late_copies_min = 5;
// In real time, a node needs a moment to read a reply.
constexpr std::chrono::milliseconds reply_handling_time(5);

}  // namespace

const boost::json::object* EarlyRetries::body_of(const Packet& packet) const {
  const auto* const body = std::get_if<JsonBody>(&packet.payload);
  const bool is_wanted = body != nullptr && packet.source.is_node() &&
                         packet.destination.is_node() && copies_ < examined_copies_max;
  return is_wanted ? body->fields.get() : nullptr;
}

bool EarlyRetries::has_unique_values() const {
  const Workload workload = engine_.options().load.workload;
  return workload == Workload::broadcast || workload == Workload::g_set;
}

void EarlyRetries::on_sent(const Packet& packet) {
  const boost::json::object* const body = body_of(packet);
  if (body == nullptr || !id_in_field(*body, "in_reply_to").empty()) return;
  const std::string id = id_in_field(*body, "msg_id");
  // Requests that have only a type and an id are all alike, so none is a copy of another.
  if (id.empty() || body->size() <= 2) return;
  ++copies_;
  const Link link{packet.source.index(), packet.destination.index()};
  const std::size_t hash = hash_without_id(*body);
  const std::size_t receipts = receipts_[{packet.source.index(), hash}];
  const std::string type = excerpt(type_of(packet.payload));
  const bool has_room = requests_ < followed_requests_max;
  if (!has_room && !by_type_.contains(type)) return;

  Series& series = by_type_[type];
  if (series.first_id.empty()) series.first_id = id;
  series.is_numbered = series.is_numbered || id != series.first_id;
  auto& latest = series.latest_bodies[link];
  const bool is_recent = std::ranges::contains(latest, hash);
  if (latest.front() != hash) latest = {hash, latest.front()};

  if (const auto found = series.requests.find({link, hash}); found != series.requests.end()) {
    Request& request = found->second;
    if (!request.first_repeat) {
      request.first_repeat = packet.sent_at - request.sent;
      request.is_forwarded = receipts >= (request.is_own ? 1U : 2U);
      request.keeps_id = id == request.id;
    }
    note_copy(request, packet.sent_at, is_recent);
  } else if (has_room) {
    ++requests_;
    Request& request = series.requests[{link, hash}];
    request = {.sent = packet.sent_at, .id = id, .is_own = receipts == 0};
    unanswered_.try_emplace({link, id}, &request);
  }
}

void EarlyRetries::note_copy(Request& request, Time now, bool is_recent) const {
  if (!request.round_trip || now <= request.sent + *request.round_trip + reply_handling_time)
    return;
  if (!has_unique_values() && engine_.phase() != Phase::quiet) return;
  ++request.late_copies;
  request.is_interleaved = request.is_interleaved || !is_recent;
}

void EarlyRetries::on_received(const Packet& packet, Time now) {
  const boost::json::object* const body = body_of(packet);
  if (body == nullptr) return;
  const Link back{packet.destination.index(), packet.source.index()};
  if (const std::string id = id_in_field(*body, "in_reply_to"); !id.empty()) {
    const auto answered = unanswered_.extract({back, id});
    if (answered) answered.mapped()->round_trip = now - answered.mapped()->sent;
  } else if (body->contains("msg_id")) {
    ++receipts_[{packet.destination.index(), hash_without_id(*body)}];
  }
}

// A later reply with this id would belong to a retransmission that was needed.
void EarlyRetries::on_lost(const Packet& packet, Time /*now*/) {
  const boost::json::object* const body = body_of(packet);
  if (body == nullptr) return;
  const std::uint32_t from = packet.source.index();
  const std::uint32_t to = packet.destination.index();
  if (const std::string id = id_in_field(*body, "in_reply_to"); !id.empty()) {
    unanswered_.erase({{to, from}, id});
  } else {
    unanswered_.erase({{from, to}, id_in_field(*body, "msg_id")});
  }
}

std::optional<EarlyRetries::Diagnosis> EarlyRetries::diagnose(const std::string& type,
                                                              const Series& series) const {
  std::size_t answered = 0;
  std::vector<const Request*> early;
  for (const Request& request : std::views::values(series.requests)) {
    if (!request.round_trip || request.is_forwarded) continue;
    ++answered;
    if (request.first_repeat && request.first_repeat <= request.round_trip)
      early.push_back(&request);
  }
  if (early.size() < early_retries_min || 2 * early.size() <= answered) return std::nullopt;

  const auto count = [&](const auto& has) {
    return static_cast<std::size_t>(std::ranges::count_if(early, has));
  };
  const std::size_t late = count([](const Request* each) { return each->late_copies > 0; });
  const bool is_retry = (series.is_numbered && 2 * count(&Request::keeps_id) > early.size()) ||
                        2 * count(&Request::is_interleaved) > late;
  if (!is_retry && !has_unique_values()) return std::nullopt;
  const bool may_be_gossip = !is_retry && (late > 0 || copies_ >= examined_copies_max);
  const std::size_t endless =
      count([](const Request* each) { return each->late_copies >= endless_late_copies_min; });

  const auto median = [&](std::optional<Duration> Request::* time) {
    const auto middle = early.begin() + (std::ssize(early) / 2);
    std::ranges::nth_element(early, middle, {}, time);
    return milliseconds_of(((*middle)->*time).value_or(Duration()));
  };
  const double repeat = median(&Request::first_repeat);
  const double round_trip = median(&Request::round_trip);
  const std::string text = fmt::format(
      "The nodes repeat requests of the type `{}` before the reply can arrive: after {:.0f} ms, "
      "although a round trip takes {:.0f} ms.{} {} the timeout above the round trip.",
      type, repeat, round_trip, late > 0 ? " The copies go on after the reply." : "",
      may_be_gossip ? "Unless that is periodic gossip, raise" : "Raise");
  return Diagnosis{.note = {.kind = "early-retries", .text = {text}},
                   .may_be_gossip = may_be_gossip,
                   .is_endless = is_retry && endless >= early_retries_min};
}

std::optional<EarlyRetries::Diagnosis> EarlyRetries::diagnosis() const {
  std::optional<Diagnosis> surest;
  for (const auto& [type, series] : by_type_) {
    if (surest && !surest->may_be_gossip) break;
    if (auto found = diagnose(type, series)) surest = std::move(found);
  }
  return surest;
}

}  // namespace bruit::workbench
