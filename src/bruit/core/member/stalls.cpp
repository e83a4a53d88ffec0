#include "bruit/core/member/stalls.h"

#include <variant>

namespace bruit::core {
namespace {

// A peer that is silent for this long is unreachable, which is not a stall.
constexpr Duration lag_silence_max = std::chrono::seconds(30);

// Returns the sum of the peer's counts, without its own values, if it lacks any value.
std::optional<std::uint64_t> mark_of_lag(NodeId peer, const anti_entropy::Exchange& exchange,
                                         const anti_entropy::Store& log) {
  bool lags = !exchange.is_partial && exchange.versions->size() < log.rows().size();
  std::uint64_t sum = 0;
  for (const anti_entropy::Version& theirs : *exchange.versions) {
    lags = lags || theirs.count < log.count_of(theirs.origin);
    if (theirs.origin.node != peer) sum += theirs.count;
  }
  return lags ? std::optional(sum) : std::nullopt;
}

}  // namespace

std::optional<Stall> Stalls::observe(NodeId from, const Message& message,
                                     const anti_entropy::Store& log, Time now) {
  const Stall of_values{from, Stall::Kind::values};
  const Stall of_keys{from, Stall::Kind::keys};
  if (const auto* exchange = std::get_if<rounds::Exchange>(&message)) {
    if (!exchange->body.versions) return std::nullopt;
    if (const auto mark = mark_of_lag(from, exchange->body, log)) {
      return note_lag(of_values, mark, now);
    }
    lags_.erase(of_values);
  } else if (const auto* receipt = std::get_if<keys::Receipt>(&message)) {
    if (receipt->covered == 0) return note_lag(of_keys, std::nullopt, now);
    lags_.erase(of_keys);
  } else if (const auto* fetch = std::get_if<keys::Fetch>(&message)) {
    if (!fetch->is_empty()) return note_lag(of_keys, fetch->first + fetch->parts.size(), now);
  }
  return std::nullopt;
}

std::optional<Stall> Stalls::note_lag(const Stall& stall, std::optional<std::uint64_t> mark,
                                      Time now) {
  const auto is_stale = [now](const auto& each) {
    return now > each.second.seen_at + lag_silence_max;
  };
  const auto known = lags_.find(stall);
  if (known == lags_.end() || is_stale(*known) || (mark && *mark != known->second.mark)) {
    if (known == lags_.end()) std::erase_if(lags_, is_stale);
    lags_[stall] = {.mark = mark.value_or(0), .since = now, .seen_at = now};
    return std::nullopt;
  }
  Lag& lag = known->second;
  lag.seen_at = now;
  if (now < lag.since + limit || std::exchange(lag.is_reported, true)) return std::nullopt;
  return stall;
}

}  // namespace bruit::core
