#include "bruit/agent/server/order/first_sync_gate.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {

bool FirstSyncGate::is_open() {
  is_open_ = is_open_ || (waiting_.empty() && !server_.mesh().awaits_first_sync());
  return is_open_;
}

// The write of a client that has gone holds up no other, because RequestOrder will refuse it.
bool FirstSyncGate::is_awaited(KeyHash key) {
  for (auto [writer, end] = writers_.equal_range(key); writer != end;) {
    const std::shared_ptr<Session> session = writer->second.lock();
    if (session && !session->has_gone()) return true;
    writer = writers_.erase(writer);
  }
  return false;
}

bool FirstSyncGate::admits(Session& session, const Footprint& footprint) {
  if (footprint.keys.empty() || is_open()) return true;
  if (admits_departed_ && session.has_gone()) return true;
  if (waiting_ids_.contains(session.state().id)) return false;
  const auto must_wait = [this](KeyHash key) {
    return is_awaited(key) || is_awaited(every_key(database_of(key)));
  };
  if (!footprint.needs_first_sync && std::ranges::none_of(footprint.keys, must_wait)) return true;
  if (waiting_.empty()) {
    server_.mesh().async_await_first_sync(
        [this] { asio::post(server_.context(), [this] { open(); }); });
  }
  waiting_.push_back(session.weak_from_this());
  waiting_ids_.insert(session.state().id);
  for (const KeyHash key : footprint.keys) writers_.emplace(key, waiting_.back());
  return false;
}

void FirstSyncGate::admit_departed() {
  admits_departed_ = true;
  for (const std::weak_ptr<Session>& waiting : waiting_) {
    if (const std::shared_ptr<Session> session = waiting.lock()) session->schedule_turn();
  }
}

// The sessions take their turns in one handler, so that no new request comes between them.
void FirstSyncGate::open() {
  is_open_ = true;
  waiting_ids_ = {};
  writers_ = {};
  for (const std::weak_ptr<Session>& waiting : std::exchange(waiting_, {})) {
    if (const std::shared_ptr<Session> session = waiting.lock()) session->take_turn();
  }
}

}  // namespace bruit::agent
