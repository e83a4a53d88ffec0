// The keyspace notifications of Redis, for `set`, `del` and `expired`.
//
// They come from one watch of each database that has subscribers, so they include the writes of all
// members, and those of one key may coalesce. An event finds its subscribers as a value does
// (channels.h). Only a channel or pattern that literally begins with __key gets events.
//
// A subscription that resumes within --restart-window first gets the changes that precede it, from
// watches of its own.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/protocol/limits.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class Server;
class Session;

// The earlier changes for the new subscriptions of one client. Its requests and its later events
// wait until they are sent.
struct KeyspaceReplay {
  std::vector<mesh::Subscription> watches{};
  std::size_t unfinished = 0;  // of `watches`

  bool is_running() const { return unfinished > 0; }
};

class KeyspaceEvents {
 public:
  explicit KeyspaceEvents(Server& server);

  // A subscription to a channel or a pattern has begun or ended.
  void on_subscribed(Session& session, std::string_view name, bool is_pattern, bool resumes);
  void on_unsubscribed(std::string_view name);

 private:
  struct Database {
    std::string keyspace, keyevent;  // the starts of its channels
    std::size_t subscriptions = 0;
    mesh::Subscription watch{};

    bool may_match(std::string_view name) const;
  };

  // Of the channel that `start` and `end` form.
  void add_receivers(std::string_view start, std::string_view end);
  bool may_have_receivers(const Database& database, std::string_view key);
  void start_watch(mesh::Space database);
  void start_replay(Session& session, mesh::Space database, std::string_view name, bool is_pattern);
  void on_event(mesh::Space database, const mesh::KeyEvent& event);
  void on_lost_events(mesh::Space database);
  void pass(Session& session, mesh::Space database, std::string_view key, std::string_view name);

  Server& server_;
  std::array<Database, database_count> databases_;
  std::string channel_;  // These two keep their memory between events.
  std::vector<Session*> receivers_;
};

// Sends the events that have waited for the client to read.
void resume_keyspace_events(Session& session);
// At a stop, tells the mesh the events that still wait.
void note_unsent_keyspace_events(Server& server, Session& session);

}  // namespace bruit::agent
