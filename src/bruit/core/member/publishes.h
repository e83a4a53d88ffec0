// Publishes: the values of Member::publish() that are not complete, in their order.
//
// A value first waits, is then submitted to the strategy, and is then decided. It completes when
// all values before it are decided too. The values of a batch stop waiting together.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "bruit/core/entry.h"
#include "bruit/core/feed/cursor.h"

namespace bruit::core {

struct Completion {
  enum class Outcome : std::uint8_t {
    published,
    unknown,  // its write has failed midway or hangs, so the value may still be delivered
    // The remaining ones are refusals: no member will deliver the value.
    stopped,
    leaving,
    unconfirmed,  // too many earlier values are held by no other member
    slow_journal,
    broken_journal,     // it fails or hangs
    keys_full,          // the keys would exceed keys::Options::bytes_max
    expired_keys_full,  // with the hidden ones, they would exceed twice that
  };
  Outcome outcome = Outcome::published;
  Cursor cursor{};  // of a published value
  friend bool operator==(const Completion&, const Completion&) = default;
};

class Publishes {
 public:
  // `batch` is not empty.
  void add(std::span<const Value> batch, Time deadline);

  // The next four are about the oldest waiting batch.
  bool has_waiting() const { return !batches_.empty(); }
  Time deadline() const { return batches_.front().deadline; }
  // Replaces `values`.
  void copy_waiting(std::vector<Value>& values) const;
  // The batch has become the last entries of `own`.
  void submit(std::span<const Entry> own);
  void refuse(Completion::Outcome outcome);

  // Submits an entry that belongs to no call. It is decided like a value.
  void submit_fence(const Entry& entry);
  bool is_oldest_submitted(const Entry& entry) const;
  // Decides the oldest submitted value, whose write has ended.
  void decide(Completion completion);
  // Completes all submitted calls as unknown. Their values stay submitted until decide().
  void abandon();
  void complete(std::vector<Completion>& completions);

  std::size_t submitted() const { return submitted_.size(); }
  // Counted as in Retention::bytes_max.
  std::size_t submitted_bytes() const { return submitted_bytes_; }
  std::size_t bytes() const { return waiting_bytes_ + submitted_bytes_; }

 private:
  struct Waiting {
    std::size_t size;
    Time deadline;
  };
  struct Submitted {
    std::optional<std::uint64_t> call;  // its number; a call below `completed_` was abandoned
    std::size_t bytes;
    Origin origin;
    std::uint64_t sequence;
  };

  std::size_t end_waiting(std::optional<Completion> result);

  std::deque<Waiting> batches_;
  std::deque<Value> waiting_;  // the values of `batches_`
  std::deque<Submitted> submitted_;
  // Of the calls that no longer wait, from the number `completed_` on. Empty while it is submitted.
  std::deque<std::optional<Completion>> results_;
  std::uint64_t completed_ = 0;
  std::size_t waiting_bytes_ = 0, submitted_bytes_ = 0;
};

}  // namespace bruit::core
