#include "bruit/mesh/publish_calls.h"

#include <algorithm>
#include <utility>

namespace bruit::mesh::detail {

void PublishCalls::add(std::size_t values, bool lists_cursors, OnPublished done) {
  calls_.push_back({std::move(done), values, values, lists_cursors});
}

void PublishCalls::add_decided(std::size_t values, PublishResult result, OnPublished done) {
  if (done) {
    calls_.push_back({std::move(done), values, 0, false, std::move(result)});
  } else {
    failed_unobserved_ += values;
  }
}

// The values of a call have one outcome.
void PublishCalls::decide(PublishResult result) {
  while (calls_.at(undecided_from_).undecided == 0) ++undecided_from_;
  Call& call = calls_[undecided_from_];
  --call.undecided;
  if (!result) {
    call.result = std::move(result);
    return;
  }
  call.result.cursor = result.cursor;
  if (call.lists_cursors && call.values > 1) call.result.cursors.push_back(result.cursor);
}

void PublishCalls::complete(Counters& counters) {
  counters.publishes_failed += std::exchange(failed_unobserved_, 0);
  for (std::size_t left = calls_.size(); left > 0 && calls_.front().undecided == 0; --left) {
    Call call = std::move(calls_.front());
    calls_.pop_front();
    undecided_from_ -= std::min<std::size_t>(undecided_from_, 1);
    (call.result ? counters.published : counters.publishes_failed) += call.values;
    // Every write of the agent is a batch, and an allocation here would be 15 % of its CPU time.
    const bool borrows = call.lists_cursors && call.values == 1 && call.result;
    if (borrows) {
      single_cursor_.assign(1, call.result.cursor);
      call.result.cursors.swap(single_cursor_);
    }
    if (call.done) call.done(call.result);
    if (borrows) call.result.cursors.swap(single_cursor_);
  }
}

}  // namespace bruit::mesh::detail
