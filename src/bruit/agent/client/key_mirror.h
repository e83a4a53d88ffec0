// KeyMirror: a copy of the keys that match a pattern, which follows BRUIT WATCH.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/connection.h"
#include "bruit/agent/client/key_text.h"

namespace bruit::agent {

// Returns the error of a read while the agent does not have all keys, or nothing.
std::optional<std::string> select_database(Connection& connection, int database);
// The same, but first waits up to 10 s for the end of loading.
std::optional<std::string> select_loaded_database(Connection& connection, int database);

class KeyMirror {
 public:
  // Starts the watch on a connection whose database is selected, and waits for the whole state.
  void start(Connection& connection, const std::string& pattern);
  // Takes the pushes that have arrived, and waits up to `timeout` for the first. If the agent sends
  // the state again, it waits for all of that.
  void follow(Connection& connection, std::chrono::milliseconds timeout);

  const KeyMap& keys() const { return keys_; }
  // The keys whose value or presence has changed since the last call.
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }

 private:
  void take_push(Connection& connection);
  void take_state(Connection& connection);

  KeyMap keys_;
  std::set<std::string> changed_;
};

}  // namespace bruit::agent
