// Splits the text of a latency matrix into rows and cells, whichever delimiter it uses.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::workbench {

struct LatencyRow {
  std::size_t line = 0;            // counted from 1
  std::vector<std::string> cells;  // not empty
};

// Returns the delimiter (semicolon, tab, comma or bar) that occurs in most lines, if any does.
std::optional<char> guess_latency_delimiter(std::string_view text);

// Returns the rows of plain text whose cells are separated by blanks. Throws LatencyMatrixError.
std::vector<LatencyRow> blank_separated_rows(std::string_view text);

// Returns the rows of CSV, starting at the header. Titles above the header, empty rows and empty
// columns on the left are dropped. Throws LatencyMatrixError.
std::vector<LatencyRow> csv_latency_rows(std::string_view text, char delimiter);

}  // namespace bruit::workbench
