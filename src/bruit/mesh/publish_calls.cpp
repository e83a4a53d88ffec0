#include "bruit/mesh/publish_calls.h"

#include <algorithm>
#include <utility>

namespace bruit::mesh::detail {

void PublishCalls::add_failed(PublishResult result, OnPublished done) {
  if (done) {
    calls_.push_back({std::move(done), std::move(result)});
  } else {
    ++failed_unobserved_;
  }
}

void PublishCalls::decide(PublishResult result) {
  while (calls_.at(undecided_from_).result) ++undecided_from_;
  calls_[undecided_from_++].result = std::move(result);
}

void PublishCalls::complete(Counters& counters) {
  counters.publishes_failed += std::exchange(failed_unobserved_, 0);
  for (std::size_t left = calls_.size(); left > 0; --left) {
    std::optional<PublishResult>& decided = calls_.front().result;
    if (!decided) return;
    const PublishResult result = std::move(*decided);
    const OnPublished done = std::move(calls_.front().done);
    calls_.pop_front();
    undecided_from_ -= std::min<std::size_t>(undecided_from_, 1);
    ++(result ? counters.published : counters.publishes_failed);
    if (done) done(result);
  }
}

}  // namespace bruit::mesh::detail
