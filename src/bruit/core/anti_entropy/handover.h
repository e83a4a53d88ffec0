// Handover: decides whether a leaving node has an heir. It implements R8 of replica.h.
#pragma once

#include <cstdint>
#include <optional>

#include "bruit/core/anti_entropy/store.h"

namespace bruit::core::anti_entropy {

class Handover {
 public:
  // Fixes what an heir must hold: all that `store` counts now. What the node learns later stays the
  // duty of its publishers, because a leaving node confirms nothing.
  Handover(const Store& store, Time now);

  // A notice that the node has created since then exists nowhere else, so it needs a new goal.
  bool is_outdated(const Store& store) const { return notices_ != store.notices_created(); }
  void on_reply(const Store& store, const Exchange& reply, Time now);
  bool is_done() const { return is_done_; }

 private:
  Versions goal_;
  Time since_;
  std::uint64_t notices_;
  bool is_done_;
};

}  // namespace bruit::core::anti_entropy
