#include "bruit/workbench/network/shared_queue.h"

#include <chrono>
#include <utility>

namespace bruit::workbench {

void SharedQueue::add(Packet&& packet, Time now) {
  waiting_.push_back(std::move(packet));
  if (waiting_.size() == 1) start_passage(now);
}

std::optional<Packet> SharedQueue::take(Time now) {
  const bool must_wait =
      conditions_.capacity > 0 && (now < leaves_at_ || conditions_.is_wholly_stalled());
  if (waiting_.empty() || must_wait) return std::nullopt;
  Packet packet = std::move(waiting_.front());
  waiting_.pop_front();
  // In real time `now` is late, and counting from it would lower the capacity.
  start_passage(leaves_at_);
  return packet;
}

void SharedQueue::reschedule(Time now) { start_passage(now); }

void SharedQueue::start_passage(Time since) {
  if (waiting_.empty() || conditions_.capacity == 0) return;
  leaves_at_ = since + Duration(std::chrono::seconds(1)) / conditions_.capacity;
  events_.push(leaves_at_, EventKind::queue_free);
}

}  // namespace bruit::workbench
