// Batches on their way into the log or the keys, whose replies wait until they are durable.
//
// A client's writes are staged one after the other, without waiting for the disk, so a pipeline
// shares its syncs. A read of keys among them sees all pending writes, and replies when those are
// durable.
#pragma once

#include <bitset>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "bruit/agent/server/command.h"
#include "bruit/agent/server/reply_queue.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

// What a pending command counts for in addition to its bytes, as does each key or message.
inline constexpr std::size_t pending_overhead = 256;

class Publishes {
 public:
  using OnCommitted = std::function<void(const mesh::PublishResult&)>;

  explicit Publishes(Server& server) : server_(server) {}

  // Executes a write outside a transaction, or a read of keys behind pending replies. Returns false
  // if it must wait. Small commands share batches, so flush() must end the session's turn.
  bool try_stage(Session& session, const Command& command, Arguments arguments);
  void flush();
  void flush_messages();  // Mesh::value_room() counts them only afterwards.
  // One of these precedes a read of pending keys, which sees only the writes that the mesh has.
  void flush_writes();
  void flush_writes_of(std::string_view key);
  // Whether the shared batch is a run of one kind of write. The mesh prefetches those keys itself.
  bool is_collecting_writes() const {
    return shared_.replies == 1 && shared_batch_.key_writes() > 1;
  }

  // The messages that the present turn has staged and the mesh has not got yet.
  std::size_t shared_messages() const { return messages_.values(); }

  // If one of these two returns false, the session gets a turn when it can proceed.
  bool has_room(Session& session, Command::Writes writes);
  // Whether a command of keys would take effect after the client's earlier commands.
  bool keeps_order(Session& session, bool reads_keys);

  // Commits the batch of a transaction, for which there is room. `done` replies.
  void commit(Session& session, const mesh::Batch& batch, OnCommitted done);
  // Calls `done` when the pending writes of keys are durable, or one has failed.
  void await_keys(Session& session, OnCommitted done);

 private:
  // One call of the mesh.
  struct Call {
    std::shared_ptr<Session> session{};
    std::size_t bytes = 0;    // that it adds to its lane
    std::size_t replies = 0;  // that it has in its lane
    OnCommitted done{};       // in place of replies
  };

  // The mesh completes the calls of each lane in order. A full log does not hold up the keys.
  struct Lane {
    std::deque<Call> calls;
    std::deque<PendingReply*> replies;  // of `calls` in their order, and then of `shared_`
    std::size_t bytes = 0;
    std::unordered_map<const Session*, std::shared_ptr<Session>> waiting_for_room;
  };

  Lane& lane_of(Command::Writes writes) { return writes == Command::Writes::values ? log_ : keys_; }
  bool join_round(Session& session, Arguments arguments);
  void add_command(Session& session, const Command& command, Arguments arguments,
                   std::string reply);
  bool try_to_share(const Command& command, Arguments arguments, std::size_t bytes);
  bool can_share_message(Session& session, Arguments arguments);
  void add_shared_message(Session& session, const Command& command, std::string reply);
  std::size_t bit_of(std::string_view key) const;
  void add_call(const mesh::Batch& batch, Call call);
  void send(const mesh::Batch& batch);
  void submit(const mesh::Batch& batch, Call call);
  void complete(Lane& lane, const mesh::PublishResult& result);
  void decide(Session& session, PendingReply& reply, const mesh::PublishResult& result,
              std::size_t message);
  std::string repeat_read(Session& session, const PendingReply& reply);

  Server& server_;
  Lane log_, keys_;
  std::size_t round_size_ = 0;
  // The commands of keys that the present turn has staged and the mesh has not got yet. They are of
  // one session, and `shared_` has none between turns.
  Call shared_;
  mesh::Batch shared_batch_;
  std::bitset<2048> shared_keys_;  // has bit_of() each key that `shared_batch_` writes
  std::size_t shared_room_ = 0;    // what `shared_batch_` can still take without being refused
  // The same for small messages. Unless it is empty, its call is the last of `log_`.
  mesh::Batch messages_;
  std::size_t message_room_ = 0;  // what `messages_` can still take without having to wait
  mesh::Batch batch_;             // These two keep their memory between commands.
  std::string buffer_;
};

// What a batch counts for in pending_bytes_max.
std::size_t pending_cost(const mesh::Batch& batch);

// The error of a write outside a transaction that has failed.
std::string write_error(const mesh::PublishResult& result);
// The error of an EXEC that had no effect. `code` is from refusal_codes.h, or empty.
std::string abort_error(std::string_view code, std::string_view reason);
// The error of an EXEC whose batch has failed.
std::string batch_error(const mesh::PublishResult& result);

}  // namespace bruit::agent
