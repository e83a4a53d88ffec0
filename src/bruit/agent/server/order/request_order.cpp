#include "bruit/agent/server/order/request_order.h"

#include <algorithm>
#include <chrono>

#include "bruit/agent/server/session.h"
#include "bruit/core/check.h"

namespace bruit::agent {
namespace {

// A client can have timed out after this long.
constexpr TurnClock::duration long_hold_min = std::chrono::milliseconds(200);
// The requests of further reads count as arrived with the last of these.
constexpr std::size_t timed_inputs_max = 64;
// The history remembers more keys than the agent can hold, and never fewer than the second number.
constexpr std::size_t key_bytes_per_remembered_key = 192;
constexpr std::size_t remembered_keys_min = std::size_t{1} << 18;

}  // namespace

RequestOrder::Wait::Wait(const RequestOrder& order, const Wait* earlier)
    : history_(order.history_),
      first_arrival_(earlier != nullptr ? earlier->first_arrival_ : history_->take_arrival()),
      arrival_(earlier != nullptr ? earlier->arrival_ : first_arrival_) {
  history_->retain(first_arrival_);
}

void RequestOrder::Wait::measure_hold(TurnClock::time_point now) {
  was_held_long_ = was_held_long_ || (held_since_ && now - *held_since_ >= long_hold_min);
}

void RequestOrder::Wait::note_input(std::uint64_t offset) {
  if (has_backlog_ || inputs_.size() == timed_inputs_max) return;
  BRUIT_CHECK(inputs_.empty() || inputs_.back().offset <= offset);
  inputs_.push_back({offset, history_->take_arrival()});
}

void RequestOrder::Wait::begin_request(std::uint64_t offset) {
  for (; !inputs_.empty() && inputs_.front().offset <= offset; inputs_.pop_front()) {
    BRUIT_CHECK(inputs_.front().arrival > arrival_);
    arrival_ = inputs_.front().arrival;
  }
}

bool RequestOrder::Wait::is_overwritten(KeyHash key) const {
  const mesh::Space database = database_of(key);
  if (!has_gone_ || history_->latest_change(database) <= arrival_) return false;
  // The lookup can make the history lose track, so it comes first.
  return key == every_key(database) || history_->latest_write(key) > arrival_ || has_lost_track();
}

bool RequestOrder::Wait::is_overtaken(const Footprint& footprint) const {
  return has_gone_ && std::ranges::any_of(footprint.keys, [this](KeyHash key) {
           return history_->latest_flush(database_of(key)) > arrival_ || is_overwritten(key);
         });
}

RequestOrder::RequestOrder(std::size_t key_room)
    : history_(std::make_shared<WriteHistory>(
          std::max(remembered_keys_min, key_room / key_bytes_per_remembered_key))) {}

std::shared_ptr<const RequestOrder::Wait> RequestOrder::mark_queue() {
  std::shared_ptr<const Wait> mark = queue_mark();
  if (!mark) queue_mark_ = mark = std::make_shared<Wait>(*this);
  return mark;
}

void RequestOrder::note_writes(const Session& session, std::span<const KeyHash> keys) {
  if (!has_waits()) return;
  for (const KeyHash key : keys) history_->add(key, session.arrival());
}

}  // namespace bruit::agent
