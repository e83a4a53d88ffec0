// Entries of a history in JSON. They are rewritten to EDN in place, so one reader serves both
// notations and errors keep the line and column of the original file.
#pragma once

#include <span>

namespace bruit::workbench {

// `entry` is one complete JSON object with balanced brackets and closed strings. Its keys become
// keywords, and so do the strings of "type", "f" and "process"; null becomes nil. Returns the first
// token that is not JSON, or nullptr if there is none. Linear in the entry.
const char* rewrite_json_entry(std::span<char> entry);

}  // namespace bruit::workbench
