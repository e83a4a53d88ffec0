// The part of engine.h that delays calls until the first sync of the keys, as rule M12 requires.
#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "bruit/mesh/engine.h"

namespace bruit::mesh::detail {
namespace {

// About the memory of a delayed call, and of each of its keys and values, beyond their bytes.
constexpr std::size_t delayed_item_overhead = 128;

}  // namespace

bool Engine::must_delay(const Batch& batch) const {
  if (has_delayed_calls()) return true;
  if (is_stopped_ || !keys().first_sync().is_awaited()) return false;
  const auto needs_sync = [](const Batch::KeyWrite& write) {
    return core::keys::FirstSync::concerns(write.value_size.has_value(), write.ttl.has_value());
  };
  return std::ranges::any_of(batch.keys_, needs_sync) && check(batch);
}

void Engine::delay(const Batch& batch, bool lists_cursors, OnPublished done) {
  delayed_.emplace_back([this, batch, lists_cursors, done = std::move(done)] {
    submit_now(batch, lists_cursors, done);
  });
  const std::size_t items = 1 + batch.values() + batch.key_writes();
  delayed_bytes_ += batch.bytes() + items * delayed_item_overhead;
  if (delayed_bytes_ > options_.publish_queue_bytes_max) submit_delayed();
  request_settle();
}

void Engine::submit_delayed() {
  if (!has_delayed_calls()) return;
  delayed_bytes_ = 0;
  for (const auto& call : std::exchange(delayed_, {})) call();
}

void Engine::await_first_sync(std::function<void()> done) {
  if (is_stopped_) return boost::asio::post(context_, std::move(done));
  awaiting_sync_.push_back(std::move(done));
  request_settle();
}

void Engine::end_first_sync() {
  submit_delayed();
  for (const auto& done : std::exchange(awaiting_sync_, {})) done();
}

}  // namespace bruit::mesh::detail
