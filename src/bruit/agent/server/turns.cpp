#include "bruit/agent/server/turns.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// Of one turn, for each kind of work. Each takes at least one step.
constexpr TurnClock::duration turn_share = std::chrono::milliseconds(4);

// Accepting a write is much faster than passing it to thousands of clients. A writer that did not
// wait for that would push the messages out of the log before the subscribers have them, and the
// agent would disconnect those. A client therefore waits after a burst of this size.
constexpr std::size_t burst_bytes_max = 128 * kibibyte;
// A client that writes no more than this in each of its turns never waits.
constexpr std::size_t trickle_bytes = 4 * kibibyte;
// The messages of other agents can keep this one behind for any time.
constexpr TurnClock::duration catch_up_wait_max = std::chrono::seconds(1);

std::size_t index_of(Turns::Queue queue) { return static_cast<std::size_t>(queue); }

}  // namespace

void Turns::add(Session& session, Queue queue) {
  if (std::exchange(session.state().ticket.is_queued[index_of(queue)], true)) return;
  queues_[index_of(queue)].push_back(session.shared_from_this());
  schedule();
}

void Turns::schedule_delivery() {
  is_delivery_due_ = true;
  schedule();
}

bool Turns::is_behind() const { return has_lacked_time_ || server_.mesh().are_watches_behind(); }

void Turns::await_catch_up(std::function<void()> task) {
  if (waiting_.empty()) waiting_since_ = TurnClock::now();
  waiting_.push_back(std::move(task));
  schedule();
}

bool Turns::admits_write(Session& session) {
  Ticket& ticket = session.state().ticket;
  if (ticket.burst_bytes < burst_bytes_max) return true;
  if (!is_behind()) {
    ticket.burst_bytes = 0;
    return true;
  }
  if (std::exchange(ticket.is_throttled, true)) return false;
  await_catch_up([writer = session.shared_from_this()] {
    writer->state().ticket.is_throttled = false;
    writer->state().ticket.burst_bytes = 0;
    writer->schedule_turn();
  });
  return false;
}

void Turns::note_turn(Ticket& ticket) {
  ticket.burst_bytes -= std::min(ticket.burst_bytes, trickle_bytes);
}

void Turns::schedule() {
  if (!std::exchange(is_scheduled_, true)) asio::post(server_.context(), [this] { run(); });
}

void Turns::run() {
  if (is_delivery_due_) {
    is_delivery_due_ = !server_.channels().deliver(TurnClock::now() + turn_share);
    server_.streams().wake_readers();
    server_.places().note_messages();
  }
  has_lacked_time_ = !serve(Queue::pushes) || is_delivery_due_;
  serve(Queue::requests);
  if (!waiting_.empty() &&
      (!is_behind() || TurnClock::now() >= waiting_since_ + catch_up_wait_max)) {
    for (const auto& task : std::exchange(waiting_, {})) task();
  }
  is_scheduled_ = false;
  const auto has_sessions = [](const auto& queue) { return !queue.empty(); };
  if (is_delivery_due_ || !waiting_.empty() || std::ranges::any_of(queues_, has_sessions)) {
    schedule();
  }
}

// Returns whether every session that was in the queue has had its turn.
bool Turns::serve(Queue queue) {
  auto& sessions = queues_[index_of(queue)];
  if (sessions.empty()) return true;
  const TurnClock::time_point until = TurnClock::now() + turn_share;
  std::size_t left = sessions.size();
  do {
    const std::shared_ptr<Session> session = std::move(sessions.front());
    sessions.pop_front();
    session->state().ticket.is_queued[index_of(queue)] = false;
    session->take_turn();
  } while (--left > 0 && TurnClock::now() < until);
  return left == 0;
}

}  // namespace bruit::agent
