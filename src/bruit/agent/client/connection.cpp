#include "bruit/agent/client/connection.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cstdint>

#include "bruit/agent/client/stop_request.h"
#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/writer.h"
#include "bruit/text/read_number.h"

namespace bruit::agent {

Connection::Connection(const std::string& socket_path)
    : socket_(::socket(AF_UNIX, SOCK_STREAM, 0)) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_path.size() >= sizeof address.sun_path) {
    throw std::runtime_error(fmt::format("the socket path {} is longer than {} bytes", socket_path,
                                         sizeof address.sun_path - 1));
  }
  socket_path.copy(address.sun_path, socket_path.size());
  if (!socket_.is_open() || ::fcntl(socket_.get(), F_SETFD, FD_CLOEXEC) != 0 ||
      ::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    const char* const remedy = errno == EACCES
                                   ? "Run this command as a member of the socket's group"
                                   : "Start the agent, or name its socket with --socket";
    throw ConnectionError(fmt::format("cannot connect to the agent at {}: {}. {}", socket_path,
                                      last_error(), remedy));
  }
}

bool Connection::has_ended() const {
  pollfd readable{.fd = socket_.get(), .events = POLLIN, .revents = 0};
  return ::poll(&readable, 1, 0) > 0;
}

bool Connection::await_input(std::chrono::milliseconds timeout) const {
  return consumed_ < input_.size() || wait_until_readable(socket_.get(), timeout);
}

void Connection::send(std::string_view requests) {
  while (!requests.empty()) {
    const auto size = ::write(socket_.get(), requests.data(), requests.size());
    if (size > 0) {
      requests.remove_prefix(static_cast<std::size_t>(size));
    } else if (errno == EPIPE || errno == ECONNRESET) {
      return;  // receive() reports the end, after the agent's reason if it gave one.
    } else if (errno != EINTR) {
      throw ConnectionError("cannot write to the agent: " + last_error());
    }
  }
}

Reply Connection::call(std::initializer_list<std::string_view> request) {
  std::string bytes;
  Writer(bytes).bulks(request);
  send(bytes);
  return receive();
}

Reply Connection::receive_nested(int depth) {
  constexpr int depth_max = 8;
  const std::string line = take_line();
  if (line.starts_with('-') || line.starts_with('+') || line.starts_with(':')) {
    return {.is_error = line[0] == '-', .text = line.substr(1), .elements = {}};
  }
  const bool is_bulk = line.starts_with('$');
  const auto size =
      is_bulk || line.starts_with('*') ? read_number<std::int32_t>(line.substr(1)) : std::nullopt;
  if (!size || depth > depth_max) {
    throw std::runtime_error("the reply is not RESP. Check that --socket names an agent");
  }
  Reply reply;
  reply.is_null = *size < 0;
  if (is_bulk && *size >= 0) {
    reply.text = take(static_cast<std::size_t>(*size));
    take(2);
  }
  for (int index = 0; !is_bulk && index < *size; ++index) {
    reply.elements.push_back(receive_nested(depth + 1));
  }
  return reply;
}

std::string Connection::take_line() {
  while (input_.find("\r\n", consumed_) == std::string::npos) fill();
  std::string line = take(input_.find("\r\n", consumed_) - consumed_);
  consumed_ += 2;
  return line;
}

std::string Connection::take(std::size_t size) {
  while (input_.size() - consumed_ < size) fill();
  consumed_ += size;
  return input_.substr(consumed_ - size, size);
}

void Connection::fill() {
  input_.erase(0, std::exchange(consumed_, 0));
  wait_until_readable(socket_.get());
  std::array<char, 64 * kibibyte> bytes;
  const auto size = ::read(socket_.get(), bytes.data(), bytes.size());
  if (size <= 0) throw ConnectionError("the agent closed the connection");
  input_.append(bytes.data(), static_cast<std::size_t>(size));
}

}  // namespace bruit::agent
