// Replay: the messages that new subscriptions of one client get from the log, because they resume
// within --restart-window (resumption.h).
//
// The client reads them as a subscriber that has fallen behind does. Its older subscriptions have
// already received that part of the log, and must not get it again.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/agent/server/subscribers/subscribed_names.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class Replay {
 public:
  // Follows each such subscription, which begins after `start`. `behind` is the client's position
  // in the log, and is empty if the client has received everything up to `delivered`. This call
  // moves it back if necessary.
  void add(const mesh::Mesh& mesh, mesh::Space space, std::string_view name, bool is_pattern,
           mesh::Cursor start, mesh::Cursor delivered, std::optional<mesh::Cursor>& behind);

  // Whether only the new subscriptions read this place of the log.
  bool covers(mesh::Cursor cursor) const { return cursor <= until_; }
  mesh::Cursor until() const { return until_; }
  const SubscribedNames& names() const { return names_; }
  // Whether a subscription that matches `value` has already received it. `pattern` is null for a
  // subscription to the topic itself.
  bool repeats(const mesh::Value& value, const std::string* pattern) const;

 private:
  mesh::Cursor until_;     // the older subscriptions have received this much
  SubscribedNames names_;  // of the new subscriptions
  // The start of each of `names_`: channels, sharded channels and patterns.
  std::array<TopicMap<mesh::Cursor>, 3> starts_;
};

}  // namespace bruit::agent
