#include "bruit/cli/output/output_file.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <stdexcept>
#include <string_view>
#include <system_error>

namespace bruit::cli {
namespace {

// Why it cannot be written: an errno, or 0.
int write_error(const std::string& path) {
  if (path.empty() || path == "-") return 0;
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) return EISDIR;
  const bool exists = std::filesystem::exists(path, error);
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  const std::string where = exists ? path : folder.empty() ? "." : folder.string();
  return ::access(where.c_str(), exists ? W_OK : W_OK | X_OK) == 0 ? 0 : errno;
}

// In `--junit findings/*.txt`, the flag takes the first of the files that were meant as input.
void refuse_saved_search(const char* flag, const std::string& path) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) return;
  std::string start(4096, '\0');
  std::ifstream(path, std::ios::binary).read(start.data(), std::ssize(start));
  const bool is_part = start.find("\"hunt_part\"") != std::string::npos;
  if (!is_part && start.find("# finding:") == std::string::npos) return;
  throw std::invalid_argument(
      fmt::format("{} would overwrite {}, which is {}. Give {} a file name of its own", flag, path,
                  is_part ? "a part of a search" : "a finding", flag));
}

}  // namespace

void throw_unwritable(const std::string& flag, const std::string& path, int error) {
  throw std::runtime_error(fmt::format("{} {}: cannot be written: {}", flag, path,
                                       std::generic_category().message(error)));
}

void write_text(const std::string& flag, const std::string& path, const std::string& text) {
  if (path == "-") {
    fmt::print("{}", text);
    return;
  }
  errno = 0;
  std::ofstream file(path, std::ios::binary);
  if (!(file << text) || !file.flush()) throw_unwritable(flag, path, errno);
}

void make_output_folder(const std::string& flag, const std::string& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) throw_unwritable(flag, folder, error.value());
  if (::access(folder.c_str(), W_OK | X_OK) != 0) throw_unwritable(flag, folder, errno);
}

void remove_old_outputs(std::initializer_list<OutputFile> files) {
  for (const auto& [flag, path] : files) {
    std::error_code ignored;
    if (path != "-" && is_regular_file(std::filesystem::symlink_status(path, ignored))) {
      std::filesystem::remove(path, ignored);
    }
  }
}

std::FILE* check_outputs(std::initializer_list<OutputFile> files) {
  const char* at_stdout = nullptr;
  std::map<std::string_view, const char*> flags;  // by file
  for (const auto& [flag, path] : files) {
    if (path == "-" && at_stdout != nullptr) {
      throw std::invalid_argument(
          fmt::format("{} and {}: only one of them can go to stdout", at_stdout, flag));
    }
    if (path == "-") at_stdout = flag;
    if (const int error = write_error(path); error != 0) throw_unwritable(flag, path, error);
    refuse_saved_search(flag, path);
    const auto [other, is_new] = flags.emplace(path, flag);
    std::error_code ignored;
    if (is_new || path.empty() || std::filesystem::is_character_file(path, ignored)) continue;
    throw std::invalid_argument(fmt::format("{} and {} both write to {}; give each its own file",
                                            other->second, flag, path));
  }
  return at_stdout == nullptr ? stdout : stderr;
}

}  // namespace bruit::cli
