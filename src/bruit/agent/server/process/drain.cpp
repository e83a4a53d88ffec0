#include "bruit/agent/server/process/drain.h"

#include <chrono>
#include <memory>
#include <thread>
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

}  // namespace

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
}

}  // namespace bruit::agent
