#include "bruit/cli/hunt/ignore_flag.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <stdexcept>
#include <system_error>

#include "bruit/cli/hunt/finding_file.h"
#include "bruit/text/suggestion.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/judge/judge.h"

namespace bruit::cli {
namespace {

std::vector<std::string> parts_between_commas(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream list(text);
  for (std::string part; std::getline(list, part, ',');) {
    if (!trim(part).empty()) parts.emplace_back(trim(part));
  }
  return parts;
}

void add_identities_in(const std::filesystem::path& path, Ignored& found) {
  std::set<std::filesystem::path> files{path};
  if (std::filesystem::is_directory(path)) {
    files.clear();
    for (const auto& entry : std::filesystem::directory_iterator(path)) {
      // The directory of a search also has the plain schedule of its finding.
      const std::string name = entry.path().filename();
      if (name.ends_with(".txt") && !name.starts_with('.') && name != "schedule.txt") {
        files.insert(entry.path());
      }
    }
    if (files.empty()) {
      throw std::invalid_argument(path.string() + " has no finding, whose name would end in .txt");
    }
  }
  for (const std::filesystem::path& file : files) {
    const workbench::SavedFinding finding = read_finding(file);
    if (finding.has_valid_identities()) {
      found.words.append_range(finding.identities);
    }
    if (!finding.knows_identities()) found.older_findings.insert(file);
  }
}

// A kind may be written in any letter case, and with the colon that results.edn has.
void add_ignored(const std::string& written, Ignored& found) {
  std::vector<std::string>& words = found.words;
  constexpr std::size_t identity_size = 16;
  const std::vector<std::string> kinds = workbench::violation_kind_names();
  const std::string word = ascii_lower(written.substr(written.starts_with(':') ? 1 : 0));
  for (const std::string& kind : kinds) {
    if (ascii_lower(kind) == word) return words.push_back(kind);
  }
  if (word.size() == identity_size && word.find_first_not_of("0123456789abcdef") > identity_size) {
    return words.push_back(word);
  }
  if (std::error_code ignored; std::filesystem::exists(written, ignored)) {
    return add_identities_in(written, found);
  }
  if (written.find_first_of("./") != std::string::npos) {
    throw std::invalid_argument(written +
                                " does not exist. Name a finding, or a directory of them");
  }
  const std::string nearest = nearest_name(word, kinds);
  throw std::invalid_argument(
      fmt::format("{} is not a kind of violation, and not a file. {}", written,
                  nearest.empty() ? "A finding names its own in the line \"Kind of violation\""
                                  : fmt::format("Did you mean {}?", nearest)));
}

std::string resolve_ignored(const std::string& written, std::set<std::string>& older_findings) {
  Ignored found;
  try {
    std::error_code ignored;
    const bool is_one_path = std::filesystem::exists(written, ignored);
    for (const std::string& part :
         is_one_path ? std::vector{written} : parts_between_commas(written)) {
      add_ignored(part, found);
    }
  } catch (const std::exception& error) {
    throw CLI::ValidationError(error.what());
  }
  if (found.words.empty() && found.older_findings.empty()) {
    throw CLI::ValidationError("name a finding or a kind of violation");
  }
  older_findings.merge(found.older_findings);
  // No option accepts an empty value, so a list without words is a lone comma.
  return found.words.empty() ? "," : fmt::to_string(fmt::join(found.words, ","));
}

}  // namespace

void add_ignore_option(CLI::App& command, Ignored& ignored) {
  command
      .add_option_function<std::vector<std::string>>(
          "--ignore",
          [&ignored](const std::vector<std::string>& values) {
            ignored.words = parts_between_commas(fmt::to_string(fmt::join(values, ",")));
          },
          "Count the tests that have only these known failures, and search on. Name findings, "
          "directories of findings, or whole kinds of violation such as lost-value, separated by "
          "commas")
      ->allow_extra_args(false)
      ->transform(
          [&ignored](const std::string& written) {
            return resolve_ignored(written, ignored.older_findings);
          },
          "")
      ->type_name("KNOWN");
}

}  // namespace bruit::cli
