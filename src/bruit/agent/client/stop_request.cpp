#include "bruit/agent/client/stop_request.h"

#include <poll.h>

#include <algorithm>
#include <csignal>

namespace bruit::agent {
namespace {

volatile std::sig_atomic_t is_stop_requested = 0;

// A signal that arrives just before poll() is noticed after this time.
constexpr std::chrono::milliseconds poll_slice{1000};

}  // namespace

void catch_stop_signals() {
  struct sigaction action{};
  action.sa_handler = [](int) { is_stop_requested = 1; };
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
}

void throw_if_stop_requested() {
  if (is_stop_requested != 0) throw Stopped{};
}

void pause_for(std::chrono::milliseconds duration) {
  for (; duration.count() > 0; duration -= poll_slice) {
    throw_if_stop_requested();
    ::poll(nullptr, 0, static_cast<int>(std::min(duration, poll_slice).count()));
  }
  throw_if_stop_requested();
}

void wait_until_readable(int descriptor) {
  while (!wait_until_readable(descriptor, poll_slice)) {
  }
}

bool wait_until_readable(int descriptor, std::chrono::milliseconds timeout) {
  throw_if_stop_requested();
  pollfd wanted{.fd = descriptor, .events = POLLIN, .revents = 0};
  return ::poll(&wanted, 1, static_cast<int>(std::clamp(timeout, {}, poll_slice).count())) > 0;
}

}  // namespace bruit::agent
