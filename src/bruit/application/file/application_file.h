// Reads an application file, as docs/workbench/applications.md describes it.
#pragma once

#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>

#include "bruit/workbench/options/application.h"

namespace bruit::application {

inline constexpr const char* usual_application_file = "bruit.toml";

// Its text is "line N: " and the reason.
struct LineError : std::invalid_argument {
  LineError(std::size_t line, const std::string& why)
      : std::invalid_argument("line " + std::to_string(line) + ": " + why), reason(why) {}

  std::runtime_error reason;  // Its copy cannot throw.
};

// Whether the top of an application file can have this key.
bool is_key_of_application(std::string_view name);

// Sets all fields but `file` and `directory`, and leaves the shared directories and the references
// as they are written. Throws std::invalid_argument, whose text begins with "line N: " or "the file
// ", and ends with a remedy.
workbench::Application parse_application(std::string_view text);

// `path` names the file, or a directory with `usual_application_file`. It also loads the images.
// The text of an error begins with the path.
workbench::Application read_application(const std::string& path,
                                        const workbench::SearchCache& cache = {});

}  // namespace bruit::application
