// InputBudget: limits the memory of all clients' input buffers together.
//
// A session whose request needs a larger buffer waits for room, and reads nothing meanwhile. The
// session with the oldest such request never waits. Otherwise all could hold a part of their
// request, and none could finish.
//
// Publishes, writes of keys and other requests each have their own oldest. A publish can wait for
// seconds after it has been read, and must not keep the other kinds from being read meanwhile.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>

#include "bruit/agent/server/command.h"

namespace bruit::agent {

class Session;

class InputBudget {
 public:
  // What one session holds.
  struct Share {
    std::size_t bytes = 0;
    std::uint64_t request = 0;  // the number of its large request, in their order, or zero
    Command::Writes kind = Command::Writes::nothing;  // of that request
  };

  // Whether a buffer may be larger than its request needs, which saves system calls.
  bool has_spare_room() const;
  bool is_exceeded() const;
  // Asks for `bytes` in all, for the present request. If this returns false, the session gets a
  // turn when it should ask again.
  bool try_to_grow(Session& session, Share& share, std::size_t bytes, Command::Writes kind);
  bool is_waiting(const Share& share) const {
    return lines_[static_cast<std::size_t>(share.kind)].waiting.contains(share.request);
  }
  // Changes the share without waiting.
  void resize(Share& share, std::size_t bytes);
  // The session has executed its request, or cannot do so at present.
  void end_request(Share& share);

 private:
  struct Waiting {
    Session* session;
    std::size_t further_bytes;
  };

  // The large requests of one kind.
  struct Line {
    std::set<std::uint64_t> requests;
    std::map<std::uint64_t, Waiting> waiting;  // by request; each is in `requests`
  };

  Line& line_of(const Share& share) { return lines_[static_cast<std::size_t>(share.kind)]; }
  void wake_waiting();

  std::size_t bytes_ = 0;
  std::uint64_t last_request_ = 0;
  std::array<Line, 3> lines_;  // by Command::Writes
};

}  // namespace bruit::agent
