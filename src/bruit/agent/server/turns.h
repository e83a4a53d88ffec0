// Turns: the work of the server that can take long, spread over the turns of the event loop.
//
// A client's request is read and executed as soon as it arrives. Everything whose amount depends on
// other clients waits here, and each kind has a fixed share of a turn, so that none starves
// another: copying messages to subscribers, writing to those, and the requests of busy clients. The
// mesh limits its watches and the expiry of keys likewise.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

namespace bruit::agent {

class Server;
class Session;

using TurnClock = std::chrono::steady_clock;

class Turns {
 public:
  enum class Queue : std::uint8_t { pushes, requests };

  // What it knows of one session.
  struct Ticket {
    std::array<bool, 2> is_queued{};  // by Queue; the session is in each at most once
    // What the client has written beyond a trickle, counted as in pending_bytes_max.
    std::size_t burst_bytes = 0;
    bool is_throttled = false;  // A task of await_catch_up() will give it a turn.
  };

  explicit Turns(Server& server) : server_(server) {}

  // Gives the session a turn after those that are already in the queue.
  void add(Session& session, Queue queue);
  // The log has grown.
  void schedule_delivery();

  // Whether subscribers or watches wait for the agent's time. Slow readers do not count.
  bool is_behind() const;
  // Runs `task` when is_behind() has ended, or after a second at the latest.
  void await_catch_up(std::function<void()> task);
  // Returns whether the session may write. Otherwise it gets a turn when it may.
  bool admits_write(Session& session);
  // It begins each turn of a session.
  static void note_turn(Ticket& ticket);

 private:
  void schedule();
  void run();
  bool serve(Queue queue);

  Server& server_;
  std::array<std::deque<std::shared_ptr<Session>>, 2> queues_;  // by Queue
  std::vector<std::function<void()>> waiting_;                  // of await_catch_up()
  TurnClock::time_point waiting_since_;                         // of the first of those
  bool is_scheduled_ = false;                                   // run() is posted, or running
  bool is_delivery_due_ = false;
  bool has_lacked_time_ = false;  // The latest run() has left messages or pushes.
};

}  // namespace bruit::agent
