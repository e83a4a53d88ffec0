// PublishCalls: the callbacks of async_publish() that have not run yet, in their order.
//
// A call that fails before it reaches core::Member keeps its place if it has a callback, so that
// all calls complete in order.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>

#include "bruit/mesh/mesh.h"

namespace bruit::mesh::detail {

using OnPublished = std::function<void(const PublishResult&)>;

class PublishCalls {
 public:
  void add(OnPublished done) { calls_.push_back({std::move(done), std::nullopt}); }
  void add_failed(PublishResult result, OnPublished done);
  // Sets the result of the oldest call that has none.
  void decide(PublishResult result);
  // Runs the callbacks of the decided calls that no undecided one precedes. They may add calls.
  void complete(Counters& counters);

 private:
  struct Call {
    OnPublished done;
    std::optional<PublishResult> result;
  };

  std::deque<Call> calls_;
  std::size_t undecided_from_ = 0;     // the calls before this index are decided
  std::size_t failed_unobserved_ = 0;  // calls without a callback that complete() has yet to count
};

}  // namespace bruit::mesh::detail
