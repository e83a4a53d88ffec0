#include "bruit/agent/server/transactions.h"

#include <fmt/format.h>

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
        form_(form) {}

  // Throws CommandError, without an effect, if a write is not supported.
  void start() {
    mesh::Batch batch;
    stage_all(batch);
    session_->state().is_executing = true;
    for (std::size_t index = 0; index < staged_.size(); ++index) count_subscribers(index);
    if (!batch.empty()) commit(batch);
    if (awaited_ == 0) finish();
  }

 private:
  struct Staged {
    StagedReply reply;
    std::size_t values_before;
  };

  static StagedReply stage_one(Stage& stage, const CommandQueue::Request& request) {
    if (request.command->stage == nullptr) return RunAfterCommit{};
    try {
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

  void stage_all(mesh::Batch& batch) {
    std::string buffer;
    Stage stage{server_, *session_, batch, session_->state().database, buffer};
    stage.is_transaction = true;
    stage.writes_keys = queue_.writes_keys();
    std::size_t reply_bytes = 0;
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
      self->end_wait();
    };
    ++awaited_;
    server_.mesh().async_count_subscribers({topics.begin(), topics.end()}, wanted->space, note);
  }

  void commit(const mesh::Batch& batch) {
    ++awaited_;
    server_.publishes().commit(*session_, batch,
                               [self = shared_from_this()](const mesh::PublishResult& result) {
                                 self->result_ = result;
                                 self->end_wait();
                               });
  }

  void end_wait() {
    if (--awaited_ == 0) finish();
  }

  void finish() {
    if (result_) {
      reply_to_all();
    } else {
      server_.command_counts().count_refusal(command_named("exec"), write_error(result_));
      session_->reply().error(batch_error(result_));
    }
    session_->state().is_executing = false;
    session_->state().visible_end = mesh::Cursor::now();
    session_->schedule_turn();
  }

  // The end of the log for a command that follows `values` of the batch.
  mesh::Cursor visible_end(std::size_t values) const {
    const std::vector<mesh::Cursor>& cursors = result_.cursors;
    if (cursors.empty()) return mesh::Cursor::now();
    if (values > 0) return cursors[values - 1];
    return {.run = cursors.front().run, .position = cursors.front().position - 1};
  }

  void reply_to_all() {
    // Values that have arrived go to the present subscriptions, and not into the array.
    server_.channels().deliver();
    if (form_ == Form::array) session_->reply().array(requests_.size());
    // A session that is closed must not be left with subscriptions.
    for (std::size_t index = 0; index < staged_.size() && !session_->is_closed(); ++index) {
      const auto& [reply, values_before] = staged_[index];
      if (std::holds_alternative<RunAfterCommit>(reply)) {
        session_->state().visible_end = visible_end(values_before);
        run_and_reply(*requests_[index].command, server_, *session_, requests_[index].arguments);
      } else {
        write_staged_reply(*session_, reply, result_);
      }
      if (session_->unread_bytes() > total_unread_bytes_max) {
        session_->drop("the replies of its transaction are above the limit of unread replies");
        session_->close();
      }
    }
  }

  Server& server_;
  std::shared_ptr<Session> session_;
  CommandQueue queue_;
  std::vector<std::string_view> views_;
  std::vector<CommandQueue::Request> requests_;
  Form form_;
  std::vector<Staged> staged_;  // of each request
  std::size_t awaited_ = 0;     // the commit and the counts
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
