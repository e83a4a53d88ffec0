// The keyspace notifications of Redis, for `set`, `del` and `expired`.
//
// They come from watches of this member's keys, so they include the writes of all members, and
// those of one key may coalesce. Only a channel or pattern that literally begins with __keyspace or
// __keyevent gets them.
#pragma once

#include <string_view>

namespace bruit::agent {

class Server;
class Session;

bool is_keyspace_subscription(std::string_view name);
// Starts or ends watches, after such a subscription of the session has begun or ended.
void update_keyspace_watches(Server& server, Session& session);

}  // namespace bruit::agent
