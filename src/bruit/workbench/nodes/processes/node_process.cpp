#include "bruit/workbench/nodes/processes/node_process.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "bruit/platform/wait_state.h"

namespace bruit::workbench {
namespace {

namespace asio = boost::asio;

// A process that ends closes its pipes a moment before the kernel says that it has ended.
constexpr auto timeout_after_stdout = std::chrono::milliseconds(500);
// A pipe holds no more than this many reads (1 MB); who finds more in it reads from a process that
// goes on writing.
constexpr int most_reads_of_a_pipe = 16;
// How long a silent node may take to print what it has when its stdin is closed.
constexpr auto timeout_for_last_output = std::chrono::seconds(1);

// Of a pipe, from either end.
int bytes_in(int pipe) {
  int count = 0;
  return ::ioctl(pipe, FIONREAD, &count) == 0 ? count : 0;
}

}  // namespace

NodeProcess::NodeProcess(asio::io_context& io, const Program& program, Buffers& buffers,
                         Callbacks callbacks)
    : NodeStreams({.on_stdout_line = callbacks.on_stdout_line,
                   .on_endless_line = callbacks.on_endless_line,
                   .on_stderr_line = callbacks.on_stderr_line,
                   .after_stderr = callbacks.after_stderr}),
      child_(program),
      in_(io, child_.release_stdin()),
      out_(io, child_.release_stdout()),
      err_(io, child_.release_stderr()),
      until_ended_(io),
      buffers_(buffers),
      callbacks_(std::move(callbacks)) {}

void NodeProcess::watch() {
  watch_stdout();
  watch_stderr();
}

void NodeProcess::close() {
  drain_stderr();
  closed_ = true;
  drop_input();
  until_ended_.cancel();
  boost::system::error_code ignored;
  in_.close(ignored);
  out_.close(ignored);
  err_.close(ignored);
}

void NodeProcess::drop_input() {
  input_.clear();
  written_ = 0;
}

void NodeProcess::flush() {
  if (!waiting_to_write_) write();
}

void NodeProcess::write() {
  while (unwritten_bytes() > 0) {
    const ssize_t written =
        ::write(in_.native_handle(), input_.data() + written_, unwritten_bytes());
    if (written > 0) {
      written_ += static_cast<std::size_t>(written);
    } else if (errno != EINTR) {
      break;
    }
  }
  const int error = errno;
  if (unwritten_bytes() == 0) {
    drop_input();
    return;
  }
  if (error != EAGAIN) {
    // It closed its stdin, most likely by ending; SIGCHLD tells how. Nothing more can reach it.
    drop_input();
    stdin_is_closed_ = true;
    return;
  }
  // Not each time: a slow reader may have hundreds of megabytes to go, a pipe takes 64 KB.
  if (written_ > input_.size() / 2) input_.erase(0, std::exchange(written_, 0));
  waiting_to_write_ = true;
  in_.async_wait(asio::posix::stream_descriptor::wait_write,
                 [this](const boost::system::error_code& failed) {
                   waiting_to_write_ = false;
                   if (!failed && !closed_) write();
                 });
}

// As read(2) says it.
NodeProcess::Read NodeProcess::outcome_of(ssize_t got) {
  if (got > 0) return Read::some;
  return got == 0 || (errno != EAGAIN && errno != EINTR) ? Read::end : Read::nothing;
}

NodeProcess::Read NodeProcess::read_stdout() {
  if (!out_.is_open()) return Read::nothing;
  const ssize_t got = ::read(out_.native_handle(), buffers_.out.data(), buffers_.out.size());
  const Read outcome = outcome_of(got);
  if (outcome != Read::some) return outcome;
  take_stdout({buffers_.out.data(), static_cast<std::size_t>(got)});
  return outcome;
}

NodeProcess::Read NodeProcess::read_stderr() {
  if (!err_.is_open()) return Read::nothing;
  const ssize_t got = ::read(err_.native_handle(), buffers_.err.data(), buffers_.err.size());
  const Read outcome = outcome_of(got);
  if (outcome != Read::some) return outcome;
  take_stderr({buffers_.err.data(), static_cast<std::size_t>(got)});
  return outcome;
}

void NodeProcess::watch_stdout() {
  out_.async_wait(asio::posix::stream_descriptor::wait_read,
                  [this](const boost::system::error_code& error) {
                    if (error || closed_) return;
                    const Read read = read_stdout();
                    if (closed_) return;
                    if (read == Read::end) {
                      stdout_closed();
                      return;
                    }
                    callbacks_.after_input();
                    if (!closed_) watch_stdout();
                  });
}

void NodeProcess::watch_stderr() {
  err_.async_wait(asio::posix::stream_descriptor::wait_read,
                  [this](const boost::system::error_code& error) {
                    if (error || closed_) return;
                    if (read_stderr() != Read::end) watch_stderr();
                  });
}

void NodeProcess::stdout_closed() {
  if (child_.has_ended()) {
    callbacks_.on_stdout_closed();
    return;
  }
  until_ended_.expires_after(timeout_after_stdout);
  until_ended_.async_wait([this](const boost::system::error_code& error) {
    if (!error && !closed_) callbacks_.on_stdout_closed();
  });
}

void NodeProcess::drain_stdout() {
  for (int i = 0; i < most_reads_of_a_pipe && read_stdout() == Read::some; ++i) {
  }
}

void NodeProcess::drain_stderr() {
  for (int i = 0; i < most_reads_of_a_pipe && read_stderr() == Read::some; ++i) {
  }
  NodeStreams::drain_stderr();
}

bool NodeProcess::is_idle() const {
  return platform::wait_state(child_.pid()) == platform::WaitState::input;
}

std::size_t NodeProcess::unread_bytes() {
  return unwritten_bytes() + static_cast<std::size_t>(bytes_in(in_.native_handle()));
}

bool NodeProcess::has_unread_output() {
  pollfd out{.fd = out_.native_handle(), .events = POLLIN, .revents = 0};
  return ::poll(&out, 1, 0) > 0 || bytes_in(err_.native_handle()) > 0;
}

std::string NodeProcess::output_without_stdin() {
  boost::system::error_code ignored;
  in_.close(ignored);
  std::string text;
  const auto deadline = std::chrono::steady_clock::now() + timeout_for_last_output;
  while (text.find('\n') == std::string::npos) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(
        deadline - std::chrono::steady_clock::now());
    pollfd waiting{.fd = out_.native_handle(), .events = POLLIN, .revents = 0};
    if (left.count() <= 0 || ::poll(&waiting, 1, static_cast<int>(left.count())) == 0) break;
    std::array<char, 4096> buffer{};
    const ssize_t got = ::read(waiting.fd, buffer.data(), buffer.size());
    if (outcome_of(got) == Read::end) break;
    if (got > 0) text.append(buffer.data(), static_cast<std::size_t>(got));
  }
  return text;
}

}  // namespace bruit::workbench
