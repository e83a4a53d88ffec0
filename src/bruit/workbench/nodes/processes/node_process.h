// NodeProcess: a node's process on the event loop: whole lines from its stdout and stderr, and
// what is to be written to its stdin.
//
// Reads are made here and not by Asio: so nothing is ever on its way between a pipe and its handler
// when the end of the process is noticed, and its last words can be read at once. What the lines
// say is the host's business.
#pragma once

#include <sys/types.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/nodes/processes/node_streams.h"

namespace bruit::workbench {

class NodeProcess final : public NodeStreams {
 public:
  struct Callbacks {
    std::function<void(std::string_view)> on_stdout_line;
    // Called with the beginning of a line that is longer than the limit.
    std::function<void(std::string_view)> on_endless_line;
    // It has closed its stdout. It has ended, unless it still runs half a second later.
    std::function<void()> on_stdout_closed;
    std::function<void(std::string_view)> on_stderr_line;
    std::function<void()> after_stderr = [] {};
    // After what was read from stdout has been handled.
    std::function<void()> after_input;
  };

  // One for all nodes: what is read is handled before the next read. Handling stdout may read
  // stderr, not the other way round.
  struct Buffers {
    static constexpr std::size_t size = 64 * 1024;  // what a pipe holds, unless asked for more
    std::array<char, size> out;
    std::array<char, size> err;
  };

  // Starts the program; throws std::system_error. Nothing is read before watch().
  NodeProcess(boost::asio::io_context& io, const Program& program, Buffers& buffers,
              Callbacks callbacks);

  ChildProcess& child() { return child_; }
  const ChildProcess& child() const { return child_; }

  void watch();
  // What will be written to its stdin: append to it, then flush().
  std::string& input() { return input_; }
  void flush();
  // How much of it the node's pipe has not taken yet.
  std::size_t unwritten_bytes() const { return input_.size() - written_; }

  // All that is in the pipe right now. Of stderr also a line that was begun, as one.
  void drain_stdout();
  void drain_stderr() override;
  // Everything that it had written to stderr is handled, the pipes are closed, and no callback
  // follows. What it had not read or not sent is lost.
  void close();

  // Whether it has printed something that no callback has seen, or has closed its stdout.
  bool has_unread_output();
  std::size_t unread_bytes() override;
  bool stdin_is_closed() const override { return stdin_is_closed_; }
  bool is_computing() const override { return child_.is_computing(); }
  bool is_idle() const override;
  std::string output_without_stdin() override;

 private:
  enum class Read : std::uint8_t { some, nothing, end };

  static Read outcome_of(ssize_t got);
  void watch_stdout();
  void watch_stderr();
  // One read of what is in the pipe right now.
  Read read_stdout();
  Read read_stderr();
  void stdout_closed();
  void write();
  void drop_input();

  ChildProcess child_;
  boost::asio::posix::stream_descriptor in_;
  boost::asio::posix::stream_descriptor out_;
  boost::asio::posix::stream_descriptor err_;
  boost::asio::steady_timer until_ended_;
  Buffers& buffers_;
  Callbacks callbacks_;
  std::string input_;        // for its stdin
  std::size_t written_ = 0;  // so much of that, at its beginning, is in the pipe
  bool waiting_to_write_ = false;
  bool stdin_is_closed_ = false;
  bool closed_ = false;
};

}  // namespace bruit::workbench
