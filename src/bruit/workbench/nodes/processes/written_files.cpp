#include "bruit/workbench/nodes/processes/written_files.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <ranges>
#include <string>

#include "bruit/platform/descriptor.h"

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

// The header of ELF has the type ET_CORE at byte 16, in the byte order of the processor.
bool is_core_file(const std::filesystem::path& path) {
  using namespace std::string_view_literals;
  constexpr std::size_t type_offset = 16;
  std::string head(type_offset + 2, '\0');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  return head.starts_with("\177ELF") && head.substr(type_offset) == "\4\0"sv;
}

// A new file takes the place of the old one, which may be a hard link to a real file.
void blank_secrets_in(const std::filesystem::directory_entry& file, const Secrets& secrets) {
  namespace fs = std::filesystem;
  std::error_code error;
  const std::size_t size = file.file_size(error);
  const platform::Descriptor input(::open(file.path().c_str(), O_RDONLY | O_CLOEXEC));
  void* const bytes = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, input.get(), 0);
  if (bytes == MAP_FAILED) return;
  const auto blanked = secrets.blank({static_cast<const char*>(bytes), size});
  ::munmap(bytes, size);
  if (!blanked) return;
  const fs::perms mode = file.status(error).permissions();
  fs::permissions(file.path().parent_path(), fs::perms::owner_write, fs::perm_options::add, error);
  if (!fs::remove(file, error)) return;
  std::ofstream(file.path(), std::ios::binary) << *blanked;
  fs::permissions(file, mode, error);
}

}  // namespace

void keep_written_files(std::vector<sandbox::WrittenFile> files, const std::filesystem::path& top) {
  std::ranges::stable_sort(files, {}, [](const auto& file) { return file.is_new ? file.size : 0; });
  std::uint64_t bytes = 0;
  for (const sandbox::WrittenFile& file : files) {
    if (file.is_cache) continue;
    const bool is_wanted = file.is_new && !is_core_file(file.source);
    if (is_wanted) bytes += file.size;
    std::error_code ignored;
    if (is_wanted && bytes <= kept_bytes_max) {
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

void remove_secrets_below(const std::filesystem::path& top, const Secrets& secrets) {
  namespace fs = std::filesystem;
  std::vector<fs::directory_entry> entries;
  std::error_code error;
  std::error_code ignored;
  for (fs::recursive_directory_iterator entry(top, fs::directory_options::skip_permission_denied,
                                              error);
       !error && entry != end(entry); entry.increment(error)) {
    entries.push_back(*entry);
  }
  // A directory is renamed after its entries.
  for (const fs::directory_entry& file : std::views::reverse(entries)) {
    const bool is_regular = !file.is_symlink(ignored) && file.is_regular_file(ignored);
    if (is_regular && is_core_file(file) && fs::remove(file, ignored)) {
      std::ofstream(top / "omitted.txt", std::ios::app)
          << file.path().lexically_relative(top).string() << '\n';
    } else if (is_regular && !secrets.empty()) {
      blank_secrets_in(file, secrets);
    }
    if (const auto name = secrets.blank(file.path().filename().native())) {
      fs::rename(file, file.path().parent_path() / *name, ignored);
    }
  }
}

}  // namespace bruit::workbench
