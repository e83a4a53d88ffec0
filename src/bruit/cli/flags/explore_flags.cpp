#include "bruit/cli/flags/explore_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Error.hpp>
#include <optional>
#include <set>
#include <string_view>

#include "bruit/cli/flags/fault_names.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::cli {
namespace {

using workbench::KindLimit;
using workbench::KindSet;

[[noreturn]] void fail(const std::string& what) { throw CLI::ValidationError("--kinds", what); }

// The explorer's kinds whose rows in the table of faults satisfy `has`.
template <typename Predicate>
KindSet deviations_with(const Predicate& has) {
  KindSet kinds = 0;
  for (const auto kind : workbench::selectable_kinds()) {
    if (has(row_of(workbench::find_fault_kind(to_string(kind)).value()))) {
      kinds |= workbench::set_of(kind);
    }
  }
  return kinds;
}

// A kind that the explorer lacks stands for its parts, as `churn` does, or else for what `hunt`
// injects for it. Returns no kind if there is neither.
KindSet deviations_of(workbench::FaultKind kind) {
  using workbench::FaultRow;
  const KindSet same = deviations_with([kind](const FaultRow& row) { return row.kind == kind; });
  if (same != 0) return same;
  const KindSet parts =
      deviations_with([kind](const FaultRow& row) { return row.random.as == kind; });
  const auto hunted = row_of(kind).hunted.as;
  return parts == 0 && hunted ? deviations_of(*hunted) : parts;
}

std::string names_of(KindSet kinds, std::string_view separator) {
  std::vector<std::string> names;
  for (const auto kind : workbench::selectable_kinds()) {
    if ((kinds & workbench::set_of(kind)) != 0)
      names.push_back(hunted_name(workbench::find_fault_kind(to_string(kind)).value()));
  }
  return fmt::format("{}", fmt::join(names, separator));
}

KindSet parse_name(std::string_view name) {
  if (const auto set = workbench::kinds_in_set(with_standard_fault_name(std::string(name)));
      !set.empty()) {
    KindSet kinds = 0;
    for (const workbench::FaultKind member : set) kinds |= deviations_of(member);
    if (kinds == 0) fail(why_not_generated(set.front(), "explore"));
    return kinds;
  }
  const auto kind = workbench::find_fault_kind(name);
  if (!kind) {
    const KindSet all = deviations_with([](const workbench::FaultRow&) { return true; });
    fail(fmt::format("\"{}\" is not a valid kind of fault; expected {}, chaos or all", name,
                     names_of(all, ", ")));
  }
  const KindSet kinds = deviations_of(*kind);
  if (kinds == 0) fail(why_not_generated(*kind, "explore"));
  if (workbench::find_fault_kind(names_of(kinds, "+")) != kind) {
    note_substitute(*kind, names_of(kinds, "+"), "explore");
  }
  return kinds;
}

KindSet parse_group(std::string_view names) {
  std::set<std::string> given;
  KindSet kinds = 0;
  while (true) {
    const std::size_t plus = names.find('+');
    const std::string_view name = names.substr(0, plus);
    const KindSet named = parse_name(name);
    if (!given.insert(with_standard_fault_name(std::string(name))).second) {
      fail(fmt::format("{} is given twice", name));
    }
    kinds |= named;
    if (plus == std::string_view::npos) return kinds;
    names.remove_prefix(plus + 1);
  }
}

unsigned parse_most(std::string_view text) {
  const unsigned most = read_number<unsigned>(trim(text)).value_or(0);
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
    const auto placement = workbench::parse_placement(ascii_lower(name));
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
