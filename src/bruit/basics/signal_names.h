// The names of the signals with which a container can be stopped.
#pragma once

#include <string>
#include <string_view>

namespace bruit::workbench {

// "SIGINT", or "signal 37" for an unusual one.
std::string name_of_signal(int signal);
// Takes "SIGINT", "int", "SIGRTMIN+3" or "2". Returns 0 for any other text.
int parse_signal(std::string_view text);

}  // namespace bruit::workbench
