#include "bruit/agent/server/subscribers/resumption.h"

#include <algorithm>

#include "bruit/agent/protocol/limits.h"

namespace bruit::agent {
namespace {

// More than the channels, sharded channels and patterns that one client can have had.
constexpr std::size_t resumed_names_max = 2 * (subscriptions_max + patterns_max);

}  // namespace

bool Resumption::admit(Kind kind, std::string_view name) {
  if (admitted_.size() == resumed_names_max) end();
  if (time_left_ == TurnClock::duration::zero()) return false;
  const bool is_first = admitted_.emplace(kind, name).second;
  // A client that keeps replacing its subscriptions must not resume for the whole window.
  if (vacancies_ > 0) {
    --vacancies_;
  } else if (is_first) {
    time_left_ = std::min(time_left_ + time_per_subscription, time_max);
  }
  // A stream has no subscription that could end, and StreamReader prevents its repeats.
  return is_first || kind == Kind::stream;
}

void Resumption::begin_turn(TurnClock::time_point now) {
  if (!idle_since_) return;
  time_left_ -= now - *idle_since_;
  idle_since_.reset();
  if (time_left_ <= TurnClock::duration::zero()) end();
}

void Resumption::end() {
  time_left_ = {};
  admitted_.clear();
}

}  // namespace bruit::agent
