// The errors for commands that the agent does not implement.
#pragma once

#include <string>
#include <string_view>

#include "bruit/agent/protocol/request_parser.h"

namespace bruit::agent {

// For a command, or a command and its option, that would only pretend to be atomic.
std::string not_atomic_error(std::string_view what);
bool is_not_atomic_error(std::string_view error);
// Whether the command is missing by design, and its error says why.
bool is_expected_command(std::string_view name);
// It gives the reason if the command is one that users of keys may expect.
std::string unknown_command_error(std::string_view name);
// Whether clients send this when they connect, to offer a feature or to learn the kind of server,
// and work after an error. That error is no refusal.
bool is_handshake_probe(Arguments arguments);

}  // namespace bruit::agent
