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
  bool keeps_alive = false;       // Its connection may have further messages.
  bool expects_continue = false;  // Its sender may wait for a reply before it sends the body.
  // The beginning of its target, of the fields that an application sets, and of its body.
  std::string values{};
  std::vector<std::string> cookies{};  // that a reply sets, as NAME=VALUE
};

// Whether it is POST, PUT, PATCH or DELETE.
bool is_writing_method(std::string_view method);
// Whether the bytes begin with a whole request line.
bool begins_http_request(std::string_view bytes);

// The interim reply that lets a client send its body (RFC 9110, 10.1.1).
inline constexpr std::string_view continue_reply = "HTTP/1.1 100 Continue\r\n\r\n";
// Zero unless the bytes begin with a status line.
unsigned status_at_start_of(std::string_view bytes);
// What follows the whole replies with status 100 at their start.
std::string_view without_continue(std::string_view bytes);
// Whether the bytes only announce a reply. An upgrade is the reply itself.
bool is_interim_reply(std::string_view bytes);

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
  // The message for which next() is waiting, once its header is whole; otherwise null. It is never
  // an interim reply, and is valid until the next call of next().
  const HttpMessage* unfinished() const;
  // Whether next() has returned all that was added, and further messages can follow.
  bool is_idle() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bruit::workbench
