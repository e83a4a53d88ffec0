#include "bruit/application/init/container.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "bruit/application/init/shell_text.h"
#include "bruit/application/init/yaml_tree.h"
#include "bruit/basics/plain_text.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t sources_max = 200;
constexpr std::size_t stages_max = 50;

std::string plain_path(const fs::path& path) {
  std::string text = path.lexically_normal();
  while (text.size() > 1 && text.ends_with('/')) text.pop_back();
  return text.empty() ? "." : text;
}

// A Dockerfile takes anything but a list in JSON for a command of the shell. JSON is also YAML.
std::vector<std::string> words_of_instruction(const std::string& text) {
  std::vector<std::string> words;
  // The shell's own `[ -e file ]` would be a list in YAML too.
  const std::size_t first = text.find_first_not_of(" \t", 1);
  if (!text.starts_with('[') || text.find_first_of("\"]", 1) != first)
    return {std::string(shell_keyword), text};
  try {
    const Yaml::Ref list = parse_yaml(text);
    for (const Yaml::Ref& item : list->items) words.push_back(item->text);
  } catch (const std::invalid_argument&) {
    return {std::string(shell_keyword), text};
  }
  return words;
}

std::string take_instruction(std::string_view& text) {
  std::string instruction;
  while (!text.empty()) {
    const std::string_view line = trim(take_line(text));
    if (line.empty() || line.starts_with('#')) continue;
    instruction += line;
    if (!line.ends_with('\\')) break;
    instruction.back() = ' ';
  }
  return instruction;
}

// Replaces $NAME and ${NAME} for the variables that the Dockerfile itself has set.
std::string with_known_variables(std::string_view text, const Variables& variables) {
  constexpr std::size_t size_max = 1U << 16U;
  constexpr std::string_view letters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";
  std::string result;
  for (std::size_t sign = 0; (sign = text.find('$')) < text.size() && result.size() < size_max;) {
    const std::size_t braces = text.substr(sign).starts_with("${") ? 1 : 0;
    const std::size_t begin = sign + 1 + braces;
    const std::size_t end = std::min(text.find_first_not_of(letters, begin), text.size());
    const auto known = variables.find(std::string(text.substr(begin, end - begin)));
    const bool is_known = known != variables.end() && (braces == 0 || text.substr(end, 1) == "}");
    result += text.substr(0, is_known ? sign : end);
    if (is_known) result += known->second;
    text.remove_prefix(is_known ? end + braces : end);
  }
  return result.append(text);
}

// A value with another variable, such as an addition to PATH, describes the image and not this
// machine.
void read_variables(const std::vector<std::string>& words, Variables& variables) {
  const bool is_old_form = words.size() == 2 && !words.front().contains('=');
  for (const std::string& word : is_old_form ? std::vector{words[0] + "=" + words[1]} : words) {
    const std::size_t sign = word.find('=');
    if (sign == std::string::npos || word.find('$') < word.size() || word.starts_with("PATH="))
      continue;
    variables[word.substr(0, sign)] = word.substr(sign + 1);
  }
}

// Nothing unless `path` is `directory` or lies below it.
std::optional<fs::path> path_within(const fs::path& path, const fs::path& directory) {
  fs::path rest = path.lexically_relative(directory);
  return rest.empty() || *rest.begin() == ".." ? std::nullopt : std::optional(std::move(rest));
}

struct ImageBuild {
  fs::path project;
  fs::path context;
  Variables known{};                          // of the earlier ARG and ENV
  std::map<std::string, Container> stages{};  // the earlier ones, by name

  // Of another stage, only what that stage has copied from the project is known.
  std::optional<fs::path> source_of(const std::string& word, const std::string& stage) const {
    if (stage.empty()) return context / fs::path(word).relative_path();
    if (!stages.contains(stage)) return std::nullopt;
    const auto source = stages.at(stage).source_of(plain_path("/" / fs::path(word)));
    std::error_code ignored;
    return source && fs::exists(project / *source, ignored) ? source : std::nullopt;
  }

  // The project may not have the source yet, and its name then decides.
  bool is_file(const fs::path& source) const {
    std::error_code ignored;
    if (fs::exists(project / source, ignored)) return !fs::is_directory(project / source, ignored);
    return source.has_extension() || source.string().contains('*');
  }
};

void read_copy(std::vector<std::string> words, const ImageBuild& build, Container& container) {
  std::string stage;
  for (; !words.empty() && words.front().starts_with("--"); words.erase(words.begin())) {
    if (words.front().starts_with("--from="))
      stage = words.front().substr(words.front().find('=') + 1);
  }
  if (words.size() < 2) return;
  const fs::path target = fs::path(container.working_directory) / words.back();
  const bool is_directory = words.back().ends_with('/') || words.back().ends_with('.') ||
                            plain_path(target) == container.working_directory;
  words.pop_back();
  for (const std::string& word : words) {
    const auto source = build.source_of(word, ascii_lower(stage));
    if (!source || (word + target.string()).find_first_of("$:<") != std::string::npos) continue;
    container.add_source(
        is_directory && build.is_file(*source) ? target / source->filename() : target, *source);
  }
}

// The options of COPY may precede a list in JSON.
std::vector<std::string> words_of_copy(const std::string& arguments) {
  const std::size_t list = (" " + arguments).find(" [");
  if (list == std::string::npos || !arguments.ends_with(']')) return split_words(arguments);
  std::vector<std::string> words = split_words(arguments.substr(0, list));
  std::ranges::move(words_of_instruction(arguments.substr(list)), std::back_inserter(words));
  return words;
}

// It is empty for HEALTHCHECK NONE.
std::vector<std::string> words_of_health_check(const std::string& arguments) {
  constexpr std::string_view keyword = "cmd ";
  const std::size_t at = ascii_lower(arguments).find(keyword);
  if (at == std::string::npos) return {};
  return words_of_instruction(
      std::string(trim(std::string_view(arguments).substr(at + keyword.size()))));
}

void follow_instruction(const std::string& name, const std::string& arguments, ImageBuild& build,
                        Container& container) {
  Variables& known = build.known;
  const bool is_copy = name == "copy" || name == "add";
  const auto expanded_words = [&] {
    std::vector<std::string> words = is_copy ? words_of_copy(arguments) : split_words(arguments);
    for (std::string& word : words) word = with_known_variables(word, known);
    return words;
  };
  if (name == "cmd" || name == "entrypoint") {
    (name == "cmd" ? container.command : container.entrypoint) =
        with_shell(words_of_instruction(arguments), container.shell);
  } else if (name == "shell") {
    std::vector<std::string> words = words_of_instruction(arguments);
    container.shell =
        !words.empty() && is_installed(words.front()) ? std::move(words) : Container().shell;
  } else if (name == "workdir") {
    const std::vector<std::string> words = expanded_words();
    container.working_directory = plain_path(fs::path(container.working_directory) /
                                             (words.size() == 1 ? words.front() : arguments));
  } else if (name == "env" || name == "arg") {
    const std::vector<std::string> words = expanded_words();
    read_variables(words, known);
    if (name == "env") read_variables(words, container.environment);
  } else if (name == "healthcheck") {
    container.health_check = words_of_health_check(arguments);
  } else if (is_copy) {
    read_copy(expanded_words(), build, container);
  }
}

}  // namespace

void Container::add_source(const std::string& path, const fs::path& source) {
  if (sources.size() + merged_sources.size() >= sources_max) return;
  const fs::path earlier = std::exchange(sources[plain_path(path)], plain_path(source));
  if (!earlier.empty() && plain_path(path) == working_directory) merged_sources.push_back(earlier);
}

void Container::mount(const std::string& path, const fs::path& source) {
  std::erase_if(sources, [&](const auto& each) {
    return path_within(each.first, plain_path(path)).has_value();
  });
  if (path_within(working_directory, plain_path(path))) merged_sources.clear();
  add_source(path, source);
}

void Container::read_dockerfile(const std::string& text, const fs::path& project,
                                const fs::path& context, const std::string& target) {
  ImageBuild build{project, context};
  std::map<std::string, Container>& stages = build.stages;
  std::string stage;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string instruction = take_instruction(rest);
    const std::size_t blank = std::min(instruction.find_first_of(" \t"), instruction.size());
    const std::string name = ascii_lower(instruction.substr(0, blank));
    const std::string arguments(trim(std::string_view(instruction).substr(blank)));
    if (name == "from") {
      if (!target.empty() && stage == ascii_lower(target)) break;
      if (!stage.empty() && stages.size() < stages_max) stages[stage] = *this;
      std::vector<std::string> words = split_words(ascii_lower(arguments));
      std::erase_if(words, [](const std::string& word) { return word.starts_with("--"); });
      *this =
          !words.empty() && stages.contains(words.front()) ? stages.at(words.front()) : Container();
      stage = words.size() == 3 ? words.back() : "";
    } else {
      follow_instruction(name, arguments, build, *this);
    }
  }
}

void Container::choose_local_directory(const fs::path& project, const fs::path& context) {
  std::map<fs::path, std::size_t> scores;
  for (const fs::path& source : merged_sources) ++scores[source];
  const std::optional<fs::path> copied = source_of(working_directory);
  if (copied) scores[*copied] += sources_max;
  for (const auto& [path, source] : sources) {
    const std::string end = "/" + path_within(path, working_directory).value_or(".").string();
    const std::string whole = "./" + source.string();
    if (end != "/." && whole.ends_with(end))
      ++scores[plain_path(whole.substr(0, whole.size() - end.size()))];
  }
  for (auto& [directory, score] : scores) {
    std::istringstream words(
        fmt::format("{} {}", fmt::join(entrypoint, " "), fmt::join(command, " ")));
    for (std::string word; words >> word;) {
      std::error_code ignored;
      if (!word.starts_with('/') && fs::is_regular_file(project / directory / word, ignored))
        score += 2 * sources_max;
    }
  }
  const auto best =
      std::ranges::max_element(scores, {}, [](const auto& each) { return each.second; });
  add_source(working_directory, best == scores.end() ? context : best->first);
}

std::vector<std::string> Container::misplaced_copies() const {
  const fs::path directory = local_directory();
  std::set<std::string> misplaced(merged_sources.begin(), merged_sources.end());
  misplaced.erase(directory);
  for (const auto& [path, source] : sources) {
    const auto rest = path_within(path, working_directory);
    if (rest && plain_path(directory / *rest) != source) misplaced.insert(source);
  }
  return {misplaced.begin(), misplaced.end()};
}

// The longest path that contains the wanted one comes last.
std::optional<fs::path> Container::source_of(const std::string& path) const {
  std::optional<fs::path> found;
  for (const auto& [place, source] : sources) {
    if (const auto rest = path_within(path, place)) found = plain_path(source / *rest);
  }
  return found;
}

fs::path Container::local_directory() const { return source_of(working_directory).value_or("."); }

// The text may be a script of the shell, in which only a path without special characters is safe.
std::string Container::with_local_paths(std::string text) const {
  const fs::path directory = local_directory();
  for (auto each = sources.rbegin(); each != sources.rend(); ++each) {
    const auto& [path, source] = *each;
    std::string local = source.is_absolute() ? source : source.lexically_relative(directory);
    if (path == "/" || local.empty()) continue;
    if (!local.starts_with('.') && !local.starts_with('/')) local.insert(0, "./");
    if (text == path || (text.starts_with(path + "/") && join_words({text}) == text)) {
      return local + text.substr(path.size());
    }
    if (join_words({local}) == local)
      text = replace_word(text, path, local, /*may_be_directory=*/true);
  }
  return text;
}

// Images of Python have the name `python`, which Debian lacks.
std::vector<std::string> Container::local_words() const {
  std::vector<std::string> words = entrypoint;
  words.insert(words.end(), command.begin(), command.end());
  if (words.empty()) return words;
  for (const auto& [path, source] : sources) {
    if (fs::path(path).parent_path().filename() == "bin" &&
        fs::path(path).filename() == words.front()) {
      words.front() = path;
    }
  }
  const bool needs_python3 = !is_installed("python") && is_installed("python3");
  for (std::size_t i = 0; i < words.size(); ++i) {
    words[i] = with_local_paths(words[i]);
    const bool is_command = i == 0 || i == entrypoint.size() || words[i - 1] == "-c";
    if (needs_python3 && is_command) words[i] = replace_word(words[i], "python", "python3");
  }
  return words;
}

std::string Container::local_command() const {
  std::string text;
  if (const std::string directory = local_directory(); directory != ".") {
    text = join_words({"cd", directory.starts_with('/') ? directory : "./" + directory}) + " && ";
  }
  std::vector<std::string> empty_directories{"mkdir", "-p"};
  for (const std::string& path : volumes) empty_directories.push_back(with_local_paths(path));
  if (!volumes.empty()) text += "{ " + join_words(empty_directories) + " || true; } && ";
  return text + "exec " + join_words(local_words());
}

}  // namespace bruit::application
