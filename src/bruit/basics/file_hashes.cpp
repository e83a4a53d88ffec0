#include "bruit/basics/file_hashes.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>

#include "bruit/core/fnv.h"

namespace bruit::workbench {

std::optional<std::uint64_t> hash_of_file(const std::string& path) {
  constexpr std::uintmax_t size_max = std::uintmax_t{512} << 20U;
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error) ||
      std::filesystem::file_size(path, error) > size_max) {
    return std::nullopt;
  }
  std::ifstream file(path, std::ios::binary);
  if (!file.is_open()) return std::nullopt;
  std::uint64_t hash = core::fnv1a_basis;
  std::vector<char> buffer(std::size_t{1} << 16U);
  while (file.read(buffer.data(), std::ssize(buffer)).gcount() > 0) {
    hash =
        core::fnv1a(std::string_view(buffer.data(), static_cast<std::size_t>(file.gcount())), hash);
  }
  return hash;
}

std::optional<std::string> hash_text_of_file(const std::string& path) {
  const std::optional<std::uint64_t> hash = hash_of_file(path);
  return hash ? std::optional(fmt::format("{:016x}", *hash)) : std::nullopt;
}

std::vector<std::string> differing_files(const FileHashes& first, const FileHashes& second) {
  std::vector<std::string> names;
  for (const auto& [name, hash] : second) {
    const auto other = first.find(name);
    if (other != first.end() && other->second != hash) names.push_back(name);
  }
  return names;
}

}  // namespace bruit::workbench
