// Reads text files as editors and spreadsheets save them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::workbench {

// Throws std::invalid_argument, which names the line, unless the bytes are UTF-8 without a NUL.
void check_utf8(std::string_view bytes);

// Checks the bytes of a file likewise. Returns them with LF line ends and without a byte order
// mark.
std::string to_plain_text(std::string_view bytes);

// Splits one line of CSV (RFC 4180) into trimmed cells. An unquoted # starts a comment. Empty cells
// at the end are dropped. Throws std::invalid_argument for an unclosed quote or for more than
// `cells_max` cells.
std::vector<std::string> split_csv_line(std::string_view line, char delimiter,
                                        std::size_t cells_max);

// Returns true for the line "sep=;" with which a file tells Excel its delimiter.
bool is_csv_delimiter_hint(std::string_view line);

}  // namespace bruit::workbench
