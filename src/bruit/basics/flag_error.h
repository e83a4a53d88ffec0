// The error of a rule that has no command line, but can name the flag that the user must change.
#pragma once

#include <stdexcept>
#include <string>

namespace bruit::workbench {

struct FlagError : std::invalid_argument {
  FlagError(const std::string& flag, const std::string& reason)
      : std::invalid_argument(flag + ": " + reason) {}
};

}  // namespace bruit::workbench
