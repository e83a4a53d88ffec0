#include "bruit/agent/server/transactions.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/agent/protocol/refusal_codes.h"
#include "bruit/agent/server/command_queue.h"
#include "bruit/agent/server/commands.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"
#include "bruit/agent/server/streams/stream_names.h"

namespace bruit::agent {
namespace {

static_assert(RequestLimits{}.arguments_max <= mesh::counted_topics_max);

// One EXEC, from staging to its reply. The callbacks that it waits for keep it alive.
class Execution : public std::enable_shared_from_this<Execution> {
 public:
  enum class Form : std::uint8_t { array, single_reply };

  Execution(Server& server, Session& session, CommandQueue queue, Form form)
      : server_(server),
        session_(session.shared_from_this()),
        queue_(std::move(queue)),
        requests_(queue_.requests(views_)),
        form_(form),
        database_(session.state().database) {}

  // Throws CommandError, without an effect, if a write is not supported.
  void start() {
    mesh::Batch batch;
    ClientState& state = session_->state();
    const bool is_behind_others = !state.replies.empty();
    const std::size_t reply_bytes = stage_all(batch, queue_.writes_keys() || is_behind_others);
    if (!is_behind_others && batch.empty() && std::ranges::none_of(staged_, is_count)) {
      return finish(mesh::Cursor::now());
    }
    reply_ = &state.replies.add(
        {.awaited = 0,
         .write = [self = shared_from_this()](mesh::Cursor end) { self->finish(end); },
         .streams = queue_.streams(),
         .cost = std::max(queue_.bytes(), pending_cost(batch)) + reply_bytes,
         .held_bytes = reply_bytes});
    may_overlap_ = may_overlap_ || (form_ == Form::single_reply && is_count(staged_.front()));
    state.is_executing = !may_overlap_;
    for (std::size_t index = 0; index < staged_.size(); ++index) count_subscribers(index);
    if (is_behind_others && queue_.reads_keys() && !queue_.writes_keys()) await_keys();
    if (!batch.empty()) commit(batch);
  }

 private:
  struct Staged {
    StagedReply reply;
    std::size_t values_before;
  };

  static bool is_count(const Staged& staged) {
    return std::holds_alternative<SubscriberCountsReply>(staged.reply);
  }

  static StagedReply stage_one(Stage& stage, const CommandQueue::Request& request) {
    try {
      if (request.command->streams != StreamAccess::none) {
        refuse_keys_as_streams(stage, request.arguments);
      }
      if (request.command->stage == nullptr) return RunAfterCommit{};
      return request.command->stage(stage, request.arguments);
    } catch (const UnsupportedWrite& error) {
      stage.server.command_counts().count_refusal(*request.command, error.what());
      throw CommandError(abort_error({}, without_error_codes(error.what())));
    } catch (const CommandError& error) {
      stage.server.command_counts().count_refusal(*request.command, error.what());
      KnownReply reply;
      Writer(reply.bytes).error(error.what());
      return reply;
    }
  }

  // Returns the bytes of the replies that are known.
  std::size_t stage_all(mesh::Batch& batch, bool sees_pending_keys) {
    std::string buffer;
    Stage stage{server_, *session_, batch, database_, buffer};
    stage.is_transaction = true;
    stage.writes_keys = queue_.writes_keys();
    stage.sees_pending_keys = sees_pending_keys;
    std::size_t reply_bytes = 0;
    staged_.clear();
    staged_.reserve(requests_.size());
    for (const CommandQueue::Request& request : requests_) {
      const std::size_t values_before = batch.values();
      staged_.push_back({stage_one(stage, request), values_before});
      if (const auto* known = std::get_if<KnownReply>(&staged_.back().reply)) {
        reply_bytes += known->bytes.size();
      }
      // EXPIRE copies its key's value for the later commands, so a short queue can need much
      // memory.
      if (reply_bytes > key_reply_bytes_max ||
          batch.bytes() + stage.staged_key_bytes > queued_bytes_max) {
        throw CommandError(abort_error(refusal_code::too_large,
                                       "Its replies or writes have too many bytes. Split it."));
      }
    }
    server_.request_order().note_writes(*session_, stage.written);
    return reply_bytes;
  }

  void count_subscribers(std::size_t index) {
    const auto* wanted = std::get_if<SubscriberCountsReply>(&staged_[index].reply);
    if (wanted == nullptr) return;
    const Arguments topics = requests_[index].arguments.subspan(2);
    const auto note = [self = shared_from_this(), index, topics](const auto& result) {
      Writer reply(self->staged_[index].reply.emplace<KnownReply>().bytes);
      reply.array(2 * topics.size());
      for (std::size_t i = 0; i < topics.size(); ++i) {
        reply.bulk(topics[i]);
        reply.integer(static_cast<std::size_t>(result.counts[i]));
      }
      --self->reply_->awaited;
      self->session_->write_due_replies();
      self->session_->schedule_turn();
    };
    ++reply_->awaited;
    server_.mesh().async_count_subscribers({topics.begin(), topics.end()}, wanted->space, note);
  }

  void commit(const mesh::Batch& batch) {
    ++reply_->awaited;
    const auto note = [self = shared_from_this()](const mesh::PublishResult& result) {
      self->result_ = result;
      --self->reply_->awaited;
      if (!result || result.cursors.empty()) return;
      self->session_->state().replies.note_published(*self->reply_, result.cursors.front());
    };
    server_.publishes().commit(*session_, batch, note);
  }

  // The transaction writes no keys, but has read pending ones.
  void await_keys() {
    ++reply_->awaited;
    const auto note = [self = shared_from_this()](const mesh::PublishResult& result) {
      --self->reply_->awaited;
      if (!result) self->repeat_reads();
    };
    server_.publishes().await_keys(*session_, note);
  }

  void repeat_reads() {
    try {
      mesh::Batch unused;
      stage_all(unused, false);
    } catch (const CommandError&) {
      // Its messages may be published, so the reply cannot be EXECABORT.
      drop_client();
    }
  }

  void drop_client() {
    session_->drop("the replies of its transaction are above the limit of unread replies");
    session_->close();
  }

  // `end` is the end of the log before the client's next message.
  void finish(mesh::Cursor end) {
    ClientState& state = session_->state();
    state.is_executing = true;
    // A SELECT after the transaction may have run already.
    const mesh::Space latest_database = std::exchange(state.database, database_);
    if (result_) {
      reply_to_all(end);
    } else {
      server_.command_counts().count_refusal(command_named("exec"), write_error(result_));
      session_->reply().error(batch_error(result_));
    }
    if (may_overlap_) state.database = latest_database;
    state.is_executing = false;
    state.visible_end = mesh::Cursor::now();
  }

  // The end of the log for a command that follows `values` of the batch.
  mesh::Cursor visible_end(std::size_t values) const {
    const std::vector<mesh::Cursor>& cursors = result_.cursors;
    if (cursors.empty()) return mesh::Cursor::now();
    return values > 0 ? cursors[values - 1] : end_before(cursors.front());
  }

  void reply_to_all(mesh::Cursor end) {
    // Values that have arrived go to the present subscriptions, and not into the array.
    if (!may_overlap_) {
      server_.channels().bring_up_to_date(*session_, TurnClock::time_point::max());
    }
    if (form_ == Form::array) session_->reply().array(requests_.size());
    // A session that is closed must not be left with subscriptions.
    for (std::size_t index = 0; index < staged_.size() && !session_->is_closed(); ++index) {
      const auto& [reply, values_before] = staged_[index];
      if (const auto* known = std::get_if<KnownReply>(&reply)) {
        session_->append(known->bytes);
      } else if (const auto* id = std::get_if<IdReply>(&reply)) {
        session_->reply().bulk(id_text(result_.cursors.at(id->value)).view());
      } else {
        session_->state().visible_end = std::min(end, visible_end(values_before));
        run_and_reply(*requests_[index].command, server_, *session_, requests_[index].arguments);
      }
      if (session_->unread_bytes() > total_unread_bytes_max) drop_client();
    }
  }

  Server& server_;
  std::shared_ptr<Session> session_;
  CommandQueue queue_;
  std::vector<std::string_view> views_;
  std::vector<CommandQueue::Request> requests_;
  Form form_;
  bool may_overlap_ = queue_.may_overlap();  // The client's later requests run before the reply.
  mesh::Space database_;                     // at EXEC
  std::vector<Staged> staged_;               // of each request
  PendingReply* reply_ = nullptr;  // in the session's queue, for as long as it awaits a result
  mesh::PublishResult result_;
};

}  // namespace

void run_multi(Server& /*server*/, Session& session, Arguments /*arguments*/) {
  if (session.state().transaction) throw CommandError("ERR MULTI calls can not be nested");
  session.state().transaction.emplace();
  session.reply().simple("OK");
}

void run_discard(Server& /*server*/, Session& session, Arguments /*arguments*/) {
  if (!session.state().transaction) throw CommandError("ERR DISCARD without MULTI");
  session.state().transaction.reset();
  session.reply().simple("OK");
}

// WATCH is refused, so no key is watched. Pools send UNWATCH before they reuse a connection.
void run_unwatch(Server& /*server*/, Session& session, Arguments /*arguments*/) {
  session.reply().simple("OK");
}

bool may_execute(Server& server, Session& session, const CommandQueue& queue) {
  const bool is_behind_others = !session.state().replies.empty();
  if (is_behind_others && !queue.may_overlap()) return false;
  const bool uses_keys = queue.reads_keys() || queue.writes_keys();
  if (uses_keys && !server.publishes().keeps_order(session, queue.reads_keys())) return false;
  // The mesh refuses keys with messages at once if the log is full. The client's own pending
  // messages must not be the cause of that.
  server.publishes().flush_messages();
  const bool writes_both = queue.writes_keys() && queue.writes() == Command::Writes::values;
  if (is_behind_others && writes_both &&
      server.mesh().value_room() < queue.bytes() + queue.size() * pending_overhead) {
    return false;
  }
  return queue.writes() == Command::Writes::nothing ||
         server.publishes().has_room(session, queue.writes());
}

void run_exec(Server& server, Session& session, Arguments /*arguments*/) {
  std::optional<CommandQueue> queue = std::exchange(session.state().transaction, std::nullopt);
  if (!queue) throw CommandError("ERR EXEC without MULTI");
  if (queue->has_failed()) {
    throw CommandError("EXECABORT Transaction discarded because of previous errors.");
  }
  std::make_shared<Execution>(server, session, std::move(*queue), Execution::Form::array)->start();
}

void queue_command(Session& session, CommandQueue& queue, const Command& command,
                   Arguments arguments) {
  queue.add(command, arguments);
  if (queue.bytes() <= queued_bytes_max) return session.reply().simple("QUEUED");
  queue.fail();
  session.reply().error(
      fmt::format("ERR {} The commands of the transaction have more than {} bytes. Split it.",
                  refusal_code::too_large, queued_bytes_max));
}

void execute_alone(Server& server, Session& session, const Command& command, Arguments arguments) {
  CommandQueue queue;
  queue.add(command, arguments);
  std::make_shared<Execution>(server, session, std::move(queue), Execution::Form::single_reply)
      ->start();
}

}  // namespace bruit::agent
