// SIGINT and SIGTERM as a request to stop at the next safe point.
#pragma once

#include <chrono>

namespace bruit::agent {

// Thrown by a wait that the request ends.
struct Stopped {};

// Installs the handlers. A second signal of the same kind ends the process at once.
void catch_stop_signals();

void throw_if_stop_requested();

// Sleeps, or throws Stopped.
void pause_for(std::chrono::milliseconds duration);

// Waits until the descriptor is readable, or throws Stopped.
void wait_until_readable(int descriptor);
// Returns false if it is not readable after `timeout`, or perhaps earlier.
bool wait_until_readable(int descriptor, std::chrono::milliseconds timeout);

}  // namespace bruit::agent
