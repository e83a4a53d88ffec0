// ReplyQueue: the replies of one client that wait for the disk, and those that follow them.
//
// The mesh completes writes of keys and publishes in separate orders. This queue restores the order
// of the requests, so that a client's next request need not wait for its previous one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/agent/server/command.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

// What a reply that is not written yet still depends on.
struct PendingReply {
  const Command* command = nullptr;  // null in a transaction
  std::size_t commands = 1;  // consecutive writes of that name, which succeed or fail together
  std::size_t awaited = 1;   // results of the mesh; the reply is due at zero
  std::string bytes{};       // in RESP
  // Takes the place of `bytes`. It runs the commands that are left, and writes their replies.
  std::function<void(mesh::Cursor visible_end)> write{};
  // A read of keys keeps its request, and is repeated if the writes that it has seen fail.
  std::string request{};
  mesh::Space database = 0;
  StreamAccess streams = StreamAccess::none;  // of `write`
  std::size_t cost = 0;                       // towards pending_bytes_max
  std::size_t held_bytes = 0;                 // of the reply, when it was staged

  // ReplyQueue sets these three.
  std::uint64_t number = 0;
  // The end of the log before the client's next message, once that is durable.
  std::optional<mesh::Cursor> visible_end{};
  std::string after{};  // the replies to the following requests that had nothing to wait for
};

class ReplyQueue {
 public:
  std::size_t size() const { return replies_.size(); }
  bool empty() const { return replies_.empty(); }
  // Whether the client may have a further request pending.
  bool has_room() const;
  // Of the replies that it holds.
  std::size_t bytes() const { return held_bytes_ + (empty() ? 0 : replies_.back().after.size()); }
  // Whether a reply will have messages that it has not read from the log yet.
  bool will_read_messages() const { return message_reads_ > 0; }

  // The reference is valid until the reply is taken.
  PendingReply& add(PendingReply&& reply);
  // Adds a further write to the last reply, unless that is of another command or has a successor.
  bool try_to_extend(const Command& command, std::string_view bytes, std::size_t cost);
  // The place for a reply that is complete. The queue is not empty.
  std::string& end() { return replies_.back().after; }
  // Hides the messages of `reply`, which start at `first`, from the reads that precede it.
  void note_published(const PendingReply& reply, mesh::Cursor first);

  // Returns the oldest reply if it is due, or else null.
  PendingReply* due() {
    return !empty() && replies_.front().awaited == 0 ? &replies_.front() : nullptr;
  }
  void pop();

 private:
  std::deque<PendingReply> replies_;  // with consecutive numbers
  // The sums over `replies_`. The first two include every `after` but the last.
  std::size_t cost_ = 0, held_bytes_ = 0, commands_ = 0, message_reads_ = 0;
};

// The end of a log whose next item is `next`.
inline mesh::Cursor end_before(mesh::Cursor next) {
  return {.run = next.run, .position = next.position - 1};
}

}  // namespace bruit::agent
