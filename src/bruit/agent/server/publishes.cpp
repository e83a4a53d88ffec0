#include "bruit/agent/server/publishes.h"

#include <array>
#include <cstdint>
#include <utility>

#include "bruit/agent/protocol/fields.h"
#include "bruit/agent/server/commands.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// Of all clients. It is below the size at which the mesh refuses values, so that clients wait
// instead.
constexpr std::size_t total_pending_bytes_max = 2 * pending_bytes_max;
constexpr std::size_t pending_overhead = 256;
static_assert(topic_bytes_max == mesh::topic_size_max);

// Skips the options of XADD. The agent accepts and ignores them: every topic exists, and retention
// applies to the whole log.
Arguments skip_xadd_options(Arguments rest) {
  while (rest.size() >= 2) {
    if (is_word(rest[0], "nomkstream")) {
      rest = rest.subspan(1);
    } else if (is_word(rest[0], "maxlen") || is_word(rest[0], "minid") ||
               is_word(rest[0], "limit")) {
      const bool has_operator = rest.size() >= 3 && (rest[1] == "~" || rest[1] == "=");
      rest = rest.subspan(has_operator ? 3 : 2);
    } else {
      break;
    }
  }
  return rest;
}

// `entry` is the id followed by the fields. Returns an empty text if it is valid.
std::string_view xadd_error(Arguments entry) {
  if (!entry.empty() && entry[0] != "*") {
    const bool is_id = StreamId::parse(entry[0]) || entry[0].ends_with("-*");
    return is_id ? "ERR the agent assigns the ids of entries. Pass * as the id" : invalid_id_error;
  }
  if (entry.size() < 3 || entry.size() % 2 == 0) {
    return "ERR wrong number of arguments for 'xadd' command";
  }
  for (std::size_t index = 1; index < entry.size(); index += 2) {
    if (entry[index] == gap_field) return "ERR the field name 'gap' is reserved for gaps";
  }
  return {};
}

}  // namespace

bool Publishes::try_publish(Session& session, Arguments arguments) {
  if (!has_room(session)) return false;
  const std::array fields{plain_field, arguments[2]};
  submit(session, arguments[1], fields, server_.channels().count_receivers(arguments[1]));
  return true;
}

bool Publishes::try_xadd(Session& session, Arguments arguments) {
  const Arguments entry = skip_xadd_options(arguments.subspan(2));
  if (const std::string_view error = xadd_error(entry); !error.empty()) {
    return try_reply_error(session, error);
  }
  if (!has_room(session)) return false;
  submit(session, arguments[1], entry.subspan(1), std::nullopt);
  return true;
}

bool Publishes::has_room(Session& session) {
  const ClientState& state = session.state();
  if (state.pending_publishes >= pending_publishes_max) return false;
  if (state.pending_bytes >= pending_bytes_max) return false;
  if (pending_bytes_ < total_pending_bytes_max) return true;
  waiting_for_room_.try_emplace(&session, session.shared_from_this());
  return false;
}

void Publishes::submit(Session& session, std::string_view topic, Arguments fields,
                       std::optional<std::size_t> receivers) {
  const std::string_view value = encode_fields(fields, buffer_);
  const std::size_t bytes = topic.size() + value.size() + pending_overhead;
  pending_.push_back(
      {.session = session.shared_from_this(), .bytes = bytes, .receivers = receivers});
  pending_bytes_ += bytes;
  session.state().pending_bytes += bytes;
  ++session.state().pending_publishes;
  server_.mesh().async_publish(topic, value,
                               [this](const mesh::PublishResult& result) { complete(result); });
}

void Publishes::complete(const mesh::PublishResult& result) {
  const Pending pending = std::move(pending_.front());
  pending_.pop_front();
  Session& session = *pending.session;
  pending_bytes_ -= pending.bytes;
  session.state().pending_bytes -= pending.bytes;
  --session.state().pending_publishes;

  // Sessions that found no room go first, so that busy ones cannot starve them.
  if (!waiting_for_room_.empty() && pending_bytes_ < total_pending_bytes_max) {
    for (const auto& [key, waiting] : std::exchange(waiting_for_room_, {}))
      waiting->schedule_turn();
  }
  session.schedule_turn();

  Writer reply = session.reply();
  if (!result) {
    reply.error((result.error == mesh::PublishError::unknown ? "UNKNOWN " : "ERR ") +
                result.reason);
  } else if (pending.receivers) {
    reply.integer(*pending.receivers);
  } else {
    reply.bulk(id_text(result.cursor).view());
  }
}

}  // namespace bruit::agent
