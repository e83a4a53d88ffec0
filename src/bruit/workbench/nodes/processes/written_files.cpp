#include "bruit/workbench/nodes/processes/written_files.h"

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <string>

namespace bruit::workbench {
namespace {

// So much is copied of each host, the smallest files first.
constexpr std::uint64_t kept_bytes_max = std::uint64_t{64} << 20U;

// A file of the project keeps its place below `project`, and likewise for `home` and `root`.
std::filesystem::path place_of_kept_file(const std::string& name) {
  const std::size_t slash = name.find('/');
  const char* const top = slash == 0 ? "root" : name.front() == '.' ? "project" : "home";
  return top + name.substr(slash);
}

}  // namespace

void keep_written_files(std::vector<sandbox::WrittenFile> files, const std::filesystem::path& top) {
  std::ranges::stable_sort(files, {}, [](const auto& file) { return file.is_new ? file.size : 0; });
  std::uint64_t bytes = 0;
  for (const sandbox::WrittenFile& file : files) {
    if (file.is_cache) continue;
    if (file.is_new) bytes += file.size;
    std::error_code ignored;
    if (file.is_new && bytes <= kept_bytes_max) {
      const std::filesystem::path copy = top / place_of_kept_file(file.name);
      std::filesystem::create_directories(copy.parent_path(), ignored);
      std::filesystem::copy_file(file.source, copy, ignored);
    } else {
      std::filesystem::create_directories(top, ignored);
      std::ofstream(top / (file.is_new ? "omitted.txt" : "changed.txt"), std::ios::app)
          << file.name << '\n';
    }
  }
}

}  // namespace bruit::workbench
