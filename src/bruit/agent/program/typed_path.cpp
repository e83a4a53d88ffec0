#include "bruit/agent/program/typed_path.h"

#include <fmt/format.h>

#include <cctype>
#include <cstdlib>
#include <stdexcept>
#include <string_view>
#include <system_error>

namespace bruit::agent {
namespace {

namespace fs = std::filesystem;

// Finds the syntax of shells, and at the start of a name that of systemd and Windows.
bool has_variable(std::string_view name) {
  for (std::size_t i = 0; i + 1 < name.size(); ++i) {
    const char next = name[i + 1];
    const bool begins_variable =
        std::isalpha(static_cast<unsigned char>(next)) != 0 || next == '{' || next == '(';
    if (begins_variable && (name[i] == '$' || (name[i] == '%' && i == 0))) return true;
  }
  return false;
}

// Returns `start` followed by `names`.
fs::path join_literal_names(fs::path start, const fs::path& names) {
  for (const fs::path& name : names) {
    start /= name;
    if (has_variable(name.native())) {
      throw std::invalid_argument(fmt::format(
          "variables such as in {} are not expanded. Write the full path, or begin it with ~/",
          name.native()));
    }
  }
  return start;
}

}  // namespace

std::string expand_path(const std::string& typed, const fs::path& base) {
  if (typed == "-") {
    throw std::invalid_argument("expected a path, not a standard stream. Write ./- for that name");
  }
  if (!typed.starts_with('~')) return join_literal_names(base, typed);
  if (std::error_code ignored; fs::exists(base / typed, ignored)) {
    throw std::invalid_argument(
        fmt::format("it is ambiguous, because {} exists. Write the full path",
                    fs::absolute(base / typed).native()));
  }
  if (typed != "~" && !typed.starts_with("~/")) {
    throw std::invalid_argument("only ~ and ~/ are expanded. Write the full path");
  }
  const char* const home = std::getenv("HOME");
  if (home == nullptr || *home != '/') {
    throw std::invalid_argument(
        "HOME is not set to a directory, so ~ is unknown. Write the full path");
  }
  return join_literal_names(home, fs::path(typed.substr(1)).relative_path());
}

}  // namespace bruit::agent
