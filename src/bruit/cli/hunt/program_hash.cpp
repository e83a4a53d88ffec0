#include "bruit/cli/hunt/program_hash.h"

#include <fmt/format.h>

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <vector>

#include "bruit/basics/file_hashes.h"
#include "bruit/core/fnv.h"

namespace bruit::cli {
namespace {

std::uint64_t hash_of_word(const std::string& word) {
  const auto of_file = word.starts_with('/') ? workbench::hash_of_file(word) : std::nullopt;
  return of_file.value_or(core::fnv1a(std::string_view(word)));
}

}  // namespace

std::string hash_of_program(std::span<const std::string> words) {
  std::string hashes;
  for (const std::string& word : words) hashes += fmt::format("{:016x}", hash_of_word(word));
  return fmt::format("{:016x}", core::fnv1a(std::string_view(hashes)));
}

std::string hash_of_program(const workbench::Program& program, const std::string& server) {
  std::vector<std::string> words{server, program.path()};
  words.append_range(program.arguments());
  return hash_of_program(words);
}

std::string hash_of_application(const workbench::Application& application) {
  return hash_of_program(std::vector{std::filesystem::absolute(application.file).string()});
}

}  // namespace bruit::cli
