// Loose JSON: what Maelstrom reads though it is no JSON by the book.
#pragma once

#include <string>
#include <string_view>

namespace bruit::workbench {

// The line as Maelstrom takes it: its parser (Cheshire) lets a string have control characters such
// as a tab as they are, and its reader puts U+FFFD for bytes that are no UTF-8. Here they are
// escaped and replaced, so that any parser reads the same.
std::string tightened(std::string_view line);

}  // namespace bruit::workbench
