// Parses the file of --nodes-file.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::workbench {

inline constexpr std::size_t node_count_max = 1'000'000;

// Returns the node names in a text file (see plain_text.h) that has one name per line, or all
// names on a single line with commas, semicolons or tabs between them. Names may be quoted, and #
// starts a comment. Does not validate the names. Throws std::invalid_argument.
std::vector<std::string> parse_node_list(std::string_view bytes);

}  // namespace bruit::workbench
