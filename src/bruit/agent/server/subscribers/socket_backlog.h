// SocketBacklog: the writes to one client that may still be in its socket.
//
// A client has *received* the bytes that its TCP has acknowledged, or that it has read from a Unix
// socket. The rest can vanish when the connection closes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/agent/server/turns.h"

namespace bruit::agent {

class SocketBacklog {
 public:
  explicit SocketBacklog(bool is_tcp) : is_tcp_(is_tcp) {}

  // No write to the socket may be left out between two that are added, unless clear() is between.
  void add(std::size_t bytes, TurnClock::time_point now) {
    writes_.push_back({bytes, now});
    end_ += bytes;
  }
  void clear() { writes_.clear(); }
  // The sum of all added bytes. Offsets count like it.
  std::uint64_t end() const { return end_; }
  std::size_t size() const { return writes_.size(); }
  // The time of the oldest write that is left, or else the maximum.
  TurnClock::time_point oldest() const {
    return writes_.empty() ? TurnClock::time_point::max() : writes_.front().at;
  }

  // Forgets the received writes, and returns the offset up to which the client has received all.
  // That is exact for TCP, and may be too low for a Unix socket unless the client has read all.
  // `queued` is the socket's mesh::detail::send_queue_size().
  std::uint64_t trim(std::size_t queued);

 private:
  struct Write {
    std::size_t bytes;
    TurnClock::time_point at;
  };

  bool is_tcp_;
  std::vector<Write> writes_;  // consecutive and oldest first; the last one ends at `end_`
  std::uint64_t end_ = 0;
};

// Erases the first items, and releases the memory that a burst has left.
template <typename Item>
void erase_oldest(std::vector<Item>& items, std::size_t count) {
  constexpr std::size_t capacity_kept = 256;
  items.erase(items.begin(), items.begin() + static_cast<std::ptrdiff_t>(count));
  if (items.capacity() > capacity_kept && items.size() < capacity_kept / 4) items.shrink_to_fit();
}

}  // namespace bruit::agent
