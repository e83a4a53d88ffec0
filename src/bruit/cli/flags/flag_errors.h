// Reports the error of a rule as the parser reports its own.
#pragma once

#include <CLI/Error.hpp>

#include "bruit/basics/flag_error.h"

namespace bruit::cli {

// Returns the result of `rule`. Throws CLI::ValidationError instead of its FlagError.
template <typename Rule>
auto with_flag_errors(const Rule& rule) {
  try {
    return rule();
  } catch (const workbench::FlagError& error) {
    throw CLI::ValidationError(error.what());
  }
}

}  // namespace bruit::cli
