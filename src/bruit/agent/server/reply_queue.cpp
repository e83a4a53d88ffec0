#include "bruit/agent/server/reply_queue.h"

#include <utility>

#include "bruit/agent/protocol/limits.h"

namespace bruit::agent {

bool ReplyQueue::has_room() const {
  return empty() || (commands_ < pending_publishes_max &&
                     cost_ + replies_.back().after.size() < pending_bytes_max);
}

PendingReply& ReplyQueue::add(PendingReply&& reply) {
  if (!empty()) {
    reply.number = replies_.back().number + 1;
    cost_ += end().size();
    held_bytes_ += end().size();
  }
  commands_ += reply.commands;
  cost_ += reply.cost;
  held_bytes_ += reply.held_bytes;
  if (reply.streams == StreamAccess::reads_messages) ++message_reads_;
  return replies_.emplace_back(std::move(reply));
}

bool ReplyQueue::try_to_extend(const Command& command, std::string_view bytes, std::size_t cost) {
  PendingReply& last = replies_.back();
  if (last.command != &command || !last.after.empty()) return false;
  last.bytes += bytes;
  ++last.commands;
  ++commands_;
  last.cost += cost;
  cost_ += cost;
  last.held_bytes += bytes.size();
  held_bytes_ += bytes.size();
  return true;
}

// Messages complete in order, so each reply is visited once.
void ReplyQueue::note_published(const PendingReply& reply, mesh::Cursor first) {
  auto index = static_cast<std::size_t>(reply.number - replies_.front().number);
  while (index > 0 && !replies_[index - 1].visible_end) {
    replies_[--index].visible_end = end_before(first);
  }
}

void ReplyQueue::pop() {
  const PendingReply& reply = replies_.front();
  const std::size_t after = replies_.size() > 1 ? reply.after.size() : 0;
  commands_ -= reply.commands;
  cost_ -= reply.cost + after;
  held_bytes_ -= reply.held_bytes + after;
  if (reply.streams == StreamAccess::reads_messages) --message_reads_;
  replies_.pop_front();
}

}  // namespace bruit::agent
