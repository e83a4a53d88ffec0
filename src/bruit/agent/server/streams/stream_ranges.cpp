#include "bruit/agent/server/streams/stream_ranges.h"

#include <algorithm>
#include <cstdint>
#include <limits>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"
#include "bruit/agent/server/streams/entry_array.h"

namespace bruit::agent {
namespace {

constexpr mesh::Cursor highest_id{StreamId::part_max, StreamId::part_max};

struct Bound {
  mesh::Cursor cursor;
  bool is_exclusive = false;
};

Bound bound_argument(const mesh::Mesh& mesh, std::string_view text,
                     std::uint64_t missing_position) {
  if (text == "-") return {.cursor = mesh::Cursor::oldest()};
  if (text == "+") return {.cursor = highest_id};
  const bool is_exclusive = text.starts_with('(');
  return {.cursor = id_argument(mesh, text.substr(is_exclusive ? 1 : 0), missing_position),
          .is_exclusive = is_exclusive};
}

std::size_t xrange_count(Arguments options) {
  std::size_t count = std::numeric_limits<std::size_t>::max();
  for (; !options.empty(); options = options.subspan(2)) {
    if (options.size() < 2 || !is_word(options[0], "count")) throw CommandError(syntax_error);
    count = static_cast<std::size_t>(std::max<std::int64_t>(integer_argument(options[1]), 0));
  }
  return count;
}

Bound start_argument(const mesh::Mesh& mesh, std::string_view text) {
  const Bound start = bound_argument(mesh, text, 0);
  if (start.is_exclusive && start.cursor == highest_id) {
    throw CommandError("ERR invalid start ID for the interval");
  }
  return start;
}

// Returns the highest id that the range includes.
mesh::Cursor end_argument(const mesh::Mesh& mesh, std::string_view text) {
  const auto [end, is_exclusive] = bound_argument(mesh, text, StreamId::part_max);
  if (!is_exclusive) return end;
  if (end == mesh::Cursor::oldest()) throw CommandError("ERR invalid end ID for the interval");
  if (end.position == 0) return {.run = end.run - 1, .position = StreamId::part_max};
  return {.run = end.run, .position = end.position - 1};
}

// A start may be a reader's cursor or the id that follows it, and must then yield a gap if it is
// not from this log. A small number is no cursor, and is simply below every id.
mesh::Cursor cursor_before(Bound start) {
  const auto [run, position] = start.cursor;
  if (run < run_min) return mesh::Cursor::oldest();
  return {.run = run, .position = start.is_exclusive || position == 0 ? position : position - 1};
}

std::size_t visible_length(Server& server, Session& session, std::string_view topic) {
  const ClientState& state = session.state();
  return server.mesh().measure(topic, {.space = state.database, .until = state.visible_end}).values;
}

void reply_with_range(Server& server, Session& session, Arguments arguments, bool is_reversed) {
  const std::string_view topic = topic_argument(arguments[1]);
  const mesh::Mesh& mesh = server.mesh();
  const Bound start = start_argument(mesh, arguments[is_reversed ? 3 : 2]);
  const mesh::Cursor end = end_argument(mesh, arguments[is_reversed ? 2 : 3]);
  const std::size_t count = xrange_count(arguments.subspan(4));
  refuse_key_as_stream(server, session, topic);
  // Redis gives a null reply only if the stream exists.
  if (count == 0 && visible_length(server, session, topic) > 0) return session.reply().null_array();
  if (count == 0 || start.cursor > end || (!start.is_exclusive && start.cursor > mesh.end())) {
    return session.reply().array(0);
  }
  const mesh::ReadOptions range{.after = cursor_before(start),
                                .limit = count,
                                .space = session.state().database,
                                .until = std::min(end, session.state().visible_end),
                                .is_reversed = is_reversed};
  session.reply_with(EntryArray(mesh, topic, range, false));
}

}  // namespace

void run_xlen(Server& server, Session& session, Arguments arguments) {
  const std::string_view topic = topic_argument(arguments[1]);
  refuse_key_as_stream(server, session, topic);
  session.reply().integer(visible_length(server, session, topic));
}

void run_xrange(Server& server, Session& session, Arguments arguments) {
  reply_with_range(server, session, arguments, false);
}

void run_xrevrange(Server& server, Session& session, Arguments arguments) {
  reply_with_range(server, session, arguments, true);
}

}  // namespace bruit::agent
