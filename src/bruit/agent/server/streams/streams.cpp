#include "bruit/agent/server/streams/streams.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "bruit/agent/server/command.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

constexpr std::size_t from_now_topics_max = 4096;
constexpr std::chrono::milliseconds block_max = std::chrono::hours(24 * 365 * 10);

// Programs start a stream at "0", "0-1" or "1" to read all of it. The id of an extended read is
// never a time, so any that the agent does not know yields a gap.
mesh::Cursor after_argument(const mesh::Mesh& mesh, std::string_view text, bool is_extended) {
  const mesh::Cursor after = is_extended ? cursor_argument(text, 0) : id_argument(mesh, text, 0);
  const bool may_be_cursor = is_extended && after.run > 0 && after.position > 0;
  return after.run < run_min && !may_be_cursor ? mesh::Cursor::oldest() : after;
}

std::chrono::milliseconds block_argument(std::string_view text) {
  const auto time = parse_integer_argument(text);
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
      const std::int64_t count = integer_argument(rest[size++]);
      request.count = count > 0 ? static_cast<std::size_t>(count) : ReadRequest().count;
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

// "$" stands for `start` while the client resumes and has not read entries of the topic from there,
// and else for `end`. A client that always sends "$" would otherwise spin on the messages of
// --restart-window. `start` is empty after the window.
ReadRequest parse_xread(Server& server, Session& session, Arguments arguments,
                        std::optional<mesh::Cursor> start, mesh::Cursor end) {
  ClientState& state = session.state();
  const StreamReader& reader = state.reader;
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
    if (!request.is_extended) refuse_key_as_stream(server, session, topic);
    const auto last = reader.from_now.find(topic);
    const bool resumes = id == "$" && start && last == reader.from_now.end() &&
                         state.resumption.admit(Resumption::Kind::stream, topic);
    const mesh::Cursor now = resumes ? start.value_or(end) : end;
    const mesh::Cursor after =
        id == "$" ? now : after_argument(server.mesh(), id, request.is_extended);
    const bool is_from_now = id == "$" || (last != reader.from_now.end() && last->second == after);
    request.streams.push_back({.topic = std::string(topic),
                               .after = after,
                               .skip_history = is_from_now || request.skip_history,
                               .lacks_id = id == "$"});
  }
  return request;
}

using FoundStreams = std::vector<std::pair<const ReadRequest::Stream*, EntryArray>>;

void write_streams(Session& session, FoundStreams found, bool is_extended) {
  if (found.empty()) return session.reply().null_array();
  const bool is_map = session.state().protocol == Resp::three && !is_extended;
  is_map ? session.reply().map(found.size()) : session.reply().array(found.size());
  for (auto& [stream, entries] : found) {
    if (!is_map) session.reply().array(is_extended ? 3 : 2);
    session.reply().bulk(stream->topic);
    session.reply_with(std::move(entries));
    if (is_extended) session.reply().bulk(id_text(stream->after).view());
  }
}

// The blocked reader has no entry up to `quiet_until`.
void wake(Session& session, mesh::Cursor quiet_until) {
  StreamReader::Blocked& blocked = *session.state().reader.blocked;
  if (std::exchange(blocked.is_woken, true)) return;
  // Values of other topics may have pushed the original cursor out of the log meanwhile.
  for (auto& stream : blocked.request.streams) stream.after = std::max(stream.after, quiet_until);
  session.schedule_pushes();
}

}  // namespace

void Streams::xread(Session& session, Arguments arguments) {
  ClientState& state = session.state();
  const mesh::Cursor end = std::min(server_.mesh().end(), state.visible_end);
  std::optional<mesh::Cursor> start;
  if (server_.has_window_for_streams() && server_.mesh().is_in_restart_window()) {
    start = std::min(server_.mesh().subscription_start(), end);
  }
  ReadRequest request = parse_xread(server_, session, arguments, start, end);
  const bool may_block = request.block && !state.is_executing;
  if (!try_reply(session, request, !may_block)) block(session, std::move(request));
}

// Replies if there are entries, or if `is_final`. Advances the request's cursors.
bool Streams::try_reply(Session& session, ReadRequest& request, bool is_final) {
  ClientState& state = session.state();
  FoundStreams found;
  bool has_entries = false;
  for (ReadRequest::Stream& stream : request.streams) {
    mesh::ReadOptions range{.after = stream.after,
                            .limit = request.count,
                            .skip_history = stream.skip_history,
                            .space = state.database,
                            .until = state.visible_end};
    EntryArray entries(server_.mesh(), stream.topic, range, request.is_extended);
    stream.after = entries.extent().next;
    has_entries = has_entries || entries.size() > 0;
    if (entries.size() == 0 && !request.is_extended) continue;
    if (stream.skip_history && !request.is_extended) {
      if (state.reader.from_now.size() >= from_now_topics_max) state.reader.from_now.clear();
      state.reader.from_now[stream.topic] = entries.extent().last;
    }
    if (stream.lacks_id && entries.size() > 0 && server_.has_window_for_streams()) {
      range.until = entries.extent().last;
      state.pushes.add_read(stream.topic, range);
    }
    found.emplace_back(&stream, std::move(entries));
  }
  if (!has_entries && !is_final) return false;
  write_streams(session, std::move(found), request.is_extended);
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
    if (read.expired()) return;
    wake_readers();
    wake(session, examined_);
    read.lock()->has_timed_out = true;
  });
}

void Streams::unblock(Session& session) {
  const auto blocked = std::exchange(session.state().reader.blocked, nullptr);
  if (!blocked) return;
  for (const auto& stream : blocked->request.streams) remove_from(blocked_, stream.topic, session);
}

void Streams::resume(Session& session) {
  StreamReader::Blocked& blocked = *session.state().reader.blocked;
  if (!std::exchange(blocked.is_woken, false)) return;
  if (try_reply(session, blocked.request, blocked.has_timed_out)) unblock(session);
}

// The mesh keeps due what follows the latest read of a topic, even if that read is empty.
void Streams::note_blocked_read(Session& session) {
  const ClientState& state = session.state();
  if (!state.reader.blocked) return;
  for (const auto& [topic, after, skip_history, lacks_id] : state.reader.blocked->request.streams) {
    server_.mesh().read(
        topic, {.after = after, .limit = 0, .skip_history = skip_history, .space = state.database},
        {}, {});
  }
}

void Streams::wake_readers() {
  if (blocked_.empty()) return;
  std::unordered_set<const SessionIndex::mapped_type*> groups;
  bool has_gap = false;
  std::string_view previous;  // No topic is empty.
  const mesh::Cursor quiet_until = examined_;
  examined_ = server_.mesh().read(
      mesh::all_topics, {.after = examined_, .space = mesh::all_spaces},
      [&](const mesh::Value& value) {
        if (std::exchange(previous, value.topic) == value.topic) return;
        const auto found = blocked_.find(value.topic);
        if (found != blocked_.end()) groups.insert(&found->second);
      },
      [&](const mesh::Gap&) { has_gap = true; });
  if (has_gap) {
    for (const auto& [topic, sessions] : blocked_) groups.insert(&sessions);
  }
  // NOLINTNEXTLINE(bugprone-nondeterministic-pointer-iteration-order): topics are independent.
  for (const auto* group : groups) {
    for (Session* session : *group) wake(*session, quiet_until);
  }
}

}  // namespace bruit::agent
