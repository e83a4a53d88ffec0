// Tracebacks in the logs of nodes. An uncaught exception ends only its own thread in Python, Java
// and Rust, so the process keeps running without a part of its work.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <string_view>

namespace bruit::workbench {

inline constexpr std::string_view traceback_note_start = "The log of ";

// A note on the first traceback in `log_folder`/<node>.log, which also names the other nodes that
// have one. Empty if there is none.
std::string traceback_note(const std::filesystem::path& log_folder,
                           std::span<const std::string> nodes);

}  // namespace bruit::workbench
