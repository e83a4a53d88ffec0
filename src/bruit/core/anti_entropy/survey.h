// Survey: looks for another member that still holds entries before the node skips them.
//
// It only delays skips, by a bounded time after the last sign of such a member, so it cannot hide a
// loss. Members differ in what they hold because their retentions differ, and because a publisher
// keeps its own entries.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/ranking.h"

namespace bruit::core::anti_entropy {

class Survey {
 public:
  // Both arguments outlive it.
  Survey(const Store& store, const Ranking& members) : store_(store), members_(members) {}

  // Notes what the sender holds. It comes before holds_back() for the skips of the message.
  void on_message(NodeId from, const Exchange& message, Time now);
  // Whether the node should ignore the skip for now. The first such skip starts a survey.
  bool holds_back(NodeId from, const Skip& skip, Time now);

  // The members to ask for their rows of origins() now.
  std::vector<NodeId> take_peers_to_ask() { return std::exchange(to_ask_, {}); }
  const std::set<Origin>& origins() const { return origins_; }
  // A catch-up pauses meanwhile, since it would only bring more skips.
  bool is_running(Time now) const { return !awaited_.empty() && now < ends_at_; }
  // The senders of ignored skips, when it is time to ask them again.
  std::set<NodeId> take_peers_to_retry(Time now);
  Time next_tick() const { return awaited_.empty() ? retry_at_ : std::max(retry_at_, ends_at_); }

 private:
  struct Holdings {
    Shared<Versions> versions;
    Time until;
  };

  void start(NodeId sender, Time now);
  bool is_held_elsewhere(const Origin& origin, NodeId sender, Time now) const;

  const Store& store_;
  const Ranking& members_;
  Time ends_at_ = Time::min();  // of the latest survey
  std::set<Origin> origins_;
  std::vector<NodeId> to_ask_;
  std::set<NodeId> awaited_;
  std::map<NodeId, Holdings> holdings_;  // of the peers that the latest survey has asked
  std::set<NodeId> to_retry_;
  Time retry_at_ = timing::never;  // set exactly if `to_retry_` is not empty
};

}  // namespace bruit::core::anti_entropy
