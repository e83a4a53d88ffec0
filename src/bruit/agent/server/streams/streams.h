// XREAD: clients read the log from a cursor, and may wait for more.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/protocol/request_parser.h"
#include "bruit/agent/server/streams/entry_array.h"
#include "bruit/agent/server/topic_map.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class Server;

// The arguments of XREAD.
struct ReadRequest {
  struct Stream {
    std::string topic;
    mesh::Cursor after;
    bool skip_history = false;
    bool lacks_id = false;  // The client has sent "$". It implies `skip_history`.
  };
  std::vector<Stream> streams;
  std::size_t count = std::numeric_limits<std::size_t>::max();
  std::optional<std::chrono::milliseconds> block;  // Zero: forever.
  bool is_extended = false;
  bool skip_history = false;
};

// A client's state as a reader of streams.
struct StreamReader {
  struct Blocked {
    ReadRequest request;
    boost::asio::steady_timer timeout;
    bool is_woken = false;  // It may have entries, and its session will get a turn.
    bool has_timed_out = false;
  };
  std::shared_ptr<Blocked> blocked;
  // For each topic that the client began to read at "$", the last id that it was given. A read from
  // that id continues to leave out history.
  TopicMap<mesh::Cursor> from_now;
};

// A blocked reader costs nothing until a value of one of its topics, or a gap, arrives.
class Streams {
 public:
  explicit Streams(Server& server) : server_(server) {}

  void xread(Session& session, Arguments arguments);

  // Gives a turn to the blocked readers for which entries have arrived.
  void wake_readers();
  // Replies in that turn.
  void resume(Session& session);
  void unblock(Session& session);
  // At a stop, tells the mesh how far a blocked read from "$" has got, if the session has one.
  void note_blocked_read(Session& session);

 private:
  bool try_reply(Session& session, ReadRequest& request, bool is_final);
  void block(Session& session, ReadRequest request);

  Server& server_;
  SessionIndex blocked_;   // By topic, whatever the database.
  mesh::Cursor examined_;  // No blocked reader has an entry up to here, unless it is woken.
};

}  // namespace bruit::agent
