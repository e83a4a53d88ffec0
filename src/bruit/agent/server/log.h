// The agent's log: one line per event on standard error.
#pragma once

#include <string_view>

#include "bruit/mesh/options.h"

namespace bruit::agent {

using mesh::LogLevel;

void log_event(LogLevel level, std::string_view message);

// For events that clients can cause at will. Writes at most ten lines per second, and then the
// number of events that it left out.
void log_client_event(std::string_view message);

}  // namespace bruit::agent
