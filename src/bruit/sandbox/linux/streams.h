// Streams: the tracer's side of a program's stdin, stdout and stderr.
#pragma once

#include <sys/stat.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "bruit/sandbox/linux/launch.h"

namespace bruit::sandbox {

class Streams {
 public:
  using Receiver = std::function<void(std::string_view)>;

  Streams(Launched pipes, Receiver on_stdout, Receiver on_stderr);
  // The pipe of a second program, which drain() empties too.
  void add_output(Descriptor pipe, Receiver receiver);

  void queue_input(std::string_view bytes);
  // Moves queued input into the pipe, and returns whether any fitted.
  bool feed();
  void close_input();
  // Whether a read of stdin would return at once.
  bool is_input_ready() const;
  bool is_input(const struct stat& file) const;
  std::size_t unread_input() const;
  bool has_closed_stdin() const { return has_closed_stdin_; }

  // Passes the contents of all output pipes to the receivers, and returns their size.
  std::size_t drain();
  // How many bytes of stdout drain() has passed on, and how many the program has written.
  std::uint64_t drained_stdout_size() const { return drained_stdout_size_; }
  std::uint64_t stdout_size() const;
  bool has_closed_stdout() const { return !pipes_.output.is_open(); }

 private:
  Launched pipes_;
  Receiver on_stdout_;
  Receiver on_stderr_;
  Descriptor added_output_;
  Receiver on_added_output_;
  struct stat input_file_{};
  std::string queued_;
  std::size_t fed_ = 0;  // the bytes of `queued_` that were written
  std::uint64_t drained_stdout_size_ = 0;
  bool has_closed_stdin_ = false;
  mutable bool may_have_input_ = false;  // in the pipe
};

}  // namespace bruit::sandbox
