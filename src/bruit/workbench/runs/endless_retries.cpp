#include "bruit/workbench/runs/endless_retries.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/workbench/runs/request_identity.h"
#include "bruit/workbench/trace/fate_log.h"

namespace bruit::workbench {
namespace {

// These bound the memory and the time that a test with many messages spends here.
constexpr std::size_t early_requests_max = 2000;
constexpr std::size_t quiet_messages_max = 200'000;

}  // namespace

void EndlessRetries::on_received(const Packet& packet, Time now) {
  const auto* const body = std::get_if<JsonBody>(&packet.payload);
  const bool is_quiet = engine_.phase() == Phase::quiet;
  if (body == nullptr || body->fields == nullptr || !packet.source.is_node() ||
      !packet.destination.is_node() ||
      (is_quiet ? ++quiet_messages_ > quiet_messages_max : early_requests_ > early_requests_max)) {
    return;
  }
  const Link link{packet.source.index(), packet.destination.index()};
  if (const std::string request = id_in_field(*body->fields, "in_reply_to"); !request.empty()) {
    return on_reply({{packet.destination.index(), packet.source.index()}, request});
  }
  const std::string type = excerpt(type_of(packet.payload));
  const std::string id = id_in_field(*body->fields, "msg_id");
  Arrivals* arrivals = nullptr;
  if (is_quiet) {
    auto& bodies = quiet_[{type, link}];
    const Arrivals first{.first = now, .id = id};
    arrivals = &bodies.try_emplace(hash_without_id(*body->fields), first).first->second;
    arrivals->last = now;
    arrivals->keeps_id = arrivals->keeps_id && arrivals->id == id;
  } else {
    ++early_requests_;
  }
  if (id.empty()) return;
  if (first_ids_.try_emplace(type, id).first->second != id) numbered_types_.insert(type);
  unanswered_[{link, id}] = {type, arrivals};
}

void EndlessRetries::on_reply(const RequestId& request) {
  const auto found = unanswered_.extract(request);
  if (!found) return;
  answered_types_.insert(found.mapped().type);
  if (found.mapped().arrivals != nullptr) found.mapped().arrivals->has_reply = true;
}

// A correct node may retransmit a request that has arrived, but only until the reply reaches it.
bool EndlessRetries::persists(const Arrivals& arrivals) const {
  constexpr int latencies = 20;
  return arrivals.last - arrivals.first >=
         std::chrono::seconds(2) + latencies * engine_.options().environment.latency;
}

std::optional<Verdict::Finding> EndlessRetries::finding() const {
  struct Total {
    std::size_t requests = 0;
    std::size_t answered = 0;
    Duration longest{};
  };
  std::map<std::string, Total> totals;
  for (const auto& [series, bodies] : quiet_) {
    const std::string& type = std::get<std::string>(series);
    const bool has_many_bodies = std::ranges::count_if(bodies, [&](const auto& body) {
                                   return persists(body.second);
                                 }) > std::ssize(engine_.options().load.nodes);
    for (const auto& [hash, arrivals] : bodies) {
      const bool has_id = !arrivals.id.empty();
      const bool keeps_id = has_id && arrivals.keeps_id && numbered_types_.contains(type);
      const bool lacks_reply = has_id && !arrivals.has_reply && answered_types_.contains(type);
      if (!persists(arrivals) || !(keeps_id || lacks_reply || has_many_bodies)) continue;
      Total& total = totals[type];
      ++total.requests;
      total.answered += arrivals.has_reply ? 1 : 0;
      total.longest = std::max(total.longest, arrivals.last - arrivals.first);
    }
  }
  if (totals.empty()) return std::nullopt;
  const auto& [type, total] = *std::ranges::max_element(
      totals, {}, [](const auto& entry) { return entry.second.requests; });
  return Verdict::Finding{
      .kind = "endless-retries",
      .text = {fmt::format(
          "The nodes never stopped retransmitting {} of the type `{}`. After the last operation "
          "and the last fault, copies kept arriving for {:.0f} s. {}",
          count_of(total.requests, "request"), type, seconds_of(total.longest),
          2 * total.answered > total.requests
              ? "They got replies, so check that the sender matches a reply to its request."
              : "Check that the receiver acknowledges a duplicate too, with in_reply_to.")}};
}

}  // namespace bruit::workbench
