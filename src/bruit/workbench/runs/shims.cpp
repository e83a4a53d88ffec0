#include "bruit/workbench/runs/shims.h"

#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

namespace bruit::workbench {
namespace {

namespace fs = std::filesystem;

// Empty if the file is no script.
std::string first_line_of_script(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  char begin[2] = {};
  std::string line;
  if (in.read(begin, 2) && begin[0] == '#' && begin[1] == '!') std::getline(in, line);
  return line;
}

std::optional<fs::path> find_in_path(const std::string& name) {
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    const fs::path file = fs::path(folder) / name;
    if (fs::is_regular_file(file) && ::access(file.c_str(), X_OK) == 0) return file;
  }
  return std::nullopt;
}

}  // namespace

std::optional<fs::path> shim_before(const fs::path& program) {
  std::istringstream words(first_line_of_script(program));
  std::string word;
  if (!(words >> word) || fs::path(word).filename() != "env") return std::nullopt;
  while (words >> word && (word.starts_with('-') || word.find('=') != std::string::npos)) {
  }
  if (!words || word.find('/') != std::string::npos) return std::nullopt;
  const auto interpreter = find_in_path(word);
  if (!interpreter || first_line_of_script(*interpreter).empty()) return std::nullopt;
  // The system's own launcher, such as that of Elixir, is all that there is.
  if (interpreter->parent_path() == "/usr/bin") return std::nullopt;
  return interpreter;
}

}  // namespace bruit::workbench
