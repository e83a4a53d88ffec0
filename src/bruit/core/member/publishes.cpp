#include "bruit/core/member/publishes.h"

#include "bruit/core/check.h"
#include "bruit/core/retention.h"

namespace bruit::core {

void Publishes::add(std::span<const Value> batch, Time deadline) {
  BRUIT_CHECK(!batch.empty());
  batches_.push_back({batch.size(), deadline});
  for (const Value& value : batch) {
    waiting_bytes_ += log_bytes(value);
    waiting_.push_back(value);
  }
}

void Publishes::copy_waiting(std::vector<Value>& values) const {
  const auto size = static_cast<std::ptrdiff_t>(batches_.front().size);
  values.assign(waiting_.begin(), waiting_.begin() + size);
}

// Returns the size of its value.
std::size_t Publishes::end_waiting(std::optional<Completion> result) {
  const std::size_t bytes = log_bytes(waiting_.front());
  waiting_bytes_ -= bytes;
  waiting_.pop_front();
  results_.push_back(result);
  return bytes;
}

void Publishes::submit(std::span<const Entry> own) {
  for (const Entry& entry : own.last(batches_.front().size)) {
    const std::uint64_t call = completed_ + results_.size();
    submitted_.push_back({call, end_waiting(std::nullopt), entry.origin, entry.sequence});
    submitted_bytes_ += submitted_.back().bytes;
  }
  batches_.pop_front();
}

void Publishes::submit_fence(const Entry& entry) {
  submitted_.push_back({std::nullopt, log_bytes(entry.value), entry.origin, entry.sequence});
  submitted_bytes_ += submitted_.back().bytes;
}

void Publishes::refuse(Completion::Outcome outcome) {
  for (std::size_t i = 0; i < batches_.front().size; ++i) end_waiting(Completion{outcome});
  batches_.pop_front();
}

bool Publishes::is_oldest_submitted(const Entry& entry) const {
  return submitted_.front().origin == entry.origin && submitted_.front().sequence == entry.sequence;
}

void Publishes::decide(Completion completion) {
  BRUIT_CHECK(!submitted_.empty());
  const Submitted oldest = submitted_.front();
  submitted_.pop_front();
  submitted_bytes_ -= oldest.bytes;
  if (oldest.call >= completed_) results_[*oldest.call - completed_] = completion;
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
