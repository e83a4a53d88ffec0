// Excerpts: what a node said, fit to be shown in a message for people.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace bruit::workbench {

// Longest excerpt, in bytes of the original.
inline constexpr std::size_t excerpt_limit = 500;

// The beginning of `line` as valid UTF-8 on one line: bytes that are no UTF-8 and control
// characters (but the tab) become \xNN, so that they neither break a results file nor drive a
// terminal. What is cut off is counted: "... (70000 bytes)".
std::string excerpt(std::string_view line);

// The same of its end, for values that grow: "…" and at most `size` bytes.
std::string excerpt_of_end(std::string_view line, std::size_t size = 60);

// Longest sentence of which nothing is left out, in bytes.
inline constexpr std::size_t sentence_limit = 2000;

// A sentence with whatever a node said in it, valid UTF-8, fit to be shown: control characters
// become \xNN, and of a long one the middle is left out: "... (98000 bytes) ...".
std::string fit_to_show(std::string_view sentence);

}  // namespace bruit::workbench
