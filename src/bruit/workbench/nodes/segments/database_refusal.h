// DatabaseRefusal: follows one connection to a database, and answers requests with an error in the
// server's place.
//
// Clients match replies to requests by their order, and keep state beside the server's. So it takes
// a request only while the server owes no reply, and no transaction is open. It never takes one
// that a real server would not fail. It takes whole segments, and goes on until one ends with a
// request.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace bruit::workbench {

class DatabaseRefusal {
 public:
  virtual ~DatabaseRefusal() = default;

  // For each segment of the client. Returns whether it must not reach the server.
  virtual bool takes(std::string_view bytes, bool is_refusing) = 0;
  // For each segment that the server itself sends.
  virtual void on_reply(std::string_view bytes) = 0;
  // What the client must get for the segments that were taken since the previous call.
  std::string take_answer() { return std::exchange(answer_, {}); }

 protected:
  void answer(std::string_view bytes) { answer_ += bytes; }

 private:
  std::string answer_;
};

// Each command gets the error LOADING, unless Redis serves it while it loads its data.
std::unique_ptr<DatabaseRefusal> make_redis_refusal();
// Each query gets an ERROR with the SQLSTATE 53000, in the simple and in the extended protocol.
std::unique_ptr<DatabaseRefusal> make_postgresql_refusal();

}  // namespace bruit::workbench
