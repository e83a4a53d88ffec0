#include "bruit/core/keys/syncs.h"

#include <algorithm>

namespace bruit::core::keys {

// A wish that is dropped here or below returns with the peer's next probe.
void Syncs::want(NodeId peer, std::uint64_t digest) {
  if (running_ && running_->peer() == peer) return;
  forget(peer);
  wanted_.push_back({peer, digest});
}

void Syncs::forget(NodeId peer) {
  std::erase_if(wanted_, [peer](const Wanted& each) { return each.peer == peer; });
  if (running_ && running_->peer() == peer) running_.reset();
}

bool Syncs::receive(NodeId from, const Page& page, Time now, std::vector<Send>& sends) {
  if (!running_ || !running_->awaits(from, page)) return false;
  if (!running_->take(page, now)) {
    running_.reset();
    return false;
  }
  if (!page.is_last) {
    attempts_ = 0;
    send_step(now, sends);
    return false;
  }
  running_->commit();
  running_.reset();
  attempts_min_ = timing::step_attempts_min;
  return true;
}

void Syncs::on_progress(NodeId peer, Time now) {
  if (running_ && running_->peer() == peer) repeat_at_ = now + timeout();
}

void Syncs::send_step(Time now, std::vector<Send>& sends) {
  sends.push_back({running_->peer(), running_->request()});
  ++attempts_;
  repeat_at_ = now + timeout();
}

Time Syncs::tick(Time now, std::vector<Send>& sends) {
  if (running_ && now >= repeat_at_) {
    if (attempts_ < (wanted_.empty() ? timing::step_attempts_max : attempts_min_)) {
      send_step(now, sends);
    } else {
      running_.reset();
      attempts_min_ = std::min(attempts_min_ + 1, timing::step_attempts_max);
    }
  }
  for (; !running_ && !wanted_.empty(); wanted_.pop_back()) {
    if (wanted_.back().digest == state_.digest()) continue;
    running_.emplace(state_, options_, wanted_.back().peer, next_number_++);
    attempts_ = 0;
    send_step(now, sends);
  }
  return running_ ? repeat_at_ : Time::max();
}

}  // namespace bruit::core::keys
