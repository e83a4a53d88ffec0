// Readiness: decides when a new member has the whole state (M7), and when a member that has just
// started is up to date (M11).
#pragma once

#include <map>
#include <set>
#include <span>
#include <vector>

#include "bruit/core/wire/key_messages.h"

namespace bruit::core::keys {

class Readiness {
 public:
  // What the roster knows of the member's seeds.
  struct Seeds {
    std::vector<NodeId> members{};  // the other members to which they lead
    bool has_silent = true;         // an address leads to no member
    bool lead_only_to_self = false;
  };

  Readiness(bool is_complete, bool accepts_incomplete, Time start);

  bool is_complete() const { return is_complete_; }
  bool is_readable() const { return is_complete_ || accepts_incomplete_; }
  bool is_settled() const { return is_settled_; }
  bool is_ready() const { return is_settled_ && is_readable(); }
  void describe(Sender& self) const;

  void set_seeds(Seeds seeds) { seeds_ = std::move(seeds); }
  // Whether members may exist that conclude() is not given, such as missing ones.
  void set_has_unlisted(bool has_unlisted) { has_unlisted_ = has_unlisted; }
  // A member is silent only from the first probe on.
  void on_probed(NodeId peer, Time now);
  void on_heard(NodeId peer, Time now);
  // This member has all keys that the peer had when it described itself.
  void on_covered(NodeId peer, const Sender& sender);
  // It also has the values that the peer had afterwards.
  void on_caught_up(NodeId peer, bool was_ready);

  // Settles and ends a cold start, if that is due. Returns when it may be due without a message.
  Time conclude(NodeId self, std::span<const NodeId> others, Time now);
  // The members that it has yet to cover to be settled and complete.
  std::set<NodeId> awaited(NodeId self, std::span<const NodeId> others) const;

 private:
  Time founds_at() const;
  Time settles_at(std::span<const NodeId> others) const;
  std::set<NodeId> uncovered_seeds(NodeId self) const;

  bool is_complete_, accepts_incomplete_;
  bool is_settled_ = false;
  bool has_unlisted_ = false;
  Time start_;
  Seeds seeds_;
  std::map<NodeId, std::vector<NodeId>> seeds_of_;  // the incomplete members that it has covered
  // These two grow only until it is settled.
  std::set<NodeId> covered_;
  std::map<NodeId, Time> silent_since_;
};

}  // namespace bruit::core::keys
