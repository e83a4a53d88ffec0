#include "bruit/agent/server/keys/key_flushes.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/agent/server/commands.h"
#include "bruit/agent/server/keys/key_access.h"
#include "bruit/agent/server/log.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// Even with the longest keys, the deletes of one step fit into a batch.
constexpr std::size_t flush_effort = 1024;

// Where a flush continues, and the last database that it empties.
struct FlushPlace {
  mesh::Space database, last;
  std::uint64_t cursor = 0;
  std::shared_ptr<RequestOrder::Wait> wait{};  // of a flush that takes several steps

  bool is_end() const { return database > last; }
  void advance(std::uint64_t next) {
    cursor = next;
    if (next == 0) ++database;
  }
};

FlushPlace parse_flush(Arguments arguments, mesh::Space selected) {
  const bool has_mode =
      arguments.size() == 2 && (is_word(arguments[1], "sync") || is_word(arguments[1], "async"));
  if (arguments.size() > 1 && !has_mode) throw CommandError(syntax_error);
  if (is_word(arguments[0], "flushdb")) return {selected, selected};
  return {0, mesh::key_spaces - 1};
}

std::vector<KeyHash> keys_of(const FlushPlace& place) {
  std::vector<KeyHash> keys;
  for (mesh::Space each = place.database; each <= place.last; ++each)
    keys.push_back(every_key(each));
  return keys;
}

void refuse_streams(Server& server, Session& session, const FlushPlace& place) {
  for (mesh::Space database = place.database; database <= place.last; ++database) {
    if (const auto name = find_stream(server.mesh(), session.state().added_streams, database)) {
      throw UnsupportedWrite(fmt::format(
          "ERR a flush cannot delete the stream '{}' in database {}: only the retention drops "
          "entries. Delete the keys by name, or keep streams in another database",
          echoed(*name), database));
    }
  }
}

// The other members see only deletes, so this line is the one trace of a flush.
void log_flush(const FlushPlace& place, std::string_view source) {
  const std::string databases =
      place.database == place.last ? fmt::format("database {}", place.last) : "all databases";
  log_event(LogLevel::info,
            fmt::format("{} flushes the keys of {} on every agent", source, databases));
}

// It goes on if the client disconnects, but then spares the keys that later requests have written.
void continue_flush(Server& server, const std::shared_ptr<Session>& session, const Command& command,
                    FlushPlace place) {
  if (session->has_gone()) place.wait->note_gone();
  const mesh::KeyOptions options{
      .space = place.database, .includes_pending = true, .includes_hidden = true};
  mesh::Batch batch;
  batch.await_pending_keys();
  const auto erase = [&](const mesh::KeyEntry& entry) {
    if (place.wait->is_overwritten(hash_of_key(options.space, entry.key))) return;
    batch.erase(entry.key, options.space);
  };
  place.advance(server.mesh().scan(place.cursor, flush_effort, erase, options));
  const auto go_on = [&server, session, &command, place](const mesh::PublishResult& result) {
    if (result && !place.is_end() && !server.context().stopped()) {
      if (!server.turns().is_behind()) return continue_flush(server, session, command, place);
      ++session->state().pending_calls;  // so that the connection stays open for the reply
      return server.turns().await_catch_up([&server, session, &command, place] {
        --session->state().pending_calls;
        continue_flush(server, session, command, place);
      });
    }
    if (!result) {
      server.command_counts().count_refusal(command, write_error(result));
      session->reply().error(write_error(result) + " Some keys may be deleted.");
    } else if (!place.is_end()) {
      session->reply().error("UNKNOWN The agent has stopped. Some keys may be deleted.");
    } else if (place.wait->has_lost_track()) {
      session->reply().error(fmt::format("{} Some keys may be deleted.", overtaken_error));
    } else {
      session->reply().simple("OK");
    }
    session->state().awaits_cluster = false;
    session->schedule_turn();
  };
  server.publishes().commit(*session, batch, go_on);
}

}  // namespace

void run_flush(Server& server, Session& session, Arguments arguments) {
  FlushPlace place = parse_flush(arguments, session.state().database);
  refuse_streams(server, session, place);
  server.request_order().note_writes(session, keys_of(place));
  place.wait = std::make_shared<RequestOrder::Wait>(server.request_order(), session.wait());
  log_flush(place, fmt::format("client {}", session.state().id));
  session.state().awaits_cluster = true;
  continue_flush(server, session.shared_from_this(), command_named(arguments[0]), place);
}

StagedReply stage_flush(Stage& stage, Arguments arguments) {
  const mesh::Space selected = stage.database;
  refuse_streams(stage.server, stage.session, parse_flush(arguments, selected));
  for (FlushPlace place = parse_flush(arguments, selected); !place.is_end();) {
    stage.database = place.database;
    KeyAccess keys(stage);
    std::vector<std::string> names;
    const auto note = [&](const mesh::KeyEntry& entry) { names.emplace_back(entry.key); };
    keys.include_hidden();
    place.advance(keys.scan(place.cursor, flush_effort, note));
    for (const std::string& name : names) keys.erase(name);
    if (stage.batch.bytes() > mesh::batch_size_max) {
      throw UnsupportedWrite("ERR the keys are too many for a transaction. Flush them outside it");
    }
  }
  stage.database = selected;
  stage.written.append_range(keys_of(parse_flush(arguments, selected)));
  log_flush(parse_flush(arguments, selected), "a transaction");
  return KnownReply{"+OK\r\n"};
}

}  // namespace bruit::agent
