// PublishQueue: the calls of async_publish() that are not complete, in their order.
//
// A call first waits, then is submitted to the strategy, and then is decided. A call that fails
// early keeps its place if it has a callback, so that all calls complete in order.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "bruit/core/time.h"
#include "bruit/core/value.h"
#include "bruit/mesh/mesh.h"

namespace bruit::mesh::detail {

using OnPublished = std::function<void(const PublishResult&)>;

class PublishQueue {
 public:
  struct Call {
    std::optional<core::Value> value;  // empty once the call is decided
    OnPublished done;
    core::Time deadline{};
    PublishResult result{};
  };

  void add(core::Value value, core::Time deadline, OnPublished done);
  void add_failed(PublishError error, std::string reason, OnPublished done);

  // Returns the oldest waiting call, or null. The next two act on that call.
  const Call* waiting();
  void submit();
  void refuse(const std::string& reason);

  // Decide the oldest submitted call, or the oldest `count`.
  void confirm(Cursor cursor);
  void fail(std::size_t count, PublishError error, const std::string& reason);

  // Runs the callbacks of the decided calls that no undecided one precedes. They may add calls.
  void complete(Counters& counters);

  std::size_t submitted() const { return submitted_; }
  std::size_t submitted_bytes() const { return submitted_bytes_; }
  std::size_t bytes() const { return bytes_; }  // of waiting and submitted values

 private:
  void decide(Call& call, PublishResult result);
  void decide_submitted(PublishResult result);

  std::deque<Call> calls_;
  std::size_t undecided_from_ = 0;  // the calls before this index are decided
  std::size_t waiting_from_ = 0;    // the calls before this index do not wait
  std::size_t submitted_ = 0, submitted_bytes_ = 0, bytes_ = 0;
  std::size_t failed_unobserved_ = 0;  // calls without a callback that complete() has yet to count
};

}  // namespace bruit::mesh::detail
