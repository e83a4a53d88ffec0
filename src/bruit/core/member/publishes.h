// Publishes: the calls of Member::publish() that are not complete, in their order.
//
// A call first waits, is then submitted to the strategy, and is then decided. It completes when all
// calls before it are decided too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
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
    broken_journal,  // it fails or hangs
  };
  Outcome outcome = Outcome::published;
  Cursor cursor{};  // of a published value
  friend bool operator==(const Completion&, const Completion&) = default;
};

class Publishes {
 public:
  struct Waiting {
    Value value;
    Time deadline;
  };

  void add(Value value, Time deadline);

  // Returns the oldest waiting call, or null. The next two act on that call.
  const Waiting* waiting() const { return waiting_.empty() ? nullptr : &waiting_.front(); }
  void submit(const Entry& entry);
  void refuse(Completion::Outcome outcome);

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
  struct Submitted {
    std::uint64_t call;  // its number; a call below `completed_` was abandoned
    std::size_t bytes;
    Origin origin;
    std::uint64_t sequence;
  };

  std::size_t end_waiting(std::optional<Completion> result);

  std::deque<Waiting> waiting_;
  std::deque<Submitted> submitted_;
  // Of the calls that no longer wait, from the number `completed_` on. Empty while it is submitted.
  std::deque<std::optional<Completion>> results_;
  std::uint64_t completed_ = 0;
  std::size_t waiting_bytes_ = 0, submitted_bytes_ = 0;
};

}  // namespace bruit::core
