#include "bruit/workbench/network/latency_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "bruit/basics/plain_text.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/network/latency_matrix.h"

namespace bruit::workbench {
namespace {

// Leaves room for titles and margins around the largest matrix.
constexpr std::size_t latency_table_size_max = latency_regions_most + 100;

template <typename Split>
std::vector<LatencyRow> split_latency_rows(std::string_view text, const Split& split) {
  std::vector<LatencyRow> rows;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = take_line(text);
    if (line.empty()) continue;
    try {
      std::vector<std::string> cells = split(line);
      if (!cells.empty()) rows.push_back({.line = number, .cells = std::move(cells)});
      if (rows.size() > latency_table_size_max) throw std::invalid_argument("too many rows");
    } catch (const std::invalid_argument& error) {
      throw LatencyMatrixError(fmt::format("line {}: {} (a matrix has at most {} regions)", number,
                                           error.what(), latency_regions_most));
    }
  }
  return rows;
}

std::size_t first_filled_column(const LatencyRow& row) {
  const auto is_filled = [](const std::string& cell) { return !cell.empty(); };
  return static_cast<std::size_t>(std::ranges::find_if(row.cells, is_filled) - row.cells.begin());
}

// The header lists the region with which the next row starts.
bool is_latency_header(const LatencyRow& row, const LatencyRow& next) {
  const std::size_t column = first_filled_column(next);
  return column + 1 < std::min(row.cells.size(), next.cells.size()) &&
         std::find(row.cells.begin() + static_cast<std::ptrdiff_t>(column) + 1, row.cells.end(),
                   next.cells[column]) != row.cells.end();
}

}  // namespace

std::optional<char> guess_latency_delimiter(std::string_view text) {
  // In order of precedence: a file with semicolons or tabs may also have decimal commas.
  constexpr std::array delimiters{';', '\t', ',', '|'};
  std::array<std::size_t, delimiters.size()> lines{};
  while (!text.empty()) {
    std::string_view line = take_line(text);
    line = line.substr(0, line.find('#'));
    for (std::size_t i = 0; i < delimiters.size() && !line.empty(); ++i) {
      if (line.contains(delimiters[i])) ++lines[i];
    }
  }
  const auto best =
      static_cast<std::size_t>(std::max_element(lines.begin(), lines.end()) - lines.begin());
  if (lines[best] == 0) return std::nullopt;
  return delimiters[best];
}

std::vector<LatencyRow> blank_separated_rows(std::string_view text) {
  return split_latency_rows(text, [](std::string_view line) {
    std::vector<std::string> cells;
    for (line = trim(line.substr(0, line.find('#'))); !line.empty();) {
      if (cells.size() == latency_table_size_max) throw std::invalid_argument("too many columns");
      cells.emplace_back(line.substr(0, line.find_first_of(" \t")));
      line = trim(line.substr(cells.back().size()));
    }
    return cells;
  });
}

std::vector<LatencyRow> csv_latency_rows(std::string_view text, char delimiter) {
  std::vector<LatencyRow> rows = split_latency_rows(text, [delimiter](std::string_view line) {
    if (is_csv_delimiter_hint(line)) return std::vector<std::string>();
    return split_csv_line(line, delimiter, latency_table_size_max);
  });
  const auto first = std::adjacent_find(rows.begin(), rows.end(), is_latency_header);
  if (first == rows.end()) return rows;
  const std::size_t margin = first_filled_column(*std::next(first));
  rows.erase(rows.begin(), first);
  for (LatencyRow& row : rows) {
    const auto empty = static_cast<std::ptrdiff_t>(std::min(margin, first_filled_column(row)));
    row.cells.erase(row.cells.begin(), row.cells.begin() + empty);
  }
  return rows;
}

}  // namespace bruit::workbench
