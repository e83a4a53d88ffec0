// Cells of CSV files.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>

#include "bruit/basics/figures.h"
#include "bruit/core/time.h"

namespace bruit::cli {

// Empty for a figure that is not known.
inline std::string csv_cell(const std::optional<double>& figure) {
  return figure ? fmt::format("{}", *figure) : "";
}
// In milliseconds.
inline std::string csv_cell(const std::optional<core::Duration>& duration) {
  return csv_cell(workbench::milliseconds_of(duration));
}

}  // namespace bruit::cli
