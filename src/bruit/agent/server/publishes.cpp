#include "bruit/agent/server/publishes.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>
#include <variant>

#include "bruit/agent/protocol/refusal_codes.h"
#include "bruit/agent/server/commands.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// Of all clients. It is below the size at which the mesh refuses values, so that clients wait
// instead.
constexpr std::size_t total_pending_bytes_max = 2 * pending_bytes_max;
// The mesh starts a transaction only between handlers. If the waiting requests of all clients came
// first, the journal's thread and this one would take turns instead of working at the same time.
constexpr std::size_t key_writes_per_round = 128;
// A command with many keys counts for several, so that the rows of a round are still in the
// processor's cache when they are committed.
constexpr std::size_t arguments_per_key_write = 8;
// A batch that several commands share stays far below mesh::batch_size_max.
constexpr std::size_t shared_bytes_max = 256 * kibibyte;
// The request of a message that shares a batch. A larger one gains little from that.
constexpr std::size_t shared_request_bytes_max = 4 * kibibyte;
static_assert(topic_bytes_max == mesh::topic_size_max);

std::string_view code_of(const mesh::PublishResult& result) {
  if (result.error == mesh::PublishError::too_large) return refusal_code::too_large;
  switch (result.cause) {
    case mesh::RefusalCause::back_pressure:
      return refusal_code::back_pressure;
    case mesh::RefusalCause::journal:
      return refusal_code::disk;
    case mesh::RefusalCause::leaving:
    case mesh::RefusalCause::stopped:
      return refusal_code::leaving;
    case mesh::RefusalCause::keys_full:
      return refusal_code::keys_full;
    case mesh::RefusalCause::keys_loading:
      return refusal_code::keys_loading;
    case mesh::RefusalCause::none:
      break;
  }
  return {};
}

}  // namespace

std::string write_error(const mesh::PublishResult& result) {
  if (result.error == mesh::PublishError::unknown) return "UNKNOWN " + result.reason;
  const std::string_view code = code_of(result);
  if (code == refusal_code::keys_full) {
    return fmt::format("{} {} The option is --key-bytes.", code, result.reason);
  }
  if (code == refusal_code::keys_loading) return fmt::format("{} {}", code, result.reason);
  return fmt::format("ERR {}{}{}", code, code.empty() ? "" : " ", result.reason);
}

std::string abort_error(std::string_view code, std::string_view reason) {
  return fmt::format("EXECABORT {}{}Transaction discarded because of: {}", code,
                     code.empty() ? "" : " ", reason);
}

std::string batch_error(const mesh::PublishResult& result) {
  if (result.error == mesh::PublishError::unknown) return write_error(result);
  return abort_error(code_of(result), result.reason);
}

std::size_t pending_cost(const mesh::Batch& batch) {
  return batch.bytes() +
         std::max<std::size_t>(batch.values() + batch.key_writes(), 1) * pending_overhead;
}

bool Publishes::try_stage(Session& session, const Command& command, Arguments arguments) {
  const bool is_of_keys = command.writes != Command::Writes::values;
  const bool writes_keys = command.writes == Command::Writes::keys;
  if (is_of_keys && !keeps_order(session, command.needs_all_keys)) return false;
  if (!has_room(session, command.writes)) return false;
  if (writes_keys && !join_round(session, arguments)) return false;
  batch_.clear();
  const bool is_shared_message = !is_of_keys && can_share_message(session, arguments);
  Stage stage{server_, session, is_shared_message ? messages_ : batch_, session.state().database,
              buffer_};
  stage.writes_keys = writes_keys;
  stage.sees_pending_keys = true;
  try {
    StagedReply staged = command.stage(stage, arguments);
    server_.request_order().note_writes(session, stage.written);
    auto* const known = std::get_if<KnownReply>(&staged);
    std::string reply = known != nullptr ? std::move(known->bytes) : std::string();
    if (is_shared_message) {
      add_shared_message(session, command, std::move(reply));
    } else {
      add_command(session, command, arguments, std::move(reply));
    }
  } catch (const CommandError& error) {
    refuse(session, error.what());
    server_.command_counts().count_refusal(command, error.what());
  }
  return true;
}

// `batch_` has the command's writes. An empty reply stands for the id of its message.
void Publishes::add_command(Session& session, const Command& command, Arguments arguments,
                            std::string reply) {
  ClientState& state = session.state();
  const bool is_read = command.writes == Command::Writes::nothing;
  const bool writes_keys = command.writes == Command::Writes::keys;
  const std::string_view request = is_read ? session.present_request() : std::string_view();
  const std::size_t write_cost = pending_cost(batch_);
  const std::size_t reply_size = reply.size();
  const std::size_t cost = write_cost + reply_size + request.size();
  if (!is_read) state.ticket.burst_bytes += write_cost;

  const bool is_shared = is_read || (writes_keys && try_to_share(command, arguments, write_cost));
  if (!is_shared) writes_keys ? flush() : flush_messages();
  Lane& lane = lane_of(command.writes);
  lane.bytes += cost;
  if (is_shared) shared_.bytes += cost;
  // While `shared_` has replies, the client's latest command of keys is among them.
  if (writes_keys && shared_.replies > 0 && state.replies.try_to_extend(command, reply, cost))
    return;
  lane.replies.push_back(&state.replies.add({.command = &command,
                                             .bytes = std::move(reply),
                                             .request = std::string(request),
                                             .database = state.database,
                                             .cost = cost,
                                             .held_bytes = reply_size}));
  if (!is_shared) return submit(batch_, {session.shared_from_this(), cost, 1});
  if (shared_.replies++ == 0) shared_.session = session.shared_from_this();
}

// Moves the writes of `batch_` to the shared batch, if the mesh cannot refuse them. No command then
// fails because of another. A command that writes nothing needs its own batch, because only that
// tells the mesh that the client's next message rests on the writes of other agents.
bool Publishes::try_to_share(const Command& command, Arguments arguments, std::size_t bytes) {
  const std::size_t size_max = std::min(key_bytes_max, server_.config().mesh.value_size_max);
  if (batch_.key_writes() == 0 || batch_.bytes() > size_max) return false;
  if (shared_batch_.key_writes() == 0) {
    shared_room_ = std::min(server_.mesh().key_room(), shared_bytes_max);
  }
  if (bytes > shared_room_) return false;
  shared_room_ -= bytes;
  shared_batch_.take_key_writes(batch_);
  command.keys.for_each(arguments, [this](std::string_view key) { shared_keys_.set(bit_of(key)); });
  return true;
}

// Whether the mesh can neither refuse the message nor make it wait, so that no command fails
// because of another. A message is smaller than its request, whose second argument is the topic.
bool Publishes::can_share_message(Session& session, Arguments arguments) {
  const std::size_t bytes = session.present_request().size();
  if (bytes > std::min(shared_request_bytes_max, server_.config().mesh.value_size_max) ||
      !is_topic(arguments[1])) {
    return false;
  }
  const std::size_t cost = bytes + pending_overhead;
  if (cost > message_room_) flush_messages();
  if (messages_.empty()) message_room_ = std::min(server_.mesh().value_room(), shared_bytes_max);
  if (cost > message_room_) return false;
  message_room_ -= cost;
  return true;
}

// The last message of `messages_` is the command's.
void Publishes::add_shared_message(Session& session, const Command& command, std::string reply) {
  ClientState& state = session.state();
  const bool is_first = messages_.values() == 1;
  if (is_first) add_call(messages_, {session.shared_from_this()});
  const std::size_t reply_size = reply.size();
  const std::size_t write_cost = session.present_request().size() + pending_overhead;
  const std::size_t cost = write_cost + reply_size;
  state.ticket.burst_bytes += write_cost;
  log_.bytes += cost;
  log_.calls.back().bytes += cost;
  if (!is_first && !reply.empty() && state.replies.try_to_extend(command, reply, cost)) return;
  ++log_.calls.back().replies;
  log_.replies.push_back(&state.replies.add(
      {.command = &command, .bytes = std::move(reply), .cost = cost, .held_bytes = reply_size}));
}

void Publishes::flush_messages() {
  if (messages_.empty()) return;
  send(messages_);
  messages_.clear();
}

std::size_t Publishes::bit_of(std::string_view key) const {
  return std::hash<std::string_view>{}(key) % shared_keys_.size();
}

void Publishes::flush_writes() {
  if (shared_batch_.key_writes() > 0) flush();
}

void Publishes::flush_writes_of(std::string_view key) {
  if (shared_batch_.key_writes() > 0 && shared_keys_.test(bit_of(key))) flush();
}

// The messages go first, so that they are stored no later than the keys that follow them.
void Publishes::flush() {
  flush_messages();
  if (shared_.replies == 0) return;
  submit(shared_batch_, std::exchange(shared_, {}));
  shared_batch_.clear();
  shared_keys_.reset();
}

// A message that waits for room in the log must not be overtaken, or a crash could keep a key and
// lose the message before it. A read of messages runs when its reply is due, and a key that was
// read before that could be older than a message that announces it.
bool Publishes::keeps_order(Session& session, bool reads_keys) {
  const ClientState& state = session.state();
  if (reads_keys && state.replies.will_read_messages()) return false;
  return state.pending_log_calls == 0 || server_.mesh().value_room() > 0;
}

// A round ends after the handlers that were due at its beginning.
bool Publishes::join_round(Session& session, Arguments arguments) {
  if (round_size_ >= key_writes_per_round) {
    session.schedule_turn();
    return false;
  }
  if (round_size_ == 0) boost::asio::post(server_.context(), [this] { round_size_ = 0; });
  round_size_ += 1 + arguments.size() / arguments_per_key_write;
  return true;
}

bool Publishes::has_room(Session& session, Command::Writes writes) {
  const bool is_read = writes == Command::Writes::nothing;
  if (!is_read && !server_.turns().admits_write(session)) return false;
  Lane& lane = lane_of(writes);
  if (lane.bytes < total_pending_bytes_max) return true;
  lane.waiting_for_room.try_emplace(&session, session.shared_from_this());
  return false;
}

void Publishes::commit(Session& session, const mesh::Batch& batch, OnCommitted done) {
  flush();
  const std::size_t cost = pending_cost(batch);
  session.state().ticket.burst_bytes += cost;
  (batch.values() > 0 ? log_ : keys_).bytes += cost;
  submit(batch, {session.shared_from_this(), cost, 0, std::move(done)});
}

void Publishes::await_keys(Session& session, OnCommitted done) {
  flush();
  submit({}, {.session = session.shared_from_this(), .done = std::move(done)});
}

void Publishes::add_call(const mesh::Batch& batch, Call call) {
  Lane& lane = batch.values() > 0 ? log_ : keys_;
  ++call.session->state().pending_calls;
  if (&lane == &log_) ++call.session->state().pending_log_calls;
  if (!batch.empty()) {
    call.session->state().wait_scope.note_write(&lane == &log_, server_.mesh().published());
  }
  lane.calls.push_back(std::move(call));
}

// An empty batch is that of reads, and only waits.
void Publishes::send(const mesh::Batch& batch) {
  Lane& lane = batch.values() > 0 ? log_ : keys_;
  const auto done = [this, &lane](const mesh::PublishResult& result) { complete(lane, result); };
  if (batch.empty()) return server_.mesh().async_await_pending_keys(done);
  server_.mesh().async_commit(batch, done);
}

void Publishes::submit(const mesh::Batch& batch, Call call) {
  add_call(batch, std::move(call));
  send(batch);
}

void Publishes::complete(Lane& lane, const mesh::PublishResult& result) {
  const Call call = std::move(lane.calls.front());
  lane.calls.pop_front();
  Session& session = *call.session;
  lane.bytes -= call.bytes;
  --session.state().pending_calls;
  if (&lane == &log_) --session.state().pending_log_calls;

  // Sessions that found no room go first, so that busy ones cannot starve them.
  if (!lane.waiting_for_room.empty() && lane.bytes < total_pending_bytes_max) {
    for (const auto& [key, waiting] : std::exchange(lane.waiting_for_room, {})) {
      waiting->schedule_turn();
    }
  }
  session.schedule_turn();

  for (std::size_t left = call.replies, command = 0; left > 0; --left) {
    decide(session, *lane.replies.front(), result, command);
    command += lane.replies.front()->commands;
    lane.replies.pop_front();
  }
  if (call.done) call.done(result);
  session.write_due_replies();
}

// In a call with messages, `message` is the index of the reply's first one.
void Publishes::decide(Session& session, PendingReply& reply, const mesh::PublishResult& result,
                       std::size_t message) {
  reply.awaited = 0;
  if (result) {
    if (result.cursors.empty()) return;
    const mesh::Cursor cursor = result.cursors.at(message);
    session.state().replies.note_published(reply, cursor);
    if (reply.bytes.empty()) Writer(reply.bytes).bulk(id_text(cursor).view());
  } else if (reply.command->writes == Command::Writes::nothing) {
    reply.bytes = repeat_read(session, reply);
  } else {
    const std::string error = write_error(result);
    reply.bytes.clear();
    for (std::size_t left = reply.commands; left > 0; --left) {
      server_.command_counts().count_refusal(*reply.command, error);
      Writer(reply.bytes).error(error);
    }
  }
}

// The client's later writes have failed together with those that the read has seen, so the durable
// keys are those at its place in the pipeline.
std::string Publishes::repeat_read(Session& session, const PendingReply& reply) {
  RequestParser parser;
  parser.parse(reply.request, {});
  Stage stage{server_, session, batch_, reply.database, buffer_};
  try {
    return std::get<KnownReply>(reply.command->stage(stage, parser.arguments())).bytes;
  } catch (const CommandError& error) {
    server_.command_counts().count_refusal(*reply.command, error.what());
    std::string bytes;
    Writer(bytes).error(error.what());
    return bytes;
  }
}

}  // namespace bruit::agent
