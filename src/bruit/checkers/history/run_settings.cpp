#include "bruit/checkers/history/run_settings.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {
namespace {

std::optional<std::filesystem::path> find_plain_or_gzip(const std::filesystem::path& directory,
                                                        const std::string& name) {
  std::error_code ignored;
  for (const auto& path : {directory / name, directory / (name + ".gz")}) {
    if (std::filesystem::exists(path, ignored)) return path;
  }
  return std::nullopt;
}

// Splits a command line at blanks outside quotes.
std::vector<std::string> split_command_line(std::string_view line) {
  std::vector<std::string> words(1);
  char quote = '\0';
  for (const char c : line) {
    if (c == quote) {
      quote = '\0';
    } else if (quote == '\0' && (c == '"' || c == '\'')) {
      quote = c;
    } else if (quote != '\0' || (c != ' ' && c != '\t')) {
      words.back() += c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  return words;
}

std::string head_of_log(const std::filesystem::path& log) {
  std::string head(std::size_t{1} << 20U, '\0');
  try {
    const auto in = open_input(log.string());
    in->read(head.data(), static_cast<std::streamsize>(head.size()));
    head.resize(static_cast<std::size_t>(in->gcount()));
  } catch (const InputError& error) {
    throw HistoryError(log.string(), 0, error.what());
  }
  return head;
}

// The integer at the start of `text`, after white space.
std::optional<std::int64_t> leading_integer(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \r\n"), text.size()));
  std::int64_t number = 0;
  const auto error = std::from_chars(text.data(), text.data() + text.size(), number).ec;
  return error == std::errc() ? std::optional(number) : std::nullopt;
}

// Jepsen logs the test map near the top of the log, with objects that are not EDN.
std::optional<std::int64_t> logged_total(std::string_view head) {
  constexpr std::string_view key = ":total-amount";
  const std::size_t found = head.find(key);
  return found == std::string::npos ? std::nullopt
                                    : leading_integer(head.substr(found + key.size()));
}

// Jepsen logs the command line near the top of the log, after the words "Command line:".
std::vector<std::string> logged_command_line(const std::string& head) {
  constexpr std::string_view label = "Command line:";
  const std::size_t found = head.find(label);
  if (found == std::string::npos) return {};
  const std::size_t begin = head.find_first_not_of(" \r\n", found + label.size());
  if (begin == std::string::npos) return {};
  return split_command_line(head.substr(begin, head.find_first_of("\r\n", begin) - begin));
}

// The last value of a flag. Words after "--" belong to the node.
std::optional<std::string> logged_value(const std::vector<std::string>& words,
                                        const std::string& flag) {
  std::optional<std::string> value;
  for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    if (words[i] == flag && i + 1 < words.size()) value = words[i + 1];
    if (words[i].starts_with(flag + "=")) value = words[i].substr(flag.size() + 1);
  }
  return value;
}

}  // namespace

Edn read_stored_results(const std::filesystem::path& directory) {
  const auto path = find_plain_or_gzip(directory, "results.edn");
  if (!path) return {};
  try {
    return parse_edn(read_input(path->string(), results_size_max));
  } catch (const InputError& error) {
    throw HistoryError(path->string(), 0, error.what());
  } catch (const EdnError& error) {
    throw HistoryError(path->string() + ":" + std::to_string(error.line()), error.column(),
                       error.problem());
  }
}

bool stored_results_end_invalid(const std::filesystem::path& directory) {
  const auto path = find_plain_or_gzip(directory, "results.edn");
  if (!path) return false;
  try {
    const std::string text = read_input(path->string(), results_size_max);
    const std::size_t last = text.rfind(":valid? ");
    return last != std::string::npos &&
           std::string_view(text).substr(last).starts_with(":valid? false");
  } catch (const InputError&) {
    return false;
  }
}

RunSettings read_run_settings(const std::filesystem::path& directory, const Edn& results) {
  RunSettings settings;
  if (const auto log = find_plain_or_gzip(directory, "jepsen.log")) {
    const std::string head = head_of_log(*log);
    const std::vector<std::string> words = logged_command_line(head);
    const auto total = logged_value(words, "--total-amount");
    settings.total_amount = total ? leading_integer(*total) : logged_total(head);
    settings.has_command_line = !words.empty();
    settings.models = logged_value(words, "--consistency-models");
    settings.availability = logged_value(words, "--availability");
    for (const char* flag : {"-w", "--workload"}) {
      if (const auto name = logged_value(words, flag)) settings.workload = parse_workload(*name);
    }
  }
  const Edn* const models = results.at("consistency-models");
  if (const auto* text = models == nullptr ? nullptr : models->get_if<std::string>()) {
    settings.models = *text;
  }
  for (const Edn* total : {results.at("total-amount"), results.at("workload", "total-amount")}) {
    const auto* const number = total == nullptr ? nullptr : total->get_if<std::int64_t>();
    if (number != nullptr) settings.total_amount = *number;
  }
  if (!settings.workload) {
    std::error_code ignored;
    const auto real = std::filesystem::canonical(directory, ignored);
    settings.workload = parse_workload(real.parent_path().filename().string());
  }
  settings.is_of_maelstrom = settings.workload || results.at("net") != nullptr;
  return settings;
}

std::optional<std::filesystem::path> find_history(const std::filesystem::path& directory) {
  for (const char* name : {"history.edn", "history.json", "history.jsonl", "history.txt"}) {
    if (auto path = find_plain_or_gzip(directory, name)) return path;
  }
  return std::nullopt;
}

}  // namespace bruit::workbench
