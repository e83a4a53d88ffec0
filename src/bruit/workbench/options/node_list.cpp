#include "bruit/workbench/options/node_list.h"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

#include "bruit/basics/plain_text.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

std::vector<std::string> node_names_in_line(std::string_view line) {
  if (line.empty() || is_csv_delimiter_hint(line)) return {};
  const std::size_t at = line.find_first_of(",;\t");
  std::vector<std::string> names =
      split_csv_line(line, at == std::string_view::npos ? ',' : line[at], node_count_max);
  std::erase(names, "");
  return names;
}

}  // namespace

std::vector<std::string> parse_node_list(std::string_view bytes) {
  const std::string decoded = to_plain_text(bytes);
  std::vector<std::string> names;
  bool has_columns = false;
  std::size_t number = 0;
  try {
    for (std::string_view text = decoded; !text.empty();) {
      ++number;
      std::vector<std::string> found = node_names_in_line(take_line(text));
      has_columns = has_columns || found.size() > 1;
      if (has_columns && !names.empty() && !found.empty()) {
        throw std::invalid_argument("the file has several columns; expected one name per line");
      }
      for (std::string& name : found) names.push_back(std::move(name));
      if (names.size() > node_count_max) {
        throw std::invalid_argument(
            fmt::format("the list exceeds the limit of {} nodes", node_count_max));
      }
    }
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("line {}: {}", number, error.what()));
  }
  return names;
}

}  // namespace bruit::workbench
