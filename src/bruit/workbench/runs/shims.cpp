#include "bruit/workbench/runs/shims.h"

#include <fstream>
#include <sstream>
#include <string>

#include "bruit/platform/search_path.h"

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

}  // namespace

std::optional<fs::path> shim_before(const fs::path& program) {
  std::istringstream words(first_line_of_script(program));
  std::string word;
  if (!(words >> word) || fs::path(word).filename() != "env") return std::nullopt;
  while (words >> word && (word.starts_with('-') || word.find('=') != std::string::npos)) {
  }
  if (!words || word.find('/') != std::string::npos) return std::nullopt;
  const auto interpreter = platform::find_on_path(word);
  if (!interpreter || first_line_of_script(*interpreter).empty()) return std::nullopt;
  // The system's own launcher, such as that of Elixir, is all that there is.
  if (interpreter->parent_path() == "/usr/bin") return std::nullopt;
  return interpreter;
}

}  // namespace bruit::workbench
