// NodeStreams: a node's standard streams as lines, and what a diagnosis may ask about them. The
// node runs in real time (node_process.h) or in virtual time (sandboxed_node.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>

namespace bruit::workbench {

class NodeStreams {
 public:
  // Longest line on stdout, which is a message.
  static constexpr std::size_t stdout_line_limit = 64 * 1024 * 1024;
  // A node that leaves this much of its stdin unread is stuck.
  static constexpr std::size_t unread_limit = 256 * 1024 * 1024;

  struct Receivers {
    std::function<void(std::string_view)> on_stdout_line;
    // Called with the beginning of a line that is longer than the limit.
    std::function<void(std::string_view)> on_endless_line;
    std::function<void(std::string_view)> on_stderr_line;
    // Called after the lines of one read of stderr.
    std::function<void()> after_stderr;
  };

  explicit NodeStreams(Receivers receivers) : receivers_(std::move(receivers)) {}
  virtual ~NodeStreams() = default;
  NodeStreams(const NodeStreams&) = delete;
  NodeStreams& operator=(const NodeStreams&) = delete;

  // Passes on the line that was begun and will not be continued.
  void end_stdout_line();
  // Passes on all that the node has written to stderr, including an incomplete line.
  virtual void drain_stderr();

  // The latest lines of stderr, the number of lines on stdout, and the beginning of the next one.
  const std::deque<std::string>& last_stderr() const { return last_stderr_; }
  std::uint64_t line_count() const { return lines_; }
  std::string_view begun_line() const { return out_pending_; }

  // The bytes for stdin that the node has not read, in its pipe or not.
  virtual std::size_t unread_bytes() = 0;
  // Known only after a write to it has failed.
  virtual bool stdin_is_closed() const = 0;
  virtual bool is_computing() const = 0;
  // Whether the node has done all that it will do without further input.
  virtual bool is_idle() const = 0;
  // Closes its stdin and returns the line, or what there is of it after a second, that it prints
  // then.
  virtual std::string output_without_stdin() = 0;

 protected:
  void take_stdout(std::string_view bytes);
  void take_stderr(std::string_view bytes);

 private:
  void stderr_line(std::string_view line);

  Receivers receivers_;
  std::string out_pending_;  // the beginning of a line
  std::string err_pending_;
  std::deque<std::string> last_stderr_;
  std::uint64_t lines_ = 0;
};

}  // namespace bruit::workbench
