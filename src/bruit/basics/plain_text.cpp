#include "bruit/basics/plain_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "bruit/basics/utf8.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

// Removes one cell from the start of `line`, and stops at its delimiter or at a comment.
std::string take_csv_cell(std::string_view& line, char delimiter) {
  std::string cell;
  bool is_quoted = false;
  for (; !line.empty(); line.remove_prefix(1)) {
    const char c = line.front();
    if (!is_quoted && (c == delimiter || c == '#')) break;
    if (c != '"') {
      cell += c;
    } else if (is_quoted && line.starts_with("\"\"")) {
      cell += c;
      line.remove_prefix(1);
    } else {
      is_quoted = !is_quoted;
    }
  }
  if (is_quoted) throw std::invalid_argument("a quote is not closed; a cell must fit on one line");
  return std::string(trim(cell));
}

}  // namespace

void check_utf8(std::string_view bytes) {
  const std::size_t at =
      std::min(find_invalid_utf8(bytes).value_or(bytes.size()), bytes.find('\0'));
  if (at == bytes.size()) return;
  throw std::invalid_argument(fmt::format("line {} is not UTF-8 text. Save the file as UTF-8",
                                          1 + std::ranges::count(bytes.substr(0, at), '\n')));
}

std::string to_plain_text(std::string_view bytes) {
  check_utf8(bytes);
  if (bytes.starts_with(byte_order_mark)) bytes.remove_prefix(byte_order_mark.size());
  std::string text;
  text.reserve(bytes.size());
  for (std::size_t end = 0; (end = bytes.find('\r')) != std::string_view::npos;) {
    text.append(bytes.substr(0, end)).push_back('\n');
    bytes.remove_prefix(end + (bytes.substr(end).starts_with("\r\n") ? 2 : 1));
  }
  return std::move(text.append(bytes));
}

std::vector<std::string> split_csv_line(std::string_view line, char delimiter,
                                        std::size_t cells_max) {
  std::vector<std::string> cells;
  for (std::size_t column = 0;; ++column) {
    std::string cell = take_csv_cell(line, delimiter);
    if (column == 0 && cell.starts_with('#')) break;  // a comment that a spreadsheet quoted
    if (!cell.empty()) {
      if (column >= cells_max) {
        throw std::invalid_argument(
            fmt::format("the row exceeds the limit of {} cells", cells_max));
      }
      cells.resize(column);
      cells.push_back(std::move(cell));
    }
    if (!line.starts_with(delimiter)) break;
    line.remove_prefix(1);
  }
  return cells;
}

bool is_csv_delimiter_hint(std::string_view line) {
  if (line.starts_with('"')) line.remove_prefix(1);
  return ascii_lower(line.substr(0, 4)) == "sep=";
}

}  // namespace bruit::workbench
