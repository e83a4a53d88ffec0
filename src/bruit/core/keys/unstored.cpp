#include "bruit/core/keys/unstored.h"

#include <utility>

#include "bruit/core/check.h"

namespace bruit::core::keys {

void Unstored::add(const PackedRef& row) {
  waiting_.added.emplace_hint(waiting_.added.end(), row->serial(), row);
  waiting_.added_bytes += message_bytes(*row);
}

void Unstored::drop(std::uint64_t serial) {
  const auto added = waiting_.added.find(serial);
  if (added == waiting_.added.end()) return waiting_.dropped.push_back(serial);
  waiting_.added_bytes -= message_bytes(*added->second);
  waiting_.added.erase(added);
}

bool Unstored::empty() const {
  return waiting_.added.empty() && waiting_.dropped.empty() && waiting_.origins.empty();
}

const std::set<std::uint64_t>& Unstored::begin(Transaction& transaction) {
  writing_ = std::exchange(waiting_, {});
  for (const auto& [serial, row] : writing_.added) make_rows_in(transaction.packed).push_back(row);
  transaction.dropped = writing_.dropped;
  return writing_.origins;
}

// A failed transaction leaves nothing behind once a later one succeeds.
void Unstored::retry() {
  Changes later = std::exchange(waiting_, std::exchange(writing_, {}));
  for (const auto& [serial, row] : later.added) add(row);
  waiting_.origins.merge(later.origins);
  for (const std::uint64_t serial : later.dropped) drop(serial);
}

void Unstored::check_invariants() const {
  std::size_t bytes = 0;
  for (const auto& [serial, row] : waiting_.added) bytes += message_bytes(*row);
  BRUIT_CHECK(bytes == waiting_.added_bytes);
}

}  // namespace bruit::core::keys
