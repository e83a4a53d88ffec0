#include "bruit/maelstrom/run.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <iostream>
#include <random>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/maelstrom/folder_storage.h"
#include "bruit/maelstrom/line_buffer.h"

namespace bruit::maelstrom {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using Clock = std::chrono::steady_clock;

constexpr std::size_t read_size = 64 * 1024;             // what a pipe holds on Linux
constexpr std::size_t backlog_limit = 16 * 1024 * 1024;  // above it, stop reading
constexpr std::size_t spare_output_limit = 1024 * 1024;  // free an empty buffer larger than this
constexpr auto slow_handler = std::chrono::milliseconds(500);  // guess: five times a hop of 3d
constexpr auto grace_after_signal = std::chrono::seconds(1);

Time to_time(Clock::time_point time) {
  return Time(std::chrono::duration_cast<Duration>(time.time_since_epoch()));
}

Clock::time_point to_clock(Time time) {
  return Clock::time_point(std::chrono::duration_cast<Clock::duration>(time.time_since_epoch()));
}

// "12:34:56.789 warning TEXT", each line with one system call.
LogSink stderr_log(LogLevel level) {
  return {level, [](LogLevel at, std::string_view text) {
            const auto now = std::chrono::system_clock::now();
            const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
            std::tm local{};
            ::localtime_r(&seconds, &local);
            std::array<char, 16> time{};
            std::strftime(time.data(), time.size(), "%T", &local);
            const auto milliseconds =
                std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch()).count() %
                1000;
            const std::string digits = std::to_string(1000 + milliseconds).substr(1);
            std::string line(time.data());
            line.append(".").append(digits).append(" ").append(to_string(at)).append(" ");
            line.append(text).append("\n");
            if (::write(STDERR_FILENO, line.data(), line.size()) < 0) return;  // nobody to tell
          }};
}

// stdin or stdout while the loop has it. At the end the descriptor means what it meant before, and
// the open file, which others may share, has its mode again (the loop makes it non-blocking).
class Borrowed {
 public:
  explicit Borrowed(int descriptor)
      : descriptor_(descriptor),
        mode_(::fcntl(descriptor, F_GETFL)),
        file_(duplicate(descriptor)) {}
  ~Borrowed() {
    if (!valid()) return;
    ::fcntl(file_, F_SETFL, mode_);
    ::dup2(file_, descriptor_);
    ::close(file_);
  }
  Borrowed(const Borrowed&) = delete;
  Borrowed& operator=(const Borrowed&) = delete;

  bool valid() const { return file_ != -1; }
  // For the loop, which closes it.
  int copy() const { return duplicate(file_); }

 private:
  // Never one of the first three, although it may be closed: that is somebody else's.
  static int duplicate(int descriptor) {
    return ::fcntl(descriptor, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  }

  int descriptor_;
  int mode_;
  int file_;
};

void open_nowhere(int descriptor, int mode) {
  const int nowhere = ::open("/dev/null", mode);
  if (nowhere == -1 || nowhere == descriptor) return;
  ::dup2(nowhere, descriptor);
  ::close(nowhere);
}

// Lines belong to the loop alone. What the program prints is no message, and would silence its
// node: it goes to stderr. What it reads, or a process that it starts, would be missing: there is
// nothing to read.
class ProgramsOwnStdio {
 public:
  ProgramsOwnStdio() {
    open_nowhere(STDIN_FILENO, O_RDONLY);
    // Else the next file that is opened would become stderr, and get the log.
    if (::fcntl(STDERR_FILENO, F_GETFD) == -1) open_nowhere(STDERR_FILENO, O_WRONLY);
    std::cout.flush();
    std::setvbuf(stdout, nullptr, _IOLBF, BUFSIZ);  // as a log: nodes are killed in the end
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
  }
  ~ProgramsOwnStdio() {
    std::cout.flush();
    std::fflush(stdout);  // another buffer after std::ios::sync_with_stdio(false)
  }
  ProgramsOwnStdio(const ProgramsOwnStdio&) = delete;
  ProgramsOwnStdio& operator=(const ProgramsOwnStdio&) = delete;
};

// Asio's handler of signals only tells the loop, which hears nothing while a handler of the program
// runs. If that never ends, somebody asks again.
std::atomic<void (*)(int)> tell_loop{};
std::atomic<std::int64_t> first_signal_at{};  // 0: none yet
static_assert(decltype(tell_loop)::is_always_lock_free &&
                  decltype(first_signal_at)::is_always_lock_free,
              "for the signal handler");

void on_signal_of_process(int signal) {
  // Whoever ends a group of processes may send two: timeout(1) does.
  constexpr std::int64_t same_request = Clock::duration(std::chrono::milliseconds(500)).count();
  const std::int64_t now = Clock::now().time_since_epoch().count();
  std::int64_t first = 0;
  if (first_signal_at.compare_exchange_strong(first, now) || now - first < same_request) {
    tell_loop.load()(signal);
  } else {
    std::signal(signal, SIG_DFL);
    std::raise(signal);  // arrives when this function has returned
  }
}

// After Asio has installed its own, which it removes in the end: unless the program waits for the
// signal, too.
void end_at_second_signal() {
  first_signal_at = 0;
  for (const int signal : {SIGTERM, SIGINT}) {
    struct sigaction action {};
    ::sigaction(signal, nullptr, &action);
    if (action.sa_handler == on_signal_of_process) continue;
    tell_loop = action.sa_handler;
    action.sa_handler = on_signal_of_process;
    ::sigaction(signal, &action, nullptr);
  }
}

class StdioLoop {
 public:
  StdioLoop(NodeProcess& process, int input, int output, Waker* waker)
      : process_(process),
        waker_(waker),
        input_(context_, input),
        output_(context_, output),
        signals_(context_, SIGTERM, SIGINT),
        wake_up_(context_),
        grace_(context_) {
    end_at_second_signal();
    output_.non_blocking(true);
    if (waker_ == nullptr) return;
    waker_->connect([this] {
      if (is_woken_.exchange(true)) return;
      asio::post(context_, [this] {
        is_woken_ = false;
        if (stopping_) return;
        process_.wake(to_time(Clock::now()));
        pump();
      });
    });
  }
  ~StdioLoop() {
    if (waker_ != nullptr) waker_->connect(nullptr);
  }
  StdioLoop(const StdioLoop&) = delete;
  StdioLoop& operator=(const StdioLoop&) = delete;

  int run() {
    signals_.async_wait([this](error_code error, int) {
      if (!error) on_signal();
    });
    pump();
    context_.run();
    return exit_code_;
  }

 private:
  const LogSink& log() const { return process_.options().log; }

  // Handles the lines that have arrived as long as their answers find room, writes, and asks for
  // more. Called after every event.
  void pump() {
    bool full = false;
    do {
      while (!stopping_ && !backlog()) {
        const auto line = lines_.next_line();
        if (lines_.take_skipped_count() > 0) warn_of_long_line();
        if (!line) break;
        handle(*line);
      }
      full = !stopping_ && backlog();
      if (input_ended_ && !stopping_ && !full) {
        if (const auto line = lines_.take_rest()) handle(*line);
        stop();
      }
      write();
    } while (full && !backlog());  // there is room again
    arm();
    read();
    if (stopping_ && !writing_) context_.stop();
  }

  void handle(std::string_view line) {
    // While a node starts nobody else waits for it.
    const bool starts = process_.node() == nullptr;
    const auto start = Clock::now();
    process_.receive(line, to_time(start));
    if (!starts) warn_if_slow(start, line);
  }

  void warn_of_long_line() const {
    log()(LogLevel::warning, "skipping a line of stdin that is longer than " +
                                 std::to_string(LineBuffer::default_line_size_max >> 20U) + " MiB");
  }

  // Everything runs in one thread, so a handler that blocks is everybody's delay.
  void warn_if_slow(Clock::time_point start, std::string_view cause) const {
    const auto taken = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - start);
    if (taken < slow_handler) return;
    log()(LogLevel::warning, "the event loop was blocked for " + std::to_string(taken.count()) +
                                 " ms by: " + std::string(cause.substr(0, 200)));
  }

  bool backlog() const { return process_.output().size() > backlog_limit; }

  void read() {
    if (stopping_ || reading_ || input_ended_ || backlog()) return;
    reading_ = true;
    const auto room = lines_.prepare(read_size);
    input_.async_read_some(asio::buffer(room.data(), room.size()),
                           [this](error_code error, std::size_t size) {
                             reading_ = false;
                             on_read(error, size);
                           });
  }

  void on_read(error_code error, std::size_t size) {
    if (stopping_) return;
    lines_.commit(size);
    if (error) input_ended_ = true;
    if (error && error != asio::error::eof) {
      log()(LogLevel::error, "cannot read stdin: " + error.message());
      exit_code_ = 1;
    }
    pump();
  }

  void arm() {
    if (stopping_) {
      wake_up_.cancel();
      return;
    }
    const auto next = process_.next_tick();
    if (next == armed_) return;
    armed_ = next;
    if (!next) {
      // After cancel() the kernel would still wake this process for nothing.
      wake_up_.expires_at(Clock::time_point::max());
      wake_up_.async_wait([](error_code) {});
      return;
    }
    wake_up_.expires_at(to_clock(*next));
    wake_up_.async_wait([this](error_code error) {
      if (error || stopping_) return;
      armed_.reset();
      const auto start = Clock::now();
      process_.tick(to_time(start));
      warn_if_slow(start, "a timer");
      pump();
    });
  }

  void write() {
    if (writing_) return;
    std::string& pending = process_.output();
    error_code error;
    while (written_ < pending.size() && !error) {
      written_ += output_.write_some(
          asio::buffer(pending.data() + written_, pending.size() - written_), error);
    }
    // Moving the rest to the front is worth it only when it is the smaller part.
    if (written_ >= pending.size() - written_) pending.erase(0, std::exchange(written_, 0));
    if (error == asio::error::would_block || error == asio::error::try_again) {
      writing_ = true;
      output_.async_wait(asio::posix::stream_descriptor::wait_write, [this](error_code failure) {
        writing_ = false;
        if (failure == asio::error::operation_aborted) return;
        pump();
      });
    } else if (error) {
      log()(LogLevel::error, "cannot write to stdout: " + error.message());
      exit_code_ = 1;
      pending.clear();
      written_ = 0;
      stop();
    } else if (pending.empty() && pending.capacity() > spare_output_limit) {
      std::string().swap(pending);
    }
  }

  void on_signal() {
    grace_.expires_after(grace_after_signal);
    grace_.async_wait([this](error_code error) {
      if (error) return;
      log()(LogLevel::warning, "timed out flushing stdout; " +
                                   std::to_string(process_.output().size() - written_) +
                                   " bytes were not written");
      context_.stop();
    });
    stop();
    pump();
  }

  // No more input; what is waiting is still written.
  void stop() {
    if (!std::exchange(stopping_, true)) process_.end(to_time(Clock::now()));
    error_code ignored;
    input_.cancel(ignored);
  }

  asio::io_context context_{1};
  NodeProcess& process_;
  Waker* waker_;
  asio::posix::stream_descriptor input_;
  asio::posix::stream_descriptor output_;
  asio::signal_set signals_;
  asio::steady_timer wake_up_;
  asio::steady_timer grace_;
  LineBuffer lines_;
  std::optional<Time> armed_;  // what wake_up_ is set to
  std::size_t written_ = 0;    // bytes at the front of the output that are out
  bool reading_ = false;
  bool writing_ = false;  // waiting until stdout can be written to
  bool input_ended_ = false;
  bool stopping_ = false;
  int exit_code_ = 0;
  std::atomic<bool> is_woken_ = false;  // by another thread, and not yet told
};

}  // namespace

int run(Application program, const RunOptions& options) {
  NodeOptions node_options = options.node;
  node_options.log = stderr_log(options.log_level);
  try {
    if (node_options.seed == 0) {
      std::random_device device;
      node_options.seed = (std::uint64_t{device()} << 32) | device();
    }
    if (!options.folder.empty()) {
      node_options.storage = std::make_shared<FolderStorage>(options.folder);
    }
    std::signal(SIGPIPE, SIG_IGN);  // a closed stdout is an error of write()
    const Borrowed input(STDIN_FILENO);
    const Borrowed output(STDOUT_FILENO);
    if (!input.valid() || !output.valid()) {
      node_options.log(LogLevel::error, "stdin and stdout must be open");
      return 1;
    }
    const ProgramsOwnStdio others;
    NodeProcess process(std::move(program), node_options);
    return StdioLoop(process, input.copy(), output.copy(), options.waker.get()).run();
  } catch (const std::exception& error) {
    node_options.log(LogLevel::error, error.what());
    return 1;
  }
}

}  // namespace bruit::maelstrom
