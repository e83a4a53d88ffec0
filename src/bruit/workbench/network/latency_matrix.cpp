#include "bruit/workbench/network/latency_matrix.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <system_error>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/core/duration.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/network/latency_table.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view header = "regions";

// Returns the unit that a corner cell such as "latency (s)" or "RTT in us" names, or else "ms".
std::string_view unit_of_corner(std::string_view corner) {
  corner = corner.substr(0, corner.find_last_not_of(")]") + 1);
  const std::size_t before = corner.find_last_of("([ _/");
  const std::string_view unit =
      before == std::string_view::npos ? "" : core::standard_time_unit(corner.substr(before + 1));
  // "s/d" stands for source and destination, and "n/m" for two nodes.
  const bool is_letter_of_label = before + 2 == corner.size() && (unit == "d" || unit == "min");
  return unit.empty() || is_letter_of_label ? "ms" : unit;
}

// Returns true if `separator` in "1,250 ms" could be a decimal mark or a thousands separator.
bool may_group_thousands(std::string_view text, char separator) {
  const std::string_view number = text.substr(0, text.find_first_not_of("0123456789.,"));
  const std::size_t at = number.find(separator);
  return at >= 1 && at <= 3 && number.size() == at + 4 && number.front() != '0';
}

// Rewrites a number in scientific notation, such as "7.55E+01", and leaves other text unchanged.
std::string without_exponent(std::string text) {
  if (text.find_first_of("eE") == std::string::npos) return text;
  const auto number = read_number<double>(text);
  return number ? fmt::format("{:.6f}", *number) : text;
}

// A region's name has no blanks, so that to_text() can be read back.
std::string region_name(std::string cell) {
  std::replace_if(
      cell.begin(), cell.end(), [](char c) { return c == ' ' || c == '\t' || c == '#'; }, '-');
  return cell;
}

// Returns true if the first row is "regions a b", without any delimiter of CSV.
bool has_blank_separated_header(std::string_view text) {
  while (!text.empty()) {
    std::string_view line = take_line(text);
    line = trim(line.substr(0, line.find('#')));
    if (line.empty()) continue;
    return line.starts_with(header) && line.find_first_of(",;\t|") == std::string_view::npos;
  }
  return false;
}

class MatrixParser {
 public:
  // `delimiter` is nothing if blanks separate the cells.
  explicit MatrixParser(std::optional<char> delimiter) : delimiter_(delimiter) {}

  LatencyMatrix parse(std::string_view text) {
    for (const LatencyRow& row :
         delimiter_ ? csv_latency_rows(text, *delimiter_) : blank_separated_rows(text)) {
      line_ = row.line;
      matrix_.regions.empty() ? add_header(row.cells) : add_row(row.cells);
    }
    if (line_ == 0) line_ = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
    if (matrix_.regions.empty()) fail("the file is empty; expected `regions NAME NAME ...`");
    if (rows_ < matrix_.regions.size()) {
      fail(fmt::format("the file ends early; expected the latencies from {}",
                       matrix_.regions[rows_]));
    }
    return std::move(matrix_);
  }

 private:
  [[noreturn]] void fail(const std::string& what) const {
    throw LatencyMatrixError(
        fit_to_show(line_ == 0 ? what : fmt::format("line {}: {}", line_, what)));
  }

  void add_header(const std::vector<std::string>& words) {
    if ((!delimiter_ && ascii_lower(words[0]) != header) || words.size() < 2) {
      fail(fmt::format("expected `{} NAME NAME ...` as the first line", header));
    }
    if (words.size() - 1 > latency_regions_most) {
      fail(fmt::format("{} regions; expected at most {}", words.size() - 1, latency_regions_most));
    }
    bare_unit_ = unit_of_corner(words[0]);
    for (std::size_t i = 1; i < words.size(); ++i) {
      if (words[i].empty()) fail(fmt::format("column {} has no region name", i + 1));
      matrix_.regions.push_back(region_name(words[i]));
    }
    auto sorted = matrix_.regions;
    std::sort(sorted.begin(), sorted.end());
    const auto twice = std::adjacent_find(sorted.begin(), sorted.end());
    if (twice != sorted.end()) fail(fmt::format("the region {} is given twice", *twice));
  }

  void add_row(const std::vector<std::string>& words) {
    const std::size_t count = matrix_.regions.size();
    if (rows_ == count) {
      fail(fmt::format("\"{}\" is after the last row; expected {} rows", words[0], count));
    }
    const std::string& name = matrix_.regions[rows_];
    if (ascii_lower(region_name(words[0])) != ascii_lower(name)) {
      fail(
          fmt::format("\"{}\" begins the row; expected {}. The first column must list the regions "
                      "in the order of the header",
                      words[0], name));
    }
    if (words.size() - 1 != count) {
      fail(fmt::format("{} latencies from {}; expected {}, one for each region", words.size() - 1,
                       name, count));
    }
    for (std::size_t i = 1; i < words.size(); ++i) matrix_.models.push_back(model(words[i]));
    ++rows_;
  }

  LatencyModel model(std::string_view word) const {
    if (word.empty() || word == "-") {
      fail("a cell has no latency; expected one for every pair of regions, 0 if it is negligible");
    }
    LatencyModel model;
    std::string_view duration = word;
    if (const std::size_t colon = word.find(':'); colon != std::string_view::npos) {
      const auto distribution =
          parse_latency_distribution(ascii_lower(trim(word.substr(0, colon))));
      if (!distribution) {
        fail(
            fmt::format("\"{}\" is not a latency; expected constant, uniform or exponential "
                        "before the colon",
                        word));
      }
      model.distribution = *distribution;
      duration = word.substr(colon + 1);
    }
    try {
      model.mean = core::parse_duration(with_decimal_point(trim(duration)), bare_unit_);
    } catch (const std::invalid_argument& error) {
      fail(error.what());
    }
    if (model.mean > longest_latency) {
      fail(fmt::format("{} is too long; expected at most {}", word,
                       core::format_duration(longest_latency)));
    }
    return model;
  }

  // Spreadsheets that separate cells with semicolons write 1,5 for 1.5 and 1.500 for 1500.
  std::string with_decimal_point(std::string_view text) const {
    if (may_group_thousands(text, ',') ||
        (delimiter_ == ';' && is_bare_number(text) && may_group_thousands(text, '.'))) {
      fail(fmt::format(
          "\"{}\" is ambiguous: it may have a decimal mark or a thousands separator; write it like "
          "1250ms or 1.25ms",
          text));
    }
    std::string result(text);
    std::replace(result.begin(), result.end(), ',', '.');
    const std::size_t blank = result.find_first_of(" '");
    if (blank != std::string::npos && is_bare_number(result.substr(blank + 1, 1))) {
      fail(fmt::format("\"{}\" has a thousands separator; remove it", text));
    }
    return without_exponent(std::move(result));
  }

  std::optional<char> delimiter_;
  std::string_view bare_unit_;
  LatencyMatrix matrix_;
  std::size_t rows_ = 0;
  std::size_t line_ = 0;
};

}  // namespace

LatencyMatrix parse_latency_matrix(std::string_view bytes) {
  std::string text;
  try {
    text = to_plain_text(bytes);
  } catch (const std::invalid_argument& error) {
    throw LatencyMatrixError(error.what());
  }
  try {
    return MatrixParser(std::nullopt).parse(text);
  } catch (const LatencyMatrixError&) {
    const std::optional<char> delimiter = guess_latency_delimiter(text);
    if (!delimiter || has_blank_separated_header(text)) throw;
    return MatrixParser(delimiter).parse(text);
  }
}

std::string to_text(const LatencyMatrix& matrix) {
  std::string text(header);
  for (const auto& region : matrix.regions) text += " " + region;
  text += '\n';
  for (std::size_t from = 0; from < matrix.regions.size(); ++from) {
    text += matrix.regions[from];
    for (std::size_t to = 0; to < matrix.regions.size(); ++to) {
      const LatencyModel& model =
          matrix.between(static_cast<std::uint32_t>(from), static_cast<std::uint32_t>(to));
      const std::string prefix = model.distribution == LatencyDistribution::constant
                                     ? ""
                                     : std::string(to_string(model.distribution)) + ":";
      text += " " + prefix + core::format_duration(model.mean);
    }
    text += '\n';
  }
  return text;
}

}  // namespace bruit::workbench
