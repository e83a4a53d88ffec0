// Transaction: everything that a journal stores in one atomic write. It holds no core::Value, so it
// may pass to another thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/checkpoint.h"
#include "bruit/core/entry.h"
#include "bruit/core/feed/feed.h"
#include "bruit/core/journal_queue.h"
#include "bruit/core/keys/stored.h"

namespace bruit::journal {

// An entry that may go to another thread.
struct Record {
  core::Origin origin;
  std::uint64_t sequence = 0;
  std::string value;
};

// A Record whose value belongs to the caller.
struct BorrowedRecord {
  core::Origin origin;
  std::uint64_t sequence = 0;
  std::string_view value;
};

// The order of a core::Feed, without its values.
struct FeedOrder {
  // One gap, or the consecutive entries of `origin` from `first` until before `end`.
  struct Span {
    core::Origin origin;
    std::uint64_t first = 0;
    std::uint64_t end = 0;
    bool is_gap = false;
    core::Duration age{};  // of a gap

    std::uint64_t items() const { return is_gap ? 1 : end - first; }
  };

  std::vector<core::Feed::Run> runs;
  std::uint64_t first = 1;           // the feed has dropped the items below this position
  std::uint64_t spans_first = 1;     // the position at which `spans` start
  std::vector<Span> spans;           // in a transaction, only those that are not stored yet
  std::vector<core::Gap> waiting{};  // see core::Feed::waiting()
};

struct Transaction {
  std::vector<Record> records{};
  std::vector<core::Duration> ages{};  // of `records`, by index; a missing age is zero
  std::vector<core::Gap> gaps{};
  // The journal keeps what it has stored of each of these unless a transaction sets it.
  std::optional<core::Checkpoint> checkpoint{};
  std::optional<FeedOrder> feed{};
  std::optional<std::string> roster{};
  // The id of the journal's member from this transaction on, in an open cluster only. The entries
  // of the former id stay.
  std::optional<core::MemberId> member{};
  // Further records, which follow `records` in the journal and in `ages`. Their values must stay
  // valid until the write has ended.
  std::vector<BorrowedRecord> borrowed{};
  // The changes of the keys, or null. They too must stay valid until the write has ended.
  const core::keys::Transaction* keys = nullptr;
};

// These copy the bytes of the values.
Transaction transaction_of(std::span<const core::Entry> entries);
Transaction transaction_of(const core::JournalQueue::Batch& batch);
// Copies no value. The caller must keep every value of the batch until the write has ended.
Transaction borrowing_transaction_of(const core::JournalQueue::Batch& batch);

}  // namespace bruit::journal
