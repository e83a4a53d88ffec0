// Deliveries: moves what the kernel has accepted or skipped into an Outbox, in its order.
#pragma once

#include <vector>

#include "bruit/core/anti_entropy/replica.h"
#include "bruit/core/strategy.h"
#include "bruit/core/strategy_options.h"
#include "bruit/core/value_set.h"

namespace bruit::core {

class Deliveries {
 public:
  explicit Deliveries(const StrategyOptions& options);

  // Restores `replica` from the journal of `options`, whose values are not delivered again.
  void restore(const StrategyOptions& options, anti_entropy::Replica& replica, Time now);
  // Whether equal values are one, and the log holds this one.
  bool is_known(const Value& value) const { return equal_are_one_ && known_.contains(value); }
  // Clears all of `effects` but its sends.
  void carry_out(anti_entropy::Effects& effects, Time now, Outbox& outbox);

 private:
  void deliver(anti_entropy::Item& item, Time now, Outbox& outbox);

  bool equal_are_one_;
  bool has_journal_;
  bool writes_checkpoints_;
  ValueSet known_;  // the retained values, if equal values are one
};

}  // namespace bruit::core
