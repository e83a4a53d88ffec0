// HttpReader: finds the ends of the HTTP/1 messages in one direction of a connection.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::workbench {

struct HttpMessage {
  std::string method{};  // These three are of a request.
  std::string target{};
  std::string bytes{};  // as they were sent; empty beyond `raced_bytes_max`
  unsigned status = 0;
  bool has_retry_after = false;
  bool keeps_alive = false;  // Its connection may have further messages.
  // The beginning of its target, of the fields that an application sets, and of its body.
  std::string values{};
  std::vector<std::string> cookies{};  // that a reply sets, as NAME=VALUE
};

// Whether the bytes begin with a whole request line.
bool begins_http_request(std::string_view bytes);

class HttpReader {
 public:
  enum class Direction : std::uint8_t { requests, replies };

  explicit HttpReader(Direction direction);
  HttpReader(HttpReader&&) noexcept;
  HttpReader& operator=(HttpReader&&) noexcept;
  ~HttpReader();

  void add(std::string_view bytes);
  // The sender has closed the connection, which ends a reply without a length.
  void end();
  // The next whole message, apart from interim replies. A reply to HEAD has no body. It returns
  // nothing ever again once the bytes are no HTTP/1, or the protocol has changed.
  std::optional<HttpMessage> next(bool answers_head = false);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bruit::workbench
