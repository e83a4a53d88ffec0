// The refusal of a flag that needs virtual time, on a system where the sandbox does not work.
#pragma once

#include <string>

#include "bruit/basics/flag_error.h"

namespace bruit::workbench {

inline FlagError lack_of_virtual_time(const std::string& flag, const std::string& obstacle) {
  return {flag, "virtual time is unavailable here (" + obstacle +
                    "). Run `bruit doctor` for the remedy" +
                    (flag == "--app" ? "" : ", or remove the flag")};
}

}  // namespace bruit::workbench
