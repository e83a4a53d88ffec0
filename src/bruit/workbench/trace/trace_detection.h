// Tells a trace from a history, both of which may be JSON Lines.
#pragma once

#include <filesystem>

namespace bruit::workbench {

// Whether `file` is a regular file, compressed or not, that is blank or begins with an event of a
// trace. False for a file that cannot be read. Reads at most a megabyte.
bool may_be_trace(const std::filesystem::path& file);

}  // namespace bruit::workbench
