#include "bruit/agent/server/wait_commands.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// A longer wait asks again after this time, so that it ends if its client has gone.
constexpr std::chrono::milliseconds wait_slice = std::chrono::minutes(1);

struct Wait {
  std::size_t members;
  std::optional<std::chrono::milliseconds> timeout;
  bool is_durable = false;  // WAITAOF
  bool is_local = false;    // its `numlocal`
};

Wait parse_wait(std::string_view members, std::string_view timeout) {
  const std::int64_t count = integer_argument(members);
  const std::int64_t limit = integer_argument(timeout);
  if (limit < 0) throw CommandError("ERR timeout is negative");
  return {static_cast<std::size_t>(std::max<std::int64_t>(count, 0)),
          limit > 0 ? std::optional(std::chrono::milliseconds(limit)) : std::nullopt};
}

void reply_to_wait(Session& session, const Wait& wait, mesh::Confirmation confirmed) {
  Writer reply = session.reply();
  if (wait.is_durable) {
    reply.array(2);
    reply.integer(confirmed.is_stored ? 1 : 0);
  }
  reply.integer(confirmed.members);
}

void begin_wait(Server& server, Session& session, Wait wait) {
  const auto slice = std::min(wait.timeout.value_or(wait_slice), wait_slice);
  if (wait.timeout) *wait.timeout -= slice;
  const auto end = [&server, wait,
                    client = session.weak_from_this()](mesh::Confirmation confirmed) {
    const std::shared_ptr<Session> waiting = client.lock();
    if (!waiting || waiting->is_closed()) return;
    const bool has_time = !wait.timeout || wait.timeout->count() > 0;
    const bool is_met = (confirmed.members >= wait.members || confirmed.is_final) &&
                        (confirmed.is_stored || !wait.is_local);
    if (!is_met && has_time && !server.context().stopped()) {
      return begin_wait(server, *waiting, wait);
    }
    reply_to_wait(*waiting, wait, confirmed);
    waiting->state().awaits_cluster = false;
    waiting->schedule_turn();
  };
  session.state().awaits_cluster = true;
  server.mesh().async_confirm_copies({.members = wait.members,
                                      .is_durable = wait.is_durable,
                                      .timeout = slice,
                                      .is_local = wait.is_local,
                                      .first_value = session.state().wait_scope.begin_wait()},
                                     end);
}

// As in Redis, no command of a transaction blocks. It then confirms nothing.
void wait_or_reply(Server& server, Session& session, const Wait& wait) {
  session.state().is_executing ? reply_to_wait(session, wait, {})
                               : begin_wait(server, session, wait);
}

}  // namespace

void run_wait(Server& server, Session& session, Arguments arguments) {
  wait_or_reply(server, session, parse_wait(arguments[1], arguments[2]));
}

void run_waitaof(Server& server, Session& session, Arguments arguments) {
  const std::int64_t local = integer_argument(arguments[1]);
  if (local < 0 || local > 1) {
    throw CommandError("ERR value is out of range, value must between 0 and 1");
  }
  if (integer_argument(arguments[2]) < 0) {
    throw CommandError("ERR value is out of range, must be positive");
  }
  Wait wait = parse_wait(arguments[2], arguments[3]);
  wait.is_durable = true;
  wait.is_local = local == 1;
  if (local == 1 && !server.is_durable()) {
    throw CommandError(
        "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled. This agent "
        "has no --data-dir");
  }
  wait_or_reply(server, session, wait);
}

}  // namespace bruit::agent
