// The part of node.h that leaves the cluster: rules V5 and V8.
#include <algorithm>

#include "bruit/core/roster/node.h"

namespace bruit::core::roster {
namespace {

using anti_entropy::Standing;

// A leaving node polls at an eighth of the time that it has waited, within these limits.
constexpr Duration leave_poll_min = std::chrono::milliseconds(50);
constexpr Duration leave_poll_max = std::chrono::seconds(10);
// For a lookup, a handshake and an exchange of rosters.
constexpr Duration last_dial_wait = std::chrono::seconds(1);

}  // namespace

bool Node::may_have_unlisted() const {
  const bool knows_its_cluster = has_joined() || roster_.size() > 1;
  return !knows_its_cluster || roster_.count_missing() > 0;
}

std::vector<NodeId> Node::heirs() const {
  std::vector<NodeId> others = roster_.by_rank();
  std::erase(others, own_.member);
  std::vector<NodeId> staying = others;
  std::erase_if(staying, [&](NodeId other) { return roster_.find(other)->state != State::alive; });
  if (staying.empty()) return others;
  // What is on this node's disk would otherwise be lost in the next crash of its heir.
  std::vector<NodeId> durable = staying;
  std::erase_if(durable, [&](NodeId other) { return roster_.find(other)->is_in_memory; });
  return own_.is_in_memory || durable.empty() ? staying : durable;
}

// It is safe for any leaving node to act as an heir, because its own handover then starts anew.
Standing Node::standing() const {
  if (is_sole()) return Standing::sole;
  if (!is_leaving()) return Standing::staying;
  const std::vector<NodeId> others = heirs();
  const bool are_all_leaving = !others.empty() && roster_.find(others[0])->state != State::alive;
  return are_all_leaving && members_[0] == own_.member ? Standing::staying : Standing::leaving;
}

void Node::update_standing(Time now, Outbox& outbox) {
  if (is_leaving()) rounds_.set_heirs(heirs());
  if (own_.is_gone() || std::exchange(standing_, standing()) == standing()) return;
  rounds_.set_standing(standing_);
  call_rounds(outbox, [&] { rounds_.tick(now, outbox); });
  if (is_leaving()) poll_at_ = now;
}

void Node::leave(Time now, Outbox& outbox) {
  if (is_leaving()) return;
  own_.state = State::leaving;
  leaving_since_ = sole_leave_at_ = now;
  if (is_sole() && !has_handed_keys_over_) {
    dial(now);
    if (!dials_.empty()) sole_leave_at_ += last_dial_wait;
  }
  renew(now, outbox);
  apply_roster(now, outbox);
  end_handover(now, outbox);
  poll_heir(now, outbox);
}

void Node::force_leave(Time now, Outbox& outbox) {
  if (!own_.is_gone()) mark_left(now, outbox);
  has_left_ = true;
}

// A node that has left polls for the confirmation of its record.
void Node::poll_heir(Time now, Outbox& outbox) {
  poll_at_ = now + std::clamp((now - leaving_since_) / 8, leave_poll_min, leave_poll_max);
  const std::vector<NodeId> candidates = heirs();
  if (candidates.empty()) return;
  const NodeId heir = candidates[polls_++ % candidates.size()];
  if (own_.is_gone()) {
    requested_.erase(heir);
    request(heir, now, outbox);
  } else {
    synchronize(heir, now, outbox);
  }
}

void Node::set_keys(bool has_staged, bool has_handed_over, Time now, Outbox& outbox) {
  has_staged_keys_ = has_staged;
  has_handed_keys_over_ = has_handed_over;
  end_handover(now, outbox);
}

void Node::end_handover(Time now, Outbox& outbox) {
  if (own_.state != State::leaving || rounds_.replica().publisher().pending() > 0) return;
  const bool has_heirs = rounds_.replica().has_handed_over() && has_handed_keys_over_;
  const bool may_leave = standing_ == Standing::sole ? now >= sole_leave_at_ : has_heirs;
  if (has_staged_keys_ || !may_leave) return;
  mark_left(now, outbox);
  poll_at_ = now;
}

void Node::mark_left(Time now, Outbox& outbox) {
  own_.state = State::left;
  leaving_since_ = now;
  renew(now, outbox);
  apply_roster(now, outbox);
}

}  // namespace bruit::core::roster
