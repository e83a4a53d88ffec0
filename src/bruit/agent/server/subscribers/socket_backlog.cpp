#include "bruit/agent/server/subscribers/socket_backlog.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "bruit/mesh/send_queue.h"

namespace bruit::agent {
namespace {

// Linux counts several hundred bytes for the smallest write to a Unix socket. If those were taken
// for output, one unread message would make the agent repeat twenty.
std::size_t measure_unix_write_cost() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) return 1;
  const bool is_written = ::write(ends[0], "x", 1) == 1;
  const std::size_t cost = is_written ? mesh::detail::send_queue_size(ends[0]) : 0;
  for (const int end : ends) ::close(end);
  return std::max<std::size_t>(cost, 1);
}

}  // namespace

std::uint64_t SocketBacklog::trim(std::size_t queued) {
  static const std::size_t unix_cost_min = measure_unix_write_cost();
  const std::size_t cost_min = is_tcp_ ? 1 : unix_cost_min;
  std::uint64_t received = end_;
  std::size_t count = writes_.size();
  for (; count > 0 && queued >= cost_min; --count) {
    const std::size_t bytes = std::min(writes_[count - 1].bytes, queued);
    received -= bytes;
    queued -= std::max(bytes, cost_min);
  }
  erase_oldest(writes_, count);
  return received;
}

}  // namespace bruit::agent
