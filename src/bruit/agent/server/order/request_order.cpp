#include "bruit/agent/server/order/request_order.h"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <utility>

namespace bruit::agent {
namespace {

// A client can have timed out after this long. A shorter time would also refuse the writes of
// clients that close at once, whenever an fsync is slow.
constexpr TurnClock::duration long_hold_min = std::chrono::milliseconds(200);
// The history then takes 4 MiB.
constexpr std::size_t remembered_writes_max = std::size_t{1} << 18;

}  // namespace

RequestOrder::Wait::Wait(std::shared_ptr<History> history)
    : history_(std::move(history)),
      arrival_(history_->next_arrival++),
      next_write_(history_->first + history_->writes.size()) {
  assert(history_->latest_arrival <= arrival_);
}

void RequestOrder::Wait::measure_hold(TurnClock::time_point now) {
  was_held_long_ = was_held_long_ || (held_since_ && now - *held_since_ >= long_hold_min);
}

void RequestOrder::Wait::read_history() {
  const History& history = *history_;
  has_lost_track_ =
      has_lost_track_ || next_write_ < history.first || overwritten_.size() > remembered_writes_max;
  if (has_lost_track_) return overwritten_.clear();
  for (; next_write_ - history.first < history.writes.size(); ++next_write_) {
    const auto& [key, arrival] = history.writes[next_write_ - history.first];
    if (arrival > arrival_) overwritten_.insert(key);
  }
}

bool RequestOrder::Wait::is_overwritten(KeyHash key) {
  if (!has_gone_) return false;
  read_history();
  return has_lost_track_ || (key == every_key ? !overwritten_.empty() : overwritten_.contains(key));
}

bool RequestOrder::Wait::is_overtaken(const Footprint& footprint) {
  if (!has_gone_ || !footprint.writes) return false;
  if (was_held_long_ && history_->latest_arrival > arrival_) return true;
  return std::ranges::any_of(footprint.keys, [this](KeyHash key) {
    return is_overwritten(key) || overwritten_.contains(every_key);
  });
}

RequestOrder::Wait RequestOrder::begin_wait() {
  std::shared_ptr<History> history = history_.lock();
  if (!history) history_ = history = std::make_shared<History>();
  return Wait(std::move(history));
}

void RequestOrder::note_run(const Footprint& footprint, const Wait* wait) {
  if (!footprint.uses_data) return;
  const std::shared_ptr<History> history = history_.lock();
  if (!history) return;
  const std::uint64_t arrival =
      wait != nullptr && wait->has_gone() ? wait->arrival_ : history->next_arrival;
  history->latest_arrival = std::max(history->latest_arrival, arrival);
  for (const KeyHash key : footprint.keys) history->writes.push_back({key, arrival});
  for (; history->writes.size() > remembered_writes_max; ++history->first) {
    history->writes.pop_front();
  }
}

}  // namespace bruit::agent
