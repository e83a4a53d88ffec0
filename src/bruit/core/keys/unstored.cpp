#include "bruit/core/keys/unstored.h"

#include <utility>

namespace bruit::core::keys {

void Unstored::drop(const Row& row) {
  if (waiting_.added.erase(row.serial) == 0) waiting_.dropped.push_back(row.serial);
}

bool Unstored::empty() const {
  return waiting_.added.empty() && waiting_.dropped.empty() && waiting_.origins.empty();
}

void Unstored::begin(const CountMap& counts, Transaction& transaction) {
  writing_ = std::exchange(waiting_, {});
  transaction.added.reserve(writing_.added.size());
  for (const auto& [serial, row] : writing_.added) transaction.added.push_back(row);
  transaction.dropped = writing_.dropped;
  for (const std::uint64_t origin : writing_.origins) {
    transaction.counts.push_back({origin, counts.at(origin)});
  }
}

// A failed transaction leaves nothing behind once a later one succeeds.
void Unstored::retry() {
  Changes later = std::exchange(waiting_, std::exchange(writing_, {}));
  waiting_.added.merge(later.added);
  waiting_.origins.merge(later.origins);
  for (const std::uint64_t serial : later.dropped) {
    if (waiting_.added.erase(serial) == 0) waiting_.dropped.push_back(serial);
  }
}

}  // namespace bruit::core::keys
