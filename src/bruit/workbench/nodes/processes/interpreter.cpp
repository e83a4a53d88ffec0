#include "bruit/workbench/nodes/processes/interpreter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string_view>

#include "bruit/platform/search_path.h"

namespace bruit::workbench {
namespace {

bool is_existing_file(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

// A version may follow the name, as in python3.12.
bool is_interpreter_name(const std::filesystem::path& path) {
  constexpr std::array<std::string_view, 17> names{
      "python", "pypy", "node", "nodejs", "deno", "bun",    "ruby",    "perl", "php",
      "lua",    "bash", "sh",   "bb",     "java", "elixir", "escript", "julia"};
  std::string name = path.filename().string();
  name.erase(name.find_last_not_of("0123456789.") + 1);
  return std::ranges::contains(names, name);
}

// Absolute, or empty if there is no such program.
std::string locate_program(const std::string& name) {
  const auto usable = [](const std::filesystem::path& path) {
    return is_existing_file(path) && ::access(path.c_str(), X_OK) == 0
               ? std::filesystem::absolute(path).lexically_normal().string()
               : std::string();
  };
  if (name.contains('/') || is_existing_file(name)) return usable(name);
  return platform::find_on_path(name).transform(usable).value_or("");
}

// The words of `bin`, unless it is the name of a file, and then the arguments.
std::vector<std::string> bin_words(const std::string& bin,
                                   const std::vector<std::string>& arguments) {
  std::vector<std::string> words;
  std::istringstream text(is_existing_file(bin) ? "" : bin);
  for (std::string word; text >> word;) words.push_back(word);
  if (words.empty()) words.push_back(bin);
  words.append_range(arguments);
  return words;
}

// The script is the first argument that names a file. Later ones are its own, and may be no paths.
// Returns whether there is a script.
bool make_script_absolute(std::vector<std::string>& words) {
  const auto script = std::find_if(words.begin() + 1, words.end(), is_existing_file);
  if (script == words.end()) return false;
  *script = std::filesystem::absolute(*script).lexically_normal().string();
  return true;
}

}  // namespace

std::optional<std::vector<std::string>> interpreter_command(
    const std::string& bin, const std::vector<std::string>& arguments) {
  std::vector<std::string> words = bin_words(bin, arguments);
  if (words.size() < 2 || !is_interpreter_name(words.front())) return std::nullopt;
  if (!make_script_absolute(words)) {
    // An existing file may be the user's own program, which happens to be called `node`.
    if (is_existing_file(bin) || words[1].starts_with('-')) return std::nullopt;
    throw std::invalid_argument(
        fmt::format("--bin {}: the script {} does not exist", bin, words[1]));
  }
  const std::string interpreter = locate_program(words.front());
  if (interpreter.empty()) {
    if (is_existing_file(bin)) return std::nullopt;
    throw std::invalid_argument(
        fmt::format("--bin {}: the interpreter {} was not found. Install it, or give its full path",
                    bin, words.front()));
  }
  words.front() = interpreter;
  return words;
}

std::string bin_advice(const std::string& bin, const std::vector<std::string>& arguments) {
  std::vector<std::string> words = bin_words(bin, arguments);
  const std::string program = locate_program(words.front());
  if (program.empty()) return {};
  if (words.size() == 1) {
    return is_interpreter_name(program)
               ? fmt::format("To run a script, write --bin {} SCRIPT", bin)
               : fmt::format("To run the program in PATH, write --bin {}", program);
  }
  if ((words[0] == "go" || words[0] == "cargo") && words[1] == "run") {
    return fmt::format("Build the node with `{} build`, and give the path of the executable",
                       words[0]);
  }
  make_script_absolute(words);
  return fmt::format("End the command with --bin {} -- {}", program,
                     fmt::join(words.begin() + 1, words.end(), " "));
}

}  // namespace bruit::workbench
