#include "bruit/search/findings/folded_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "bruit/core/fnv.h"
#include "bruit/workbench/faults/schedule_words.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view whole_project = "./";

std::string_view prefix_of_directory(std::string_view directory) {
  return directory == whole_project ? "" : directory;
}

auto files_below(const FileHashes& files, std::string_view directory) {
  const std::string prefix(prefix_of_directory(directory));
  const auto first = files.lower_bound(prefix);
  return std::ranges::subrange(first, std::ranges::find_if(first, files.end(), [&](auto& file) {
                                 return !file.first.starts_with(prefix);
                               }));
}

std::string hash_of_directory(const FileHashes& files, std::string_view directory) {
  std::uint64_t sum = core::fnv1a_basis;
  for (const auto& [name, hash] : files_below(files, directory)) {
    sum = core::fnv1a(std::string_view(fmt::format("{}{}\n", hash, name)), sum);
  }
  return fmt::format("{:016x}", sum);
}

// The files and the directories that lie directly in it.
std::set<std::string> children_of(const FileHashes& files, std::string_view directory) {
  std::set<std::string> children;
  for (const std::string& name : std::views::keys(files_below(files, directory))) {
    const std::size_t slash = name.find('/', prefix_of_directory(directory).size());
    children.insert(slash == std::string::npos ? name : name.substr(0, slash + 1));
  }
  return children;
}

std::size_t bytes_of_line(std::string_view name) {
  return std::string_view("# file: 0123456789abcdef \n").size() +
         schedule_word_of_path(name).size();
}

std::size_t bytes_of_lines(const auto& names) {
  return std::ranges::fold_left(std::views::transform(names, bytes_of_line), 0UZ, std::plus());
}

bool has_installed_packages(const std::string& directory) {
  constexpr std::array names{"/node_modules/", "/site-packages/", "/vendor/"};
  return std::ranges::any_of(names, [&](auto name) { return ("/" + directory).ends_with(name); });
}

}  // namespace

// It begins with the whole project, and unfolds the directories with the fewest files first.
FileHashes fold_files(const FileHashes& files, std::size_t bytes_max) {
  if (bytes_of_lines(std::views::keys(files)) <= bytes_max) return files;
  FileHashes folded;
  std::set<std::pair<std::ptrdiff_t, std::string>> waiting{{0, std::string(whole_project)}};
  std::size_t bytes = bytes_of_line(whole_project);
  while (!waiting.empty()) {
    const std::string directory = waiting.extract(waiting.begin()).value().second;
    const std::set<std::string> children = children_of(files, directory);
    const std::size_t unfolded = bytes - bytes_of_line(directory) + bytes_of_lines(children);
    if (unfolded > bytes_max || has_installed_packages(directory)) {
      folded.emplace(directory, hash_of_directory(files, directory));
      continue;
    }
    bytes = unfolded;
    for (const std::string& name : children) {
      if (files.contains(name)) {
        folded.emplace(name, files.at(name));
      } else {
        waiting.emplace(std::ranges::distance(files_below(files, name)), name);
      }
    }
  }
  return folded;
}

std::vector<std::string> changed_entries(const FileHashes& folded, const FileHashes& files) {
  FileHashes present = files;
  for (const std::string& name : std::views::keys(folded)) {
    if (name.ends_with('/') && !files_below(files, name).empty())
      present.emplace(name, hash_of_directory(files, name));
  }
  return differing_files(folded, present);
}

}  // namespace bruit::workbench
