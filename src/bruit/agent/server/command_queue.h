// The commands that a client has sent since MULTI.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/server/command.h"

namespace bruit::agent {

class CommandQueue {
 public:
  struct Request {
    const Command* command;
    Arguments arguments;
  };

  // Copies the arguments. A queue that has failed keeps nothing.
  void add(const Command& command, Arguments arguments);
  void fail();

  bool has_failed() const { return has_failed_; }
  // With both values and keys, it counts as writing values.
  Command::Writes writes() const;
  bool writes_keys() const { return writes_keys_; }
  // Whether a reply depends on the keys.
  bool reads_keys() const { return reads_keys_; }
  StreamAccess streams() const { return streams_; }
  // Whether it can be pending together with the client's other requests.
  bool may_overlap() const { return may_overlap_; }
  std::size_t size() const { return commands_.size(); }
  // Counted as in queued_bytes_max.
  std::size_t bytes() const { return text_.size() + sizes_.size() * argument_overhead; }

  // Returns the requests in their order. They refer to the queue and to `views`, which it replaces.
  std::vector<Request> requests(std::vector<std::string_view>& views) const;

 private:
  static constexpr std::size_t argument_overhead = 16;

  struct Queued {
    const Command* command;
    std::size_t arguments;
  };

  std::vector<Queued> commands_;
  std::vector<std::size_t> sizes_;  // of all arguments
  std::string text_;                // all arguments, one after the other
  bool has_failed_ = false;
  bool writes_values_ = false, writes_keys_ = false, reads_keys_ = false, may_overlap_ = true;
  StreamAccess streams_ = StreamAccess::none;
};

}  // namespace bruit::agent
