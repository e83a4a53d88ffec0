#include "bruit/sandbox/linux/host/caches.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <string>
#include <string_view>

namespace bruit::sandbox {
namespace {

// A directory is named by the end of its path.
constexpr std::array cache_directories{"/__pycache__",
                                       "/.pytest_cache",
                                       "/.hypothesis",
                                       "/.mypy_cache",
                                       "/.ruff_cache",
                                       "/.cache/pip",
                                       "/.cache/uv",
                                       "/node_modules/.cache",
                                       "/node_modules/.vite",
                                       "/.nyc_output",
                                       "/.npm/_cacache",
                                       "/.npm/_logs",
                                       "/.phpunit.cache",
                                       "/go/telemetry",
                                       "/pkg/mod/cache",
                                       "/.gradle",
                                       "/.ccache",
                                       "/.cache/ccache",
                                       "cache/fontconfig",
                                       "/tmp/cache/bootsnap"};
// pytest fills its directory under such a name, and then renames it.
constexpr std::string_view new_pytest_cache = "pytest-cache-files-";
// Cargo keeps these for each profile. The programs that users run lie beside them.
constexpr std::array cargo_directories{".fingerprint", "build", "deps", "incremental"};

bool has_cache_mark(const std::filesystem::path& file, std::string_view beginning) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(file, ignored)) return false;
  std::string text(beginning.size(), '\0');
  std::ifstream(file).read(text.data(), std::ssize(text));
  return text == beginning;
}

bool is_named_cache(const std::filesystem::path& directory) {
  const std::string name = directory.filename();
  const auto ends_path = [&](std::string_view end) { return directory.native().ends_with(end); };
  std::error_code ignored;
  return std::ranges::any_of(cache_directories, ends_path) || name.starts_with(new_pytest_cache) ||
         (std::ranges::contains(cargo_directories, name) &&
          std::filesystem::is_directory(directory.parent_path() / ".fingerprint", ignored)) ||
         has_cache_mark(directory / "README",
                        "This directory holds cached build artifacts from the Go build system.");
}

// By the Cache Directory Tagging Specification.
bool is_tagged_cache(const std::filesystem::path& directory) {
  return has_cache_mark(directory / "CACHEDIR.TAG", "Signature: 8a477f597d28d172789f06886806bc55");
}

}  // namespace

// coverage.py adds a suffix for each process, and SQLite one for its journal. npm notes in a file
// when it has last looked for a newer version of itself, and Cargo when it has last used a crate.
bool has_name_of_cache_file(const std::filesystem::path& path) {
  const std::string name = path.filename();
  return name == ".coverage" || name == ".coverage-journal" || name.starts_with(".coverage.") ||
         name == ".phpunit.result.cache" || name == "_update-notifier-last-checked" ||
         name == ".rustc_info.json" || name.starts_with(".global-cache") ||
         name.starts_with(".package-cache") || name.ends_with(".pyc");
}

bool CacheFinder::contain(const std::filesystem::path& path) {
  if (has_name_of_cache_file(path)) return true;
  for (auto each = path.lexically_normal(); each.has_relative_path(); each = each.parent_path()) {
    if (inside_.starts_with((each / "").native())) return false;
    const auto [known, is_new] = is_cache_.try_emplace(each);
    if (is_new) {
      const std::filesystem::path directory = root_ + each.native();
      known->second = is_named_cache(directory) ||
                      (scope_ == Scope::named_or_tagged && is_tagged_cache(directory));
    }
    if (known->second) return true;
  }
  return false;
}

}  // namespace bruit::sandbox
