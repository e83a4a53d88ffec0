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
  if (call.lists_cursors) call.result.cursors.push_back(result.cursor);
}

void PublishCalls::complete(Counters& counters) {
  counters.publishes_failed += std::exchange(failed_unobserved_, 0);
  for (std::size_t left = calls_.size(); left > 0 && calls_.front().undecided == 0; --left) {
    const Call call = std::move(calls_.front());
    calls_.pop_front();
    undecided_from_ -= std::min<std::size_t>(undecided_from_, 1);
    (call.result ? counters.published : counters.publishes_failed) += call.values;
    if (call.done) call.done(call.result);
  }
}

}  // namespace bruit::mesh::detail
