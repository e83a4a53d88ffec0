#include "bruit/sandbox/linux/host/caches.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <string>
#include <string_view>

namespace bruit::sandbox {
namespace {

// Tests may share these caches without being inconclusive. A directory is named by the end of its
// path. pytest's has a tag as well, but another test may not have written it yet.
constexpr std::array<std::string_view, 10> cache_directories{
    "/__pycache__",        "/.pytest_cache", "/.hypothesis",    "/node_modules/.cache",
    "/node_modules/.vite", "/.nyc_output",   "/.phpunit.cache", "/.npm/_cacache",
    "/.npm/_logs",         "/go/telemetry"};
// pytest fills its directory under such a name, and then renames it.
constexpr std::string_view new_pytest_cache = "pytest-cache-files-";

struct CacheMark {
  const char* file;
  std::string_view beginning;
};
// The first is that of the Cache Directory Tagging Specification.
constexpr std::array<CacheMark, 2> cache_marks{
    {{"CACHEDIR.TAG", "Signature: 8a477f597d28d172789f06886806bc55"},
     {"README", "This directory holds cached build artifacts from the Go build system."}}};

bool has_cache_mark(const std::filesystem::path& directory, const CacheMark& mark) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(directory / mark.file, ignored)) return false;
  std::string text(mark.beginning.size(), '\0');
  std::ifstream(directory / mark.file).read(text.data(), std::ssize(text));
  return text == mark.beginning;
}

bool is_cache_directory(const std::filesystem::path& directory) {
  const auto ends_path = [&](std::string_view end) { return directory.native().ends_with(end); };
  const auto is_there = [&](const CacheMark& mark) { return has_cache_mark(directory, mark); };
  return std::ranges::any_of(cache_directories, ends_path) ||
         directory.filename().native().starts_with(new_pytest_cache) ||
         std::ranges::any_of(cache_marks, is_there);
}

}  // namespace

// coverage.py adds a suffix for each process, and SQLite one for its journal. npm notes in a file
// when it has last looked for a newer version of itself.
bool has_name_of_cache_file(const std::filesystem::path& path) {
  const std::string name = path.filename();
  return name == ".coverage" || name == ".coverage-journal" || name.starts_with(".coverage.") ||
         name == ".phpunit.result.cache" || name == "_update-notifier-last-checked" ||
         name.ends_with(".pyc");
}

bool is_record_of_failures(const std::filesystem::path& path) {
  const std::string name = path.filename();
  return name == ".pytest_cache" || name.starts_with(new_pytest_cache) ||
         name == ".phpunit.cache" || name == ".phpunit.result.cache";
}

bool CacheFinder::contain(const std::filesystem::path& path) {
  if (has_name_of_cache_file(path)) return true;
  for (auto each = path.lexically_normal(); each.has_relative_path(); each = each.parent_path()) {
    if (inside_.starts_with((each / "").native())) return false;
    const auto [known, is_new] = is_cache_.try_emplace(each);
    if (is_new) known->second = is_cache_directory(root_ + each.native());
    if (known->second) return true;
  }
  return false;
}

}  // namespace bruit::sandbox
