// PublishCalls: the callbacks of async_publish() and async_commit() that have not run yet.
//
// A call that ends before it reaches core::Member keeps its place if it has a callback, so that all
// calls complete in order.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <vector>

#include "bruit/mesh/mesh.h"

namespace bruit::mesh::detail {

using OnPublished = std::function<void(const PublishResult&)>;

class PublishCalls {
 public:
  // A call of async_commit() lists the cursors of its `values`.
  void add(std::size_t values, bool lists_cursors, OnPublished done);
  void add_decided(std::size_t values, PublishResult result, OnPublished done);
  // Sets the result of the oldest value that has none.
  void decide(PublishResult result);
  // Runs the callbacks of the decided calls that no undecided one precedes. They may add calls.
  void complete(Counters& counters);

 private:
  struct Call {
    OnPublished done;
    std::size_t values, undecided;
    bool lists_cursors = false;
    PublishResult result{};
  };

  std::deque<Call> calls_;
  std::vector<Cursor> single_cursor_;  // lent to the result of a batch of one value
  std::size_t undecided_from_ = 0;     // the calls before this index are decided
  std::size_t failed_unobserved_ = 0;  // values without a callback that complete() has yet to count
};

}  // namespace bruit::mesh::detail
