// Completeness: decides when a new member has the whole state (M7).
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "bruit/core/wire/key_messages.h"

namespace bruit::core::keys {

class Completeness {
 public:
  explicit Completeness(bool is_complete) : is_complete_(is_complete) {}

  bool is_complete() const { return is_complete_; }
  // The other members that its seeds lead to, or nothing while a seed has not answered.
  void set_seeds(std::optional<std::vector<NodeId>> seeds) { seeds_ = std::move(seeds); }
  void describe(Sender& self) const;
  // This member has all that the peer had when it described itself.
  void on_covered(NodeId peer, const Sender& sender);
  // Ends a cold start if it has covered its seeds, their seeds, and so on.
  void conclude(NodeId self);
  // The members that it has yet to cover for that.
  std::vector<NodeId> awaited(NodeId self) const;

 private:
  bool is_complete_;
  std::optional<std::vector<NodeId>> seeds_;
  std::map<NodeId, std::vector<NodeId>> seeds_of_;  // the incomplete members that it has covered
};

}  // namespace bruit::core::keys
