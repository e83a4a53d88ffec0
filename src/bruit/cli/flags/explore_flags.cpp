#include "bruit/cli/flags/explore_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Error.hpp>
#include <optional>
#include <string_view>

#include "bruit/cli/flags/read_number.h"
#include "bruit/workbench/faults/fault_words.h"

namespace bruit::cli {
namespace {

using workbench::KindLimit;
using workbench::KindSet;

[[noreturn]] void fail(const std::string& what) { throw CLI::ValidationError("--kinds", what); }

std::optional<workbench::DeviationKind> find_deviation_kind(std::string_view word) {
  const std::string name = workbench::standard_fault_word(word);
  // A held message is overtaken by later ones.
  if (name == "reorder") return workbench::DeviationKind::hold;
  if (name == "partition") return workbench::DeviationKind::cut;
  for (const auto kind : workbench::selectable_kinds()) {
    if (workbench::standard_fault_word(to_string(kind)) == name) return kind;
  }
  return std::nullopt;
}

KindSet parse_group(std::string_view names) {
  KindSet kinds = 0;
  while (true) {
    const std::size_t plus = names.find('+');
    const std::string_view name = names.substr(0, plus);
    const auto kind = find_deviation_kind(name);
    if (!kind) {
      std::vector<std::string_view> known;
      for (const auto one : workbench::selectable_kinds()) known.push_back(workbench::to_string(one));
      fail(fmt::format("\"{}\" is not a valid kind of fault; expected {}", name,
                       fmt::join(known, ", ")));
    }
    if ((kinds & workbench::set_of(*kind)) != 0) fail(fmt::format("{} is given twice", name));
    kinds |= workbench::set_of(*kind);
    if (plus == std::string_view::npos) return kinds;
    names.remove_prefix(plus + 1);
  }
}

unsigned parse_most(std::string_view text) {
  const unsigned most = read_number<unsigned>(workbench::trim(text)).value_or(0);
  if (most == 0) {
    fail(
        fmt::format("\"{}\" is not a valid number of faults; expected a whole number of at least "
                    "1, as in loss+kill:3",
                    text));
  }
  return most;
}

}  // namespace

std::vector<KindLimit> parse_kinds(const std::vector<std::string>& groups, unsigned deviations) {
  std::vector<KindLimit> limits;
  KindSet all = 0;
  for (const std::string_view group : groups) {
    const std::size_t colon = group.find(':');
    const KindSet kinds = parse_group(group.substr(0, colon));
    if ((all & kinds) != 0) fail(fmt::format("{}: a kind of fault is given in two groups", group));
    all |= kinds;
    limits.push_back({kinds, colon == std::string_view::npos
                                 ? deviations
                                 : parse_most(group.substr(colon + 1))});
  }
  return limits;
}

std::vector<workbench::Placement> parse_placements(const std::vector<std::string>& names) {
  std::vector<workbench::Placement> placements;
  for (const auto& name : names) {
    const auto placement = workbench::parse_placement(workbench::ascii_lower(name));
    if (!placement) {
      throw CLI::ValidationError(
          "--values",
          fmt::format(
              "\"{}\" is not a valid placement of values; expected one, three, apart or moments",
              name));
    }
    placements.push_back(*placement);
  }
  return placements;
}

}  // namespace bruit::cli
