#include "bruit/journal/transaction.h"

namespace bruit::journal {

Transaction transaction_of(std::span<const core::Entry> entries) {
  Transaction transaction;
  transaction.records.reserve(entries.size());
  for (const core::Entry& entry : entries) {
    transaction.records.push_back({entry.origin, entry.sequence, std::string(entry.value.bytes())});
  }
  return transaction;
}

Transaction transaction_of(const core::JournalQueue::Batch& batch) {
  Transaction transaction = transaction_of(batch.entries);
  transaction.ages = batch.ages;
  transaction.gaps = batch.gaps;
  transaction.checkpoint = batch.checkpoint;
  return transaction;
}

Transaction borrowing_transaction_of(const core::JournalQueue::Batch& batch) {
  Transaction transaction{.ages = batch.ages, .gaps = batch.gaps, .checkpoint = batch.checkpoint};
  transaction.borrowed.reserve(batch.entries.size());
  for (const core::Entry& entry : batch.entries) {
    transaction.borrowed.push_back({entry.origin, entry.sequence, entry.value.bytes()});
  }
  return transaction;
}

}  // namespace bruit::journal
