#include "bruit/cli/flags/fault_names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Error.hpp>
#include <algorithm>
#include <mutex>
#include <set>
#include <stdexcept>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/core/duration.h"
#include "bruit/search/planning/planning.h"
#include "bruit/terminal/screen.h"
#include "bruit/text/read_number.h"
#include "bruit/text/suggestion.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/fault_generator.h"

namespace bruit::cli {
namespace {

using workbench::FaultHosts;
using workbench::FaultKind;
using workbench::FaultRow;
using workbench::FaultSet;
using workbench::row_of;

bool is_random(const FaultRow& row) { return !row.random.help.empty(); }
bool takes_probability(const FaultRow& row) {
  return std::holds_alternative<double>(row.random.usual);
}
bool takes_time(const FaultRow& row) {
  return std::holds_alternative<workbench::Duration>(row.random.usual);
}

std::string form_of(const FaultRow& row) {
  if (takes_probability(row)) return fmt::format("{}=P", row.name);
  return fmt::format("{}{}", row.name, takes_time(row) ? "=TIME" : "");
}

template <typename Predicate, typename Describe>
std::vector<std::string> describe_rows(const Predicate& has, const Describe& describe) {
  std::vector<std::string> texts;
  for (const FaultRow& row : workbench::fault_rows()) {
    if (has(row)) texts.emplace_back(describe(row));
  }
  return texts;
}

std::string all_of(const std::vector<std::string>& names) {
  return workbench::enumerate(names, names.size());
}

std::vector<std::string> hunted_names(const std::vector<FaultKind>& kinds) {
  std::vector<std::string> names;
  names.reserve(kinds.size());
  for (const FaultKind kind : kinds) names.push_back(workbench::hunted_name(kind));
  return names;
}

// Returns a further sentence for an error, or nothing.
std::string suggest_fault(std::string_view written, const std::vector<std::string>& names) {
  const std::string nearest = nearest_name(written, names);
  return nearest.empty() ? "" : fmt::format(". Did you mean {}?", nearest);
}

workbench::FaultValue parse_fault_value(const std::string& flag, const std::string& text,
                                        const FaultRow& row) {
  const std::string_view value = std::string_view(text).substr(text.find('=') + 1);
  if (takes_probability(row)) {
    const auto probability = read_number<double>(trim(value));
    if (probability && *probability >= 0 && *probability <= 1) return *probability;
    throw CLI::ValidationError(flag, fmt::format("{}: expected a probability from 0 to 1", text));
  }
  if (takes_time(row)) {
    try {
      const workbench::Duration length = core::parse_duration(value, "ms");
      if (length > workbench::Duration::zero()) return length;
    } catch (const std::invalid_argument&) {
    }
    throw CLI::ValidationError(flag,
                               fmt::format("{}: expected a duration such as 300ms or 1s", text));
  }
  const auto names = describe_rows(
      [](const FaultRow& each) { return takes_probability(each) || takes_time(each); },
      [](const FaultRow& each) { return each.name; });
  throw CLI::ValidationError(flag, fmt::format("{}: only {} take a value", text, all_of(names)));
}

NamedFault parse_random_fault(const std::string& flag, const std::string& text) {
  const std::size_t equals = text.find('=');
  const std::optional<FaultKind> kind = workbench::find_fault_kind(text.substr(0, equals));
  if (!kind && !workbench::kinds_in_set(text.substr(0, equals)).empty()) {
    throw CLI::ValidationError(flag, text + ": a group of faults takes no value");
  }
  if (!kind) {
    const auto names = describe_rows(is_random, [](const FaultRow& row) { return row.name; });
    throw CLI::ValidationError(
        flag, fmt::format("\"{}\" is not a valid fault; expected {}, clock, chaos, all or none{}",
                          text, fmt::join(describe_rows(is_random, form_of), ", "),
                          suggest_fault(text.substr(0, equals), names)));
  }
  const FaultRow& row = row_of(*kind);
  if (!is_random(row) && !row.random.as) {
    throw CLI::ValidationError(flag, why_not_generated(*kind, "this flag"));
  }
  NamedFault fault{.kind = row.random.as.value_or(*kind)};
  if (equals != std::string::npos) fault.value = parse_fault_value(flag, text, row);
  if (fault.kind != *kind) note_substitute(*kind, row_of(fault.kind).name, flag);
  return fault;
}

// Returns whether the words are just "none".
bool is_none(const std::string& flag, std::span<const std::string> words) {
  const bool has_none = std::ranges::contains(words, "none", with_standard_fault_name);
  if (has_none && words.size() > 1) throw CLI::ValidationError(flag, "none excludes the others");
  return has_none;
}

FaultKind parse_hunted_fault(const std::string& word) {
  const std::size_t equals = word.find('=');
  const std::optional<FaultKind> kind = workbench::find_fault_kind(word.substr(0, equals));
  if (!kind) {
    const std::vector<std::string> names = hunted_names(workbench::hunted_kinds());
    throw CLI::ValidationError(
        "--kinds",
        fmt::format("{} is not a valid fault; expected {}, clock, disk, chaos, all or none{}", word,
                    fmt::join(names, ", "), suggest_fault(word, names)));
  }
  const std::optional<FaultKind> hunted = hunted_as(*kind);
  if (!hunted) {
    throw CLI::ValidationError("--kinds", why_not_generated(*kind, "hunt"));
  }
  if (equals != std::string::npos) {
    throw CLI::ValidationError(
        "--kinds", fmt::format("{}: a search draws the values of its faults. Write {}", word,
                               word.substr(0, equals)));
  }
  const std::string name = workbench::hunted_name(*hunted);
  if (*hunted != *kind && name != row_of(*kind).name) note_substitute(*kind, name, "hunt");
  return *hunted;
}

}  // namespace

std::string with_standard_fault_name(const std::string& text) {
  const std::size_t equals = std::min(text.find('='), text.size());
  const std::string name = ascii_lower(trim(text.substr(0, equals)));
  const std::optional<FaultKind> kind = workbench::find_fault_kind(name);
  return (kind ? std::string(row_of(*kind).name) : name) + text.substr(equals);
}

std::vector<NamedFault> parse_random_faults(const std::string& flag,
                                            std::span<const std::string> words) {
  std::vector<NamedFault> faults;
  if (is_none(flag, words)) return faults;
  for (const std::string& word : words) {
    const std::vector<FaultKind> set = workbench::kinds_in_set(word);
    if (set.empty()) faults.push_back(parse_random_fault(flag, word));
    for (const FaultKind kind : set)
      faults.push_back({.kind = kind, .is_optional = word != "clock"});
  }
  return faults;
}

// Each kind has its own random stream, so it occurs among the others exactly if it occurs alone.
void note_absent_faults(const workbench::TestOptions& options) {
  if (options.faults.scenario != nullptr || options.environment.random_options) return;
  const auto is_absent = [&](const FaultRow& row) {
    if (!row.random.recurs || !is_selected(row.kind, options.faults) || !can_occur(row, options))
      return false;
    workbench::TestOptions alone = options;
    alone.faults.kinds.clear();
    select_fault(row.kind, alone.faults);
    return workbench::generate_faults(alone).faults.empty();
  };
  const auto names = describe_rows(is_absent, [](const FaultRow& row) { return row.name; });
  if (names.empty()) return;
  terminal::warn(
      "note: this test has no fault {}. Lower --nemesis-interval, or raise --time-limit\n",
      workbench::enumerate(names, names.size(), "or"));
}

bool can_occur(const FaultRow& row, const workbench::TestOptions& options) {
  const bool needs_journals =
      row.hosts == FaultHosts::journals || row.hosts == FaultHosts::members_with_journals;
  return (options.load.nodes.size() > 1 || !row.needs_peers) &&
         (options.environment.may_have_journals() || !needs_journals);
}

std::vector<workbench::NamedKinds> parse_hunted_faults(std::span<const std::string> words) {
  std::vector<workbench::NamedKinds> named;
  if (is_none("--kinds", words)) return named;
  for (const std::string& written : words) {
    const std::string word = with_standard_fault_name(written);
    std::vector<FaultKind> set = workbench::hunted_kinds_in_set(word);
    if (set.empty()) {
      named.push_back({.kinds = {parse_hunted_fault(word)}});
      continue;
    }
    std::erase_if(set, [](FaultKind kind) { return hunted_as(kind) != kind; });
    named.push_back({.kinds = std::move(set),
                     .is_optional = word != "clock" && word != "disk",
                     .is_all = word == "all"});
  }
  return named;
}

std::string why_not_generated(FaultKind kind, std::string_view command) {
  const FaultRow& row = row_of(kind);
  const std::string refusal = fmt::format("{} does not generate the fault {}", command, row.name);
  if (!is_random(row) && !row.random.as && row.hunted.key.empty()) {
    return refusal + ", which only a schedule has. Use bruit test or bruit sim with --schedule";
  }
  const std::string_view name = row_of(row.random.as.value_or(kind)).name;
  if (needs_sockets(kind)) {
    return fmt::format("{}, which needs an application. Use bruit hunt --app FILE --kinds {}",
                       refusal, name);
  }
  if (row.hosts == FaultHosts::sandbox) {
    return fmt::format("{}, which needs a program. Use bruit hunt --bin PROGRAM --kinds {}",
                       refusal, name);
  }
  if (row.hosts == FaultHosts::members) {
    return fmt::format("{}, which needs the members of rounds. Use bruit sim --faults {}", refusal,
                       name);
  }
  if (row.hosts == FaultHosts::journals || row.hosts == FaultHosts::members_with_journals) {
    return fmt::format(
        "{}, which needs the journals of rounds. Use bruit sim --journal --faults {}", refusal,
        name);
  }
  return fmt::format("{}. Use bruit test or bruit sim with --faults {}", refusal, name);
}

// A sweep parses its flags for each of its points.
void note_substitute(FaultKind kind, std::string_view instead, std::string_view command) {
  static std::mutex mutex;
  static std::set<FaultKind> noted;
  const std::scoped_lock lock(mutex);
  if (!noted.insert(kind).second) return;
  terminal::warn("note: {} has no separate fault {}, and injects {} for it\n", command,
                 row_of(kind).name, instead);
}

std::string faults_help() {
  const auto entries = [](FaultSet set) {
    const auto texts = describe_rows(
        [set](const FaultRow& row) {
          return is_random(row) && row.random.set == set && !workbench::is_disk_kind(row.kind);
        },
        [](const FaultRow& row) { return fmt::format("{} ({})", form_of(row), row.random.help); });
    return fmt::format("{}", fmt::join(texts, ", "));
  };
  return fmt::format(
      "Inject these faults, separated by commas.\n"
      "chaos selects {}\n"
      "all also selects {}\n"
      "The others are {}\n"
      "clock selects the three clock faults. For a program, disk selects torn-write, "
      "lost-name, disk-full, disk-error and disk-slow",
      entries(FaultSet::chaos), entries(FaultSet::all), entries(FaultSet::none));
}

std::string nemesis_choices() {
  const auto names = describe_rows([](const FaultRow& row) { return row.random.is_of_jepsen(); },
                                   [](const FaultRow& row) { return row.name; });
  return fmt::format("{{none,{}}}", fmt::join(names, ","));
}

std::string faults_choices() {
  const auto names = describe_rows(is_random, [](const FaultRow& row) { return row.name; });
  return fmt::format("{{{},clock,disk,chaos,all}}", fmt::join(names, ","));
}

std::string hunted_faults_choices() {
  return fmt::format("{{{},clock,disk,chaos,all,none}}",
                     fmt::join(hunted_names(workbench::hunted_kinds()), ","));
}

std::string hunted_faults_help() {
  const std::vector<FaultKind> usual = workbench::default_hunted_faults(false);
  std::vector<FaultKind> of_servers = workbench::default_hunted_faults(true);
  std::erase_if(of_servers, [&](FaultKind kind) { return std::ranges::contains(usual, kind); });
  return fmt::format(
      "Inject these faults, separated by commas: {}, clock (the three clock faults), disk "
      "(the five disk faults), chaos, all (without disk faults) or none. Default: {}, and "
      "with --server also {}. With --app: its key `kinds`, or else kill, stop, pause, cut, "
      "late, fragment, race, idle, refuse, quiet-power-cut, between, burst and move, or "
      "kill, power-cut and disk if it has no services",
      fmt::join(hunted_names(workbench::hunted_kinds()), ", "), all_of(hunted_names(usual)),
      all_of(hunted_names(of_servers)));
}

}  // namespace bruit::cli
