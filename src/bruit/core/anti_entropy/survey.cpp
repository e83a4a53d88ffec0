#include "bruit/core/anti_entropy/survey.h"

#include "bruit/core/coverage_mark.h"

namespace bruit::core::anti_entropy {
namespace {

constexpr std::size_t surveyed_members_max = 50;
constexpr std::size_t surveyed_origins_max = 128;

}  // namespace

void Survey::on_message(NodeId from, const Exchange& message, Time now) {
  const bool was_awaited = message.reply_to && awaited_.erase(from) > 0;
  if (was_awaited && awaited_.empty() && !to_retry_.empty()) retry_at_ = now;
  if (was_awaited || (message.reply_to && holdings_.contains(from))) {
    holdings_[from] = {message.versions, now + timing::holder_patience};
  }
}

bool Survey::holds_back(NodeId from, const Skip& skip, Time now) {
  const std::uint64_t count = store_.count_of(skip.origin);
  if (count < skip.first || count >= skip.end || skip.checksum == notice_checksum) return false;
  const bool is_held = is_held_elsewhere(skip.origin, from, now);
  if (!is_held && now >= ends_at_ + timing::survey_pause) start(from, now);
  if (!is_held && !is_running(now)) return false;
  if (is_held) BRUIT_MARK("rounds.R2.prefers-a-holder");
  if (!to_ask_.empty() && origins_.size() < surveyed_origins_max) origins_.insert(skip.origin);
  to_retry_.insert(from);
  retry_at_ = std::min(retry_at_, is_running(now) ? ends_at_ : now + timing::survey_time);
  return true;
}

void Survey::start(NodeId sender, Time now) {
  ends_at_ = now + timing::survey_time;
  origins_.clear();
  holdings_.clear();
  to_ask_.clear();
  for (std::uint32_t rank = 0; rank < members_.count(); ++rank) {
    const NodeId member = members_.at(rank);
    if (member != sender && member != members_.self()) to_ask_.push_back(member);
    if (to_ask_.size() == surveyed_members_max) break;
  }
  awaited_ = {to_ask_.begin(), to_ask_.end()};
}

bool Survey::is_held_elsewhere(const Origin& origin, NodeId sender, Time now) const {
  const std::uint64_t next = store_.count_of(origin);
  return std::ranges::any_of(holdings_, [&](const auto& known) {
    const auto& [peer, holdings] = known;
    const Version* theirs = find_version(*holdings.versions, origin);
    return peer != sender && now < holdings.until && theirs != nullptr && next < theirs->count &&
           next >= theirs->count - theirs->held;
  });
}

std::set<NodeId> Survey::take_peers_to_retry(Time now) {
  if (now < retry_at_) return {};
  retry_at_ = timing::never;
  return std::exchange(to_retry_, {});
}

}  // namespace bruit::core::anti_entropy
