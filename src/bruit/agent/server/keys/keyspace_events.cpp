#include "bruit/agent/server/keys/keyspace_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>

#include "bruit/agent/protocol/glob.h"
#include "bruit/agent/server/keys/key_watches.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

std::string keyspace_channel(mesh::Space database, std::string_view key) {
  return fmt::format("__keyspace@{}__:{}", database, key);
}

std::string keyevent_channel(mesh::Space database, std::string_view event) {
  return fmt::format("__keyevent@{}__:{}", database, event);
}

// Calls visit(pattern) for each subscription that gets `channel`, with null for the channel itself.
template <typename Visit>
void for_each_receiver(const Subscriptions& subscriptions, const std::string& channel,
                       const Visit& visit) {
  if (subscriptions.topics.contains(channel)) visit(nullptr);
  for (const std::string& pattern : subscriptions.patterns) {
    if (is_keyspace_subscription(pattern) && glob_matches(pattern, channel)) visit(&pattern);
  }
}

bool wants_key(const Subscriptions& subscriptions, mesh::Space database, std::string_view key) {
  bool is_wanted = false;
  const auto note = [&](const std::string* /*pattern*/) { is_wanted = true; };
  for_each_receiver(subscriptions, keyspace_channel(database, key), note);
  for (const std::string_view event : {"set", "del", "expired"}) {
    if (!is_wanted) for_each_receiver(subscriptions, keyevent_channel(database, event), note);
  }
  return is_wanted;
}

void notify(Session& session, const std::string& channel, std::string_view message) {
  for_each_receiver(session.state().subscriptions, channel, [&](const std::string* pattern) {
    Writer output = session.reply();
    output.push(pattern == nullptr ? 3 : 4);
    output.bulk(pattern == nullptr ? "message" : "pmessage");
    if (pattern != nullptr) output.bulk(*pattern);
    output.bulk(channel);
    output.bulk(message);
  });
}

void notify(Server& server, Session& session, mesh::Space database, const mesh::KeyEvent& event) {
  if (event.kind == mesh::KeyEvent::Kind::reset) {
    ++server.counters().reader_gaps;
    session.drop("it has subscribed to changes of keys, and has fallen too far behind");
  } else {
    const std::string_view removal = event.has_expired ? "expired" : "del";
    const std::string_view name = event.kind == mesh::KeyEvent::Kind::set ? "set" : removal;
    notify(session, keyspace_channel(database, event.entry.key), name);
    notify(session, keyevent_channel(database, name), event.entry.key);
  }
  session.schedule_turn();
}

bool may_be_of_database(std::string_view name, mesh::Space database) {
  if (!is_keyspace_subscription(name)) return false;
  const std::string_view literal = literal_prefix(name);
  const std::array prefixes{keyspace_channel(database, {}), keyevent_channel(database, {})};
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) {
    return prefix.starts_with(literal) || literal.starts_with(prefix);
  });
}

}  // namespace

bool is_keyspace_subscription(std::string_view name) { return name.starts_with("__key"); }

// The session's subscriptions end before it does, so the callbacks never outlive it.
void update_keyspace_watches(Server& server, Session& session) {
  Subscriptions& subscriptions = session.state().subscriptions;
  for (mesh::Space database = 0; database < mesh::key_spaces; ++database) {
    const auto is_its = [&](const std::string& name) { return may_be_of_database(name, database); };
    if (std::ranges::none_of(subscriptions.topics, is_its) &&
        std::ranges::none_of(subscriptions.patterns, is_its)) {
      subscriptions.keyspace_watches.erase(database);
    } else if (!subscriptions.keyspace_watches.contains(database)) {
      subscriptions.keyspace_watches[database] = server.mesh().watch(
          [&server, &session, database](const mesh::KeyEvent& event) {
            notify(server, session, database, event);
          },
          {.space = database,
           .filter = [&subscriptions, database](
                         std::string_view key) { return wants_key(subscriptions, database, key); },
           .has_room = [&session] { return has_room_for_events(session); },
           .skips_state = true});
    }
  }
}

}  // namespace bruit::agent
