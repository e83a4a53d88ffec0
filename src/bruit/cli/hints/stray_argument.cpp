#include "bruit/cli/hints/stray_argument.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <algorithm>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>

#include "bruit/application/file/application_file.h"
#include "bruit/cli/hunt/finding_file.h"
#include "bruit/core/make_strategy.h"
#include "bruit/terminal/hints.h"
#include "bruit/text/shell_word.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::cli {
namespace {

struct ArgumentMeaning {
  std::string_view what;       // It follows the argument in a sentence.
  std::string_view flag;       // that takes it; may be empty
  std::string_view elsewhere;  // the words before it, if the command lacks that flag
};

std::optional<ArgumentMeaning> meaning_of_name(const std::string& word) {
  if (workbench::parse_workload(word)) return {{"is a workload", "--workload", "bruit test -w"}};
  if (std::ranges::contains(workbench::series_names(), word)) {
    const bool is_one = word != "all" && word != "series";
    return {{"is a challenge", is_one ? "--challenge" : "", "bruit challenge"}};
  }
  if (core::parse_strategy(word)) {
    return {{"is a built-in strategy", "--strategy", "bruit sim --strategy"}};
  }
  if (word == "latest") return {{"is the newest finding", "", "bruit replay"}};
  return std::nullopt;
}

std::optional<ArgumentMeaning> meaning_of_argument(const std::string& word) {
  const std::filesystem::path path(word);
  const std::string suffix = path.extension().string();
  std::error_code ignored;
  if (names_application(word)) return {{"describes an application", "--app", "bruit test --app"}};
  if (suffix == ".yaml" || suffix == ".yml" || path.stem() == "Procfile") {
    return {{"can be turned into a bruit.toml", "", "bruit init"}};
  }
  if (suffix == ".edn") return {{"is a history", "", "bruit check"}};
  if (is_readable_finding(word)) return {{"is a finding", "", "bruit replay"}};
  if (suffix == ".txt") return {{"may be a schedule", "--schedule", "bruit test --schedule"}};
  return std::filesystem::is_regular_file(path, ignored) ? std::nullopt : meaning_of_name(word);
}

bool has_flag(const CLI::App& command, std::string_view flag) {
  return std::ranges::contains(terminal::long_flags_of(command), flag);
}

}  // namespace

bool names_application(const std::string& word) {
  std::error_code ignored;
  return word.ends_with(".toml") ||
         (!word.empty() &&
          std::filesystem::exists(std::filesystem::path(word) / application::usual_application_file,
                                  ignored));
}

std::string hint_for_argument(const CLI::App& command, const std::string& word) {
  const std::string typed = word_for_shell(word);
  if (const std::optional<ArgumentMeaning> meaning = meaning_of_argument(word)) {
    return fmt::format("{0} {1}; did you mean {2}?", typed, meaning->what,
                       has_flag(command, meaning->flag)
                           ? fmt::format("{} {}", meaning->flag, typed)
                           : fmt::format("`{} {}`", meaning->elsewhere, typed));
  }
  if (std::error_code ignored; !std::filesystem::is_directory(word, ignored)) return {};
  return fmt::format("{} is a directory without a {}. Run `bruit init` in it to write one.", typed,
                     application::usual_application_file);
}

std::string describe_stray_argument(const CLI::App& command, const std::string& word) {
  if (std::string hint = hint_for_argument(command, word); !hint.empty()) return hint;
  std::string text = fmt::format("no program is given; did you mean --bin {}?", word);
  if (!has_flag(command, "--app")) return text;
  return fmt::format("{} That flag takes a Maelstrom node. A test suite is the `check` of a {}.",
                     text, application::usual_application_file);
}

std::string hint_for_key(const CLI::App& command, std::string_view flag) {
  const std::string_view key = flag.substr(2);
  if (!has_flag(command, "--app") || !application::is_key_of_application(key)) return {};
  return fmt::format("`{}` is a key of {}, and has no flag.", key,
                     application::usual_application_file);
}

void refuse_argument(const CLI::App& command, const std::string& word) {
  const std::string text = describe_stray_argument(command, word);
  if (hint_for_argument(command, word).empty()) throw CLI::ValidationError("--bin", text);
  throw CLI::ValidationError(text);
}

std::string nearest_application_file() {
  std::error_code ignored;
  std::filesystem::path relative;
  for (std::filesystem::path directory = std::filesystem::current_path(ignored);;
       directory = directory.parent_path(), relative /= "..") {
    if (std::filesystem::exists(directory / application::usual_application_file, ignored)) {
      return (relative / application::usual_application_file).string();
    }
    if (directory == directory.parent_path()) return {};
  }
}

}  // namespace bruit::cli
