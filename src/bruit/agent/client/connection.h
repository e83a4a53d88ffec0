// A blocking RESP2 connection to an agent.
#pragma once

#include <chrono>
#include <cstddef>
#include <initializer_list>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/client/system_calls.h"
#include "bruit/agent/protocol/refusal_codes.h"

namespace bruit::agent {

// The agent cannot be reached, or the connection has ended. Trying again may succeed.
class ConnectionError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct Reply {
  bool is_error = false;
  std::string text;
  std::vector<Reply> elements;
  bool is_null = false;

  // The text of an error without the generic code "ERR" and the code of a refusal.
  std::string reason() const { return std::string(without_error_codes(text)); }
};

// Every function throws ConnectionError on failure, and a wait may throw Stopped.
class Connection {
 public:
  explicit Connection(const std::string& socket_path);

  // Whether the agent has closed the connection. No reply may be outstanding.
  bool has_ended() const;
  // Whether a reply has begun to arrive, or the connection has ended, within `timeout`.
  bool await_input(std::chrono::milliseconds timeout) const;
  void send(std::string_view requests);
  Reply receive() { return receive_nested(0); }
  Reply call(std::initializer_list<std::string_view> request);

 private:
  Reply receive_nested(int depth);
  std::string take_line();
  std::string take(std::size_t size);
  void fill();

  Descriptor socket_;
  std::string input_;
  std::size_t consumed_ = 0;
};

}  // namespace bruit::agent
