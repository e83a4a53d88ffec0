// Splits a line of a schedule into the words that the parser expects.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::workbench {

// Words are separated by blanks, a semicolon is a word of its own, and # starts a comment. Blanks
// around a comma and between a number and its time unit do not separate words. Everything is
// converted to lower case, except for the names for which `is_node` returns true, and for the path
// after `keep`.
std::vector<std::string> schedule_words(std::string_view line,
                                        const std::function<bool(std::string_view)>& is_node);

// A path as one word. It has %XX for a byte that is not printable ASCII, or would end the word.
std::string schedule_word_of_path(std::string_view path);
// The inverse. Throws std::invalid_argument.
std::string path_of_schedule_word(std::string_view word);

}  // namespace bruit::workbench
