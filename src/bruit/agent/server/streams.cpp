#include "bruit/agent/server/streams.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "bruit/agent/protocol/fields.h"
#include "bruit/agent/server/commands.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

constexpr std::size_t from_now_topics_max = 4096;
constexpr std::chrono::milliseconds block_max = std::chrono::hours(24 * 365 * 10);

std::string_view gap_name(mesh::GapReason reason) {
  if (reason == mesh::GapReason::missed) return "missed";
  return reason == mesh::GapReason::cursor_expired ? "expired" : "unknown-cursor";
}

// Builds an array of entries at the end of `output`. Its header is known only at its end.
class EntryArray {
 public:
  EntryArray(std::string& output, ClientCounters& counters, bool with_origins)
      : output_(output), start_(output.size()), counters_(counters), with_origins_(with_origins) {}

  void add(const mesh::Value& value) {
    decode_fields(value.bytes, fields_);
    if (!with_origins_) return add_entry(value.cursor, {});
    add_entry(value.cursor,
              fmt::format("{:016x}-{:x}-{}", value.publisher, value.incarnation, value.sequence));
  }

  void add(const mesh::Gap& gap) {
    ++counters_.reader_gaps;
    const std::string count = std::to_string(gap.count.value_or(0));
    fields_.assign({gap_field, gap_name(gap.reason)});
    if (gap.count) fields_.insert(fields_.end(), {std::string_view("count"), count});
    add_entry(gap.cursor, {});
  }

  void reply_to(Session& session) const {
    session.reply().array(size_);
    session.append(std::string_view(output_).substr(start_, bytes_));
  }

  std::size_t size() const { return size_; }
  mesh::Cursor last() const { return last_; }

 private:
  void add_entry(mesh::Cursor cursor, std::string_view origin) {
    ++size_;
    last_ = cursor;
    Writer writer(output_);
    writer.array(with_origins_ ? 3 : 2);
    writer.bulk(id_text(cursor).view());
    writer.array(fields_.size());
    for (const std::string_view item : fields_) writer.bulk(item);
    if (with_origins_) writer.bulk(origin);
    bytes_ = output_.size() - start_;
  }

  std::string& output_;
  std::size_t start_;
  ClientCounters& counters_;
  bool with_origins_;
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
  mesh::Cursor last_;
  std::vector<std::string_view> fields_;
};

mesh::Cursor cursor_argument(std::string_view text, std::uint64_t missing_position) {
  const auto id = StreamId::parse(text, missing_position);
  if (!id) throw CommandError(invalid_id_error);
  return {.run = id->run, .position = id->position};
}

std::chrono::milliseconds block_argument(std::string_view text) {
  const auto time = to_integer<std::int64_t>(text);
  if (!time) throw CommandError("ERR timeout is not an integer or out of range");
  if (*time < 0) throw CommandError("ERR timeout is negative");
  return std::min(std::chrono::milliseconds(*time), block_max);
}

// Returns the arguments after STREAMS.
Arguments parse_xread_options(Arguments rest, ReadRequest& request) {
  while (rest.size() >= 2) {
    if (is_word(rest[0], "streams")) return rest.subspan(1);
    std::size_t size = 1;
    if (is_word(rest[0], "count")) {
      if (const auto count = integer_argument(rest[size++]); count > 0) {
        request.count = static_cast<std::size_t>(count);
      }
    } else if (is_word(rest[0], "block")) {
      request.block = block_argument(rest[size++]);
    } else if (is_word(rest[0], "extended")) {
      request.is_extended = true;
    } else if (is_word(rest[0], "history") || is_word(rest[0], "nohistory")) {
      request.skip_history = is_word(rest[0], "nohistory");
    } else {
      break;
    }
    rest = rest.subspan(size);
  }
  throw CommandError(syntax_error);
}

ReadRequest parse_xread(Arguments arguments, const StreamReader& reader, mesh::Cursor end) {
  ReadRequest request;
  const Arguments rest = parse_xread_options(arguments.subspan(1), request);
  if (rest.size() % 2 != 0) {
    throw CommandError(
        "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be "
        "specified.");
  }
  for (std::size_t index = 0; index < rest.size() / 2; ++index) {
    const std::string_view topic = topic_argument(rest[index]);
    const std::string_view id = rest[rest.size() / 2 + index];
    const mesh::Cursor after = id == "$" ? end : cursor_argument(id, 0);
    const auto last = reader.from_now.find(topic);
    const bool is_from_now = id == "$" || (last != reader.from_now.end() && last->second == after);
    request.streams.push_back({.topic = std::string(topic),
                               .after = after,
                               .skip_history = is_from_now || request.skip_history});
  }
  return request;
}

using FoundStreams = std::vector<std::pair<const ReadRequest::Stream*, EntryArray>>;

void write_streams(Session& session, const FoundStreams& found, bool is_extended) {
  Writer reply = session.reply();
  if (found.empty()) return reply.null_array();
  const bool is_map = session.state().protocol == Resp::three && !is_extended;
  is_map ? reply.map(found.size()) : reply.array(found.size());
  for (const auto& [stream, entries] : found) {
    if (!is_map) reply.array(is_extended ? 3 : 2);
    reply.bulk(stream->topic);
    entries.reply_to(session);
    if (is_extended) reply.bulk(id_text(stream->after).view());
  }
}

// A bound of XRANGE.
struct Bound {
  mesh::Cursor cursor;
  bool is_exclusive = false;
};

Bound bound_argument(std::string_view text, std::uint64_t missing_position) {
  if (text == "-") return {.cursor = mesh::Cursor::oldest()};
  if (text == "+") return {.cursor = {StreamId::part_max, StreamId::part_max}};
  const bool is_exclusive = text.starts_with('(');
  return {.cursor = cursor_argument(text.substr(is_exclusive ? 1 : 0), missing_position),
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

// Reads in growing chunks, so that the cost does not depend on what follows `end`.
void read_range(const mesh::Mesh& mesh, std::string_view topic, mesh::Cursor after, Bound end,
                std::size_t count, EntryArray& entries) {
  const auto add = [&](const auto& entry) {
    const bool is_within =
        end.is_exclusive ? entry.cursor < end.cursor : entry.cursor <= end.cursor;
    if (is_within) entries.add(entry);
  };
  for (std::size_t chunk = 4; entries.size() < count; chunk *= 2) {
    const std::size_t limit = std::min(chunk, count - entries.size());
    const std::size_t expected = entries.size() + limit;
    after = mesh.read(topic, {.after = after, .limit = limit}, add, add);
    if (entries.size() < expected) return;
  }
}

}  // namespace

void Streams::xrange(Session& session, Arguments arguments) {
  const std::string_view topic = topic_argument(arguments[1]);
  const Bound start = bound_argument(arguments[2], 0);
  const Bound end = bound_argument(arguments[3], StreamId::part_max);
  const std::size_t count = xrange_count(arguments.subspan(4));
  if (count == 0) return session.reply().null_array();

  EntryArray entries(entries_, server_.counters(), false);
  // An exclusive start is a reader's cursor, which yields a gap if it is not from this log.
  if (start.cursor <= end.cursor && (start.is_exclusive || start.cursor <= server_.mesh().end())) {
    mesh::Cursor after = start.cursor;
    if (!start.is_exclusive && after.position > 0) --after.position;
    read_range(server_.mesh(), topic, after, end, count, entries);
  }
  entries.reply_to(session);
  release_entries();
}

void Streams::release_entries() {
  entries_.clear();
  if (entries_.capacity() > unread_bytes_max) std::string().swap(entries_);
}

void Streams::xread(Session& session, Arguments arguments) {
  ReadRequest request = parse_xread(arguments, session.state().reader, server_.mesh().end());
  if (!try_reply(session, request, !request.block)) block(session, std::move(request));
}

// Replies if there are entries, or if `is_final`. Advances the request's cursors.
bool Streams::try_reply(Session& session, ReadRequest& request, bool is_final) {
  FoundStreams found;
  for (ReadRequest::Stream& stream : request.streams) {
    // The client's next call gets the remaining streams.
    if (entries_.size() >= unread_bytes_max) break;
    EntryArray entries(entries_, server_.counters(), request.is_extended);
    const auto add = [&](const auto& entry) { entries.add(entry); };
    const mesh::ReadOptions options{stream.after, request.count, stream.skip_history};
    stream.after = server_.mesh().read(stream.topic, options, add, add);
    if (entries.size() == 0 && !request.is_extended) continue;
    if (stream.skip_history && !request.is_extended) {
      auto& from_now = session.state().reader.from_now;
      if (from_now.size() >= from_now_topics_max) from_now.clear();
      from_now[stream.topic] = entries.last();
    }
    found.emplace_back(&stream, std::move(entries));
  }
  if (entries_.empty() && !is_final) return false;
  write_streams(session, found, request.is_extended);
  release_entries();
  return true;
}

void Streams::block(Session& session, ReadRequest request) {
  if (blocked_.empty()) examined_ = server_.mesh().end();
  for (const auto& stream : request.streams) blocked_[stream.topic].insert(&session);
  const auto timeout = *request.block;
  auto& blocked = session.state().reader.blocked;
  blocked = std::make_shared<StreamReader::Blocked>(
      StreamReader::Blocked{std::move(request), asio::steady_timer(server_.context())});
  if (timeout.count() == 0) return;
  blocked->timeout.expires_after(timeout);
  // The session exists for as long as its blocked read does.
  blocked->timeout.async_wait([this, &session, read = std::weak_ptr(blocked)](ErrorCode) {
    if (!read.expired()) wake_readers();
    if (!read.expired()) resume(*session.shared_from_this(), examined_, true);
  });
}

void Streams::unblock(Session& session) {
  const auto blocked = std::exchange(session.state().reader.blocked, nullptr);
  if (!blocked) return;
  for (const auto& stream : blocked->request.streams) remove_from(blocked_, stream.topic, session);
}

void Streams::resume(Session& session, mesh::Cursor quiet_until, bool is_final) {
  if (!session.state().reader.blocked) return;
  ReadRequest& request = session.state().reader.blocked->request;
  // Values of other topics may have pushed the original cursor out of the log meanwhile.
  for (auto& stream : request.streams) stream.after = std::max(stream.after, quiet_until);
  if (!try_reply(session, request, is_final)) return;
  unblock(session);
  // Writing now keeps the replies to many woken readers from being in memory together.
  session.write_output();
  session.count_unread();
  session.schedule_turn();
}

void Streams::wake_readers() {
  if (blocked_.empty()) return;
  std::unordered_set<const SessionIndex::mapped_type*> groups;
  bool has_gap = false;
  const mesh::Cursor quiet_until = examined_;
  examined_ = server_.mesh().read(
      mesh::all_topics, {.after = examined_},
      [&](const mesh::Value& value) {
        const auto found = blocked_.find(value.topic);
        if (found != blocked_.end()) groups.insert(&found->second);
      },
      [&](const mesh::Gap&) { has_gap = true; });
  if (has_gap) {
    for (const auto& [topic, sessions] : blocked_) groups.insert(&sessions);
  }
  std::unordered_set<std::shared_ptr<Session>> woken;
  for (const auto* group : groups) {
    for (Session* session : *group) woken.insert(session->shared_from_this());
  }
  for (const auto& session : woken) resume(*session, quiet_until, false);
}

}  // namespace bruit::agent
