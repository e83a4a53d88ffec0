#include "bruit/agent/server/process/drain.h"

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// What one subscriber still lacks after this time is repeated for all subscribers of its topics.
constexpr TurnClock::duration drain_time_max = std::chrono::seconds(1);
// The next process may have a window. Linux delays an acknowledgement by up to 200 ms.
constexpr TurnClock::duration drain_time_without_window = std::chrono::milliseconds(250);
constexpr TurnClock::duration drain_poll_interval = std::chrono::milliseconds(1);
constexpr TurnClock::duration departed_time_max = std::chrono::seconds(2);

void await_departed(Server& server, std::vector<std::shared_ptr<Session>> left,
                    TurnClock::time_point until, std::function<void()> done) {
  std::erase_if(left, [](const auto& session) { return session->is_finishing(); });
  if (left.empty() || TurnClock::now() >= until) return done();
  // A read of pending keys ends the mesh's own wait for the first sync.
  if (server.mesh().has_all_keys()) server.mesh().get({}, {.includes_pending = true});
  const auto timer = std::make_shared<asio::steady_timer>(server.context(), drain_poll_interval);
  timer->async_wait(
      [&server, timer, left = std::move(left), until, done = std::move(done)](ErrorCode) mutable {
        await_departed(server, std::move(left), until, std::move(done));
      });
}

}  // namespace

void drain_departed_clients(Server& server, std::function<void()> done) {
  std::vector<std::shared_ptr<Session>> departed = server.sessions();
  // The requests of a subscriber wait until it has read its messages.
  std::erase_if(departed, [](const auto& session) {
    return !session->state().subscriptions.empty() || !session->has_gone();
  });
  server.first_sync().admit_departed();
  await_departed(server, std::move(departed), TurnClock::now() + departed_time_max,
                 std::move(done));
}

void drain_subscribers(Server& server) {
  if (!server.is_durable()) return;
  const TurnClock::time_point until =
      TurnClock::now() + (server.has_restart_window() ? drain_time_max : drain_time_without_window);
  server.channels().deliver(until);
  server.streams().wake_readers();

  std::vector<std::shared_ptr<Session>> readers = server.sessions();
  std::erase_if(readers, [](const auto& session) {
    const ClientState& state = session->state();
    return state.subscriptions.empty() && state.pushes.empty() && !state.reader.blocked;
  });
  for (std::vector<std::shared_ptr<Session>> left = readers;;) {
    // The last attempt begins after the time is over, so a pause of the agent causes no repeats.
    const bool is_last = TurnClock::now() >= until;
    std::erase_if(left, [until](const auto& session) { return session->try_to_drain(until); });
    if (left.empty() || is_last) break;
    std::this_thread::sleep_for(drain_poll_interval);
  }

  server.channels().note_unsent_values();
  for (const auto& session : readers) {
    server.streams().note_blocked_read(*session);
    note_unsent_keyspace_events(server, *session);
    session->give_up_pushes();
  }
  server.places().stop();
}

}  // namespace bruit::agent
