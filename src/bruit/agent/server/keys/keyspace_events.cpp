#include "bruit/agent/server/keys/keyspace_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "bruit/agent/protocol/glob.h"
#include "bruit/agent/server/keys/key_watches.h"
#include "bruit/agent/server/log.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// A subscriber is disconnected if it is behind by more keys than this, and than there are.
constexpr std::size_t backlog_keys_max = 65536;

bool is_keyspace_subscription(std::string_view name) { return name.starts_with("__key"); }

std::string keyspace_channel(mesh::Space database, std::string_view key) {
  return fmt::format("__keyspace@{}__:{}", database, key);
}

std::string keyevent_channel(mesh::Space database, std::string_view event) {
  return fmt::format("__keyevent@{}__:{}", database, event);
}

std::string_view event_name(const mesh::KeyEvent& event) {
  if (event.kind == mesh::KeyEvent::Kind::set) return "set";
  return event.has_expired ? "expired" : "del";
}

// One channel or pattern of a client.
struct KeySubscription {
  std::string name;
  bool is_pattern;

  bool matches(std::string_view channel) const {
    return is_pattern ? glob_matches(name, channel) : name == channel;
  }
};

// Writes the message for each subscription that matches, or for `only` that one unless it is null.
void notify(Session& session, const std::string& channel, std::string_view message,
            const KeySubscription* only) {
  const Subscriptions& subscriptions = session.state().subscriptions;
  const auto write = [&](const std::string* pattern) {
    Writer output = session.reply();
    output.push(pattern == nullptr ? 3 : 4);
    output.bulk(pattern == nullptr ? "message" : "pmessage");
    if (pattern != nullptr) output.bulk(*pattern);
    output.bulk(channel);
    output.bulk(message);
  };
  if (only != nullptr) {
    // A transaction can end a subscription before its replay has begun.
    const TopicSet& names = only->is_pattern ? subscriptions.patterns : subscriptions.topics;
    if (!names.contains(only->name) || !only->matches(channel)) return;
    return write(only->is_pattern ? &only->name : nullptr);
  }
  if (subscriptions.topics.contains(channel)) write(nullptr);
  for (const std::string& pattern : subscriptions.patterns) {
    if (is_keyspace_subscription(pattern) && glob_matches(pattern, channel)) write(&pattern);
  }
}

void notify(Session& session, mesh::Space database, std::string_view key, std::string_view name,
            const KeySubscription* only = nullptr) {
  const std::size_t before = session.unread_bytes();
  notify(session, keyspace_channel(database, key), name, only);
  notify(session, keyevent_channel(database, name), key, only);
  if (const std::size_t bytes = session.unread_bytes() - before; bytes > 0) {
    session.state().pushes.add_event(bytes, database, key, name == "expired");
  }
  session.schedule_pushes();
}

// A disconnection would recur at each attempt within the window, so the gap is only counted.
void count_replay_gap(Server& server, Session& session) {
  if (std::exchange(session.state().has_keyspace_gap, true)) return;
  ++server.counters().reader_gaps;
  log_client_event(fmt::format(
      "client {} possibly misses keyspace events: the agent has crashed, or more keys "
      "have changed than --restart-window can remember. Make the client read its keys again",
      session.state().id));
}

void end_replay_watch(Session& session) {
  KeyspaceReplay& replay = session.state().keyspace_replay;
  if (--replay.unfinished > 0) return;
  replay = {};
  session.schedule_pushes();
}

bool may_send_events(Session& session) {
  return session.has_room_for_pushes() && !session.state().keyspace_replay.is_running();
}

void drop_subscriber(Server& server, Session& session) {
  if (session.is_finishing()) return;
  ++server.counters().reader_gaps;
  session.state().keyspace_backlog = {};
  session.drop("it has subscribed to changes of keys, and has fallen too far behind");
}

}  // namespace

bool KeyspaceEvents::Database::may_match(std::string_view name) const {
  const std::string_view literal = literal_prefix(name);
  const auto overlaps = [literal](std::string_view start) {
    return start.starts_with(literal) || literal.starts_with(start);
  };
  return is_keyspace_subscription(name) && (overlaps(keyspace) || overlaps(keyevent));
}

KeyspaceEvents::KeyspaceEvents(Server& server) : server_(server) {
  for (mesh::Space number = 0; number < database_count; ++number) {
    databases_[number].keyspace = keyspace_channel(number, {});
    databases_[number].keyevent = keyevent_channel(number, {});
  }
}

void KeyspaceEvents::on_subscribed(Session& session, std::string_view name, bool is_pattern,
                                   bool resumes) {
  if (!is_keyspace_subscription(name)) return;
  for (mesh::Space number = 0; number < database_count; ++number) {
    Database& database = databases_[number];
    if (!database.may_match(name)) continue;
    if (database.subscriptions++ == 0) start_watch(number);
    if (resumes) start_replay(session, number, name, is_pattern);
  }
}

void KeyspaceEvents::on_unsubscribed(std::string_view name) {
  if (!is_keyspace_subscription(name)) return;
  for (Database& database : databases_) {
    if (database.may_match(name) && --database.subscriptions == 0) database.watch = {};
  }
}

void KeyspaceEvents::add_receivers(std::string_view start, std::string_view end) {
  const auto add = [this](const std::string* pattern, Session& session) {
    if (pattern == nullptr || is_keyspace_subscription(*pattern)) receivers_.push_back(&session);
  };
  server_.channels().for_each_subscriber(channel_.assign(start).append(end), add);
}

// The watch then cannot fall behind because of keys that no client follows.
bool KeyspaceEvents::may_have_receivers(const Database& database, std::string_view key) {
  receivers_.clear();
  add_receivers(database.keyspace, key);
  const auto is_followed = [&](std::string_view name) {
    return server_.channels().count_receivers(channel_space,
                                              channel_.assign(database.keyevent).append(name)) > 0;
  };
  return !receivers_.empty() || is_followed("set") || is_followed("del") || is_followed("expired");
}

void KeyspaceEvents::start_watch(mesh::Space database) {
  databases_[database].watch = server_.mesh().watch(
      [this, database](const mesh::KeyEvent& event) { on_event(database, event); },
      {.space = database,
       .filter =
           [this, database](std::string_view key) {
             return may_have_receivers(databases_[database], key);
           },
       .skips_state = true,
       .recent = mesh::RecentChanges::none});
}

// Session::close() ends the watch, so its callbacks never outlive the session.
void KeyspaceEvents::start_replay(Session& session, mesh::Space database, std::string_view name,
                                  bool is_pattern) {
  const KeySubscription subscription{std::string(name), is_pattern};
  const auto on_event = [this, &session, database, subscription](const mesh::KeyEvent& event) {
    if (event.kind == mesh::KeyEvent::Kind::reset) return count_replay_gap(server_, session);
    if (event.kind == mesh::KeyEvent::Kind::synced) return end_replay_watch(session);
    notify(session, database, event.entry.key, event_name(event), &subscription);
  };
  const std::string& keyspace = databases_[database].keyspace;
  const std::string_view literal = literal_prefix(name);
  const std::string_view prefix =
      literal.starts_with(keyspace) ? literal.substr(keyspace.size()) : std::string_view();
  KeyspaceReplay& replay = session.state().keyspace_replay;
  ++replay.unfinished;
  replay.watches.push_back(server_.mesh().watch(
      on_event, {.space = database,
                 .has_room = [&session] { return has_room_for_events(session); },
                 .skips_state = true,
                 .prefix = std::string(prefix),
                 .recent = mesh::RecentChanges::only}));
}

void KeyspaceEvents::on_event(mesh::Space database, const mesh::KeyEvent& event) {
  if (event.kind == mesh::KeyEvent::Kind::reset) return on_lost_events(database);
  const std::string_view name = event_name(event);
  receivers_.clear();
  add_receivers(databases_[database].keyspace, event.entry.key);
  add_receivers(databases_[database].keyevent, name);
  std::ranges::sort(receivers_, {}, [](Session* session) { return session->state().id; });
  receivers_.erase(std::ranges::unique(receivers_).begin(), receivers_.end());
  for (Session* session : receivers_) pass(*session, database, event.entry.key, name);
}

void KeyspaceEvents::pass(Session& session, mesh::Space database, std::string_view key,
                          std::string_view name) {
  if (session.is_finishing()) return;
  KeyspaceBacklog& backlog = session.state().keyspace_backlog;
  if (backlog.size() == 0 && may_send_events(session)) return notify(session, database, key, name);
  backlog.add(database, key, name);
  session.schedule_pushes();  // which counts the backlog's memory
  if (backlog.size() <= backlog_keys_max || !server_.mesh().has_all_keys()) return;
  std::size_t keys = 0;
  for (mesh::Space each = 0; each < database_count; ++each)
    keys += server_.mesh().count_keys({.space = each});
  if (backlog.size() > keys) drop_subscriber(server_, session);
}

// The watch itself has fallen behind, and would go on with the whole state.
void KeyspaceEvents::on_lost_events(mesh::Space database) {
  const auto is_affected = [&](const std::string& name) {
    return databases_[database].may_match(name);
  };
  for (Session* session : server_.channels().subscribers()) {
    const Subscriptions& subscriptions = session->state().subscriptions;
    if (std::ranges::any_of(subscriptions.topics, is_affected) ||
        std::ranges::any_of(subscriptions.patterns, is_affected)) {
      drop_subscriber(server_, *session);
    }
  }
  start_watch(database);
}

void resume_keyspace_events(Session& session) {
  KeyspaceBacklog& backlog = session.state().keyspace_backlog;
  while (backlog.size() > 0 && may_send_events(session) && !session.is_finishing()) {
    const KeyspaceBacklog::Event event = backlog.take();
    notify(session, event.database, event.key, event.name);
  }
}

void note_unsent_keyspace_events(Server& server, Session& session) {
  if (session.is_finishing() || session.has_output_ended()) return;
  for (KeyspaceBacklog& backlog = session.state().keyspace_backlog; backlog.size() > 0;) {
    const KeyspaceBacklog::Event event = backlog.take();
    server.mesh().note_key_delivery(event.database, event.key, event.name == "expired",
                                    mesh::Delivery::unsent);
  }
}

}  // namespace bruit::agent
