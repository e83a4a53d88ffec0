#include "bruit/core/member/publishes.h"

#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/retention.h"

namespace bruit::core {

void Publishes::add(Value value, Time deadline) {
  waiting_bytes_ += log_bytes(value);
  waiting_.push_back({std::move(value), deadline});
}

// Returns the size of its value.
std::size_t Publishes::end_waiting(std::optional<Completion> result) {
  const std::size_t bytes = log_bytes(waiting_.front().value);
  waiting_bytes_ -= bytes;
  waiting_.pop_front();
  results_.push_back(result);
  return bytes;
}

void Publishes::submit(const Entry& entry) {
  const std::uint64_t call = completed_ + results_.size();
  submitted_.push_back({call, end_waiting(std::nullopt), entry.origin, entry.sequence});
  submitted_bytes_ += submitted_.back().bytes;
}

void Publishes::refuse(Completion::Outcome outcome) { end_waiting(Completion{outcome}); }

bool Publishes::is_oldest_submitted(const Entry& entry) const {
  return submitted_.front().origin == entry.origin && submitted_.front().sequence == entry.sequence;
}

void Publishes::decide(Completion completion) {
  BRUIT_CHECK(!submitted_.empty());
  const Submitted oldest = submitted_.front();
  submitted_.pop_front();
  submitted_bytes_ -= oldest.bytes;
  if (oldest.call >= completed_) results_[oldest.call - completed_] = completion;
}

void Publishes::abandon() {
  for (std::optional<Completion>& result : results_) {
    if (!result) result = {Completion::Outcome::unknown};
  }
}

void Publishes::complete(std::vector<Completion>& completions) {
  for (; !results_.empty(); results_.pop_front(), ++completed_) {
    const std::optional<Completion>& result = results_.front();
    if (!result) return;
    completions.push_back(*result);
  }
}

}  // namespace bruit::core
