#include "bruit/checkers/coverage.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <unordered_map>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/counter/counter_bounds.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/register/lin_kv.h"
#include "bruit/checkers/set/set_full.h"

namespace bruit::workbench {
namespace {

bool casts_doubt(const Coverage::Unchecked& group, Rigor rigor) {
  return group.doubt == Coverage::Doubt::always ||
         (group.doubt == Coverage::Doubt::if_complete && rigor == Rigor::complete);
}

std::string describe_unchecked(const Coverage::Unchecked& group) {
  return fit_to_show(fmt::format("{} not checked: {}.",
                                 count_of(group.count, fmt::format("`{}` operation was", group.f),
                                          fmt::format("`{}` operations were", group.f)),
                                 group.reason));
}

// set-full ignores a value that a read returns although it was not added.
void cover_set_reads(const History& history, std::string_view ignored, Coverage& coverage) {
  std::vector<std::uint32_t> attempts(history.elements.size());  // that have not failed
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis()) continue;
    if (const auto* element = std::get_if<ElementId>(&op.value); element != nullptr) {
      if (op.type == OpType::invoke) ++attempts[*element];
      if (op.type == OpType::fail && attempts[*element] > 0) --attempts[*element];
    }
    const auto* list = std::get_if<ElementList>(&op.value);
    if (list == nullptr || !is_client_success(op, "read")) continue;
    const auto unexpected =
        std::find_if(list->begin(), list->end(), [&](ElementId id) { return attempts[id] == 0; });
    if (unexpected == list->end()) continue;
    if (coverage.rigor == Rigor::complete) {
      coverage.add_error(fmt::format(
          "A read returned a value that had not been added: process {} read {} (index {}).",
          op.process.id, history.elements.text(*unexpected), op.index));
    } else {
      coverage.add_unchecked("read", ignored, Coverage::Doubt::never);
    }
  }
}

}  // namespace

void Coverage::add_unchecked(std::string_view f, std::string_view reason, Doubt doubt,
                             std::uint64_t operations) {
  if (operations == 0) return;
  constexpr std::size_t groups_max = 20;
  const auto find = [&](std::string_view name) {
    return std::ranges::find_if(unchecked, [&](const Unchecked& group) {
      return group.f == name && group.reason == reason;
    });
  };
  if (find(f) == unchecked.end() && unchecked.size() >= groups_max) f = "other";
  if (find(f) == unchecked.end()) unchecked.push_back({std::string(f), std::string(reason), doubt});
  find(f)->count += operations;
}

void Coverage::add_dropped(std::uint64_t index) {
  first_dropped = std::min(first_dropped.value_or(index), index);
}

void Coverage::add_unrecorded_write(std::string_view f, std::uint64_t index) {
  add_unchecked(f, "the system chooses the value, and no completion records it", Doubt::never);
  add_dropped(index);
}

void Coverage::add_error(std::string sentence) {
  constexpr std::size_t errors_max = 3;
  if (++error_count <= errors_max) errors.push_back(std::move(sentence));
}

void Coverage::add_nemesis_operations(const OperationNames& known, const ReadSummary& summary) {
  for (const auto& [f, successes] : summary.nemesis_successes) {
    if (!is_among(known, f)) continue;
    count += successes;
    if (f != "read") add_dropped(0);
    add_unchecked(f, "the process is the nemesis; give clients a number as their :process",
                  Doubt::always, successes);
  }
}

Validity Coverage::validity() const {
  if (error_count > 0) return first_dropped ? Validity::unknown : Validity::invalid;
  const bool is_in_doubt =
      ((must_compare || rigor == Rigor::complete) && !nothing_compared.empty()) ||
      std::ranges::any_of(unchecked, [this](const auto& each) { return casts_doubt(each, rigor); });
  return is_in_doubt ? Validity::unknown : Validity::valid;
}

Coverage count_operations(std::string_view checker, const OperationNames& known,
                          const History& history, Rigor rigor) {
  Coverage coverage{.rigor = rigor};
  std::vector<std::string> own;
  for (const std::string_view f : known) own.push_back(fmt::format("`{}`", f));
  const std::string unknown = fmt::format(
      "the {} checker knows only {}; map the others to these with --rename, or remove them",
      checker, enumerate(own, own.size()));
  std::unordered_map<std::int64_t, std::uint64_t> open;  // indices of unknown ones, by process
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis()) continue;
    if (op.type == OpType::invoke) ++coverage.count;
    if (is_among(known, op.f)) continue;
    if (op.type == OpType::invoke) {
      coverage.add_unchecked(op.f, unknown, Coverage::Doubt::always);
      open[op.process.id] = op.index;
    } else if (const auto call = open.extract(op.process.id); call && op.type != OpType::fail) {
      coverage.add_dropped(call.mapped());
    }
  }
  for (const auto& [process, index] : open) coverage.add_dropped(index);
  if (coverage.count == 0) {
    coverage.nothing_compared = "The history has no client operations, so nothing was compared";
  }
  return coverage;
}

void add_ignored_set_results(const History& history, bool has_only_added_values,
                             Coverage& coverage) {
  cover_set_reads(
      history,
      has_only_added_values
          ? "a read may return a value whose addition failed or began later, unless --complete is "
            "given"
          : "values that were read but never added are ignored, unless --complete is given",
      coverage);
  const auto outcomes = element_outcomes(history);
  const auto unread = std::ranges::count_if(outcomes, [](const auto& outcome) {
    return outcome.kind == ElementOutcome::Kind::never_read && outcome.known.has_value();
  });
  const auto is_lost = [](const auto& each) { return each.kind == ElementOutcome::Kind::lost; };
  if (coverage.rigor == Rigor::complete && std::ranges::none_of(outcomes, is_lost)) {
    for (const auto& [element, acknowledged, read] : find_incomplete_final_reads(history)) {
      coverage.add_error(fmt::format(
          "A final read lacks an acknowledged value: process {} did not read {} (index {}).",
          history.ops[read].process.id, history.elements.text(element), history.ops[read].index));
    }
  }
  const bool broadcasts = count_successes(history, "broadcast") > 0;
  coverage.add_unchecked(broadcasts ? "broadcast" : "add",
                         "no read began after the value was acknowledged",
                         Coverage::Doubt::if_complete, static_cast<std::uint64_t>(unread));
}

void add_ignored_counter_results(const History& history, Coverage& coverage) {
  const auto finals = static_cast<std::uint64_t>(std::ranges::count_if(
      history.ops, [](const Op& op) { return op.final && is_client_success(op, "read"); }));
  const std::uint64_t others = count_successes(history, "read") - finals;
  if (coverage.rigor == Rigor::as_maelstrom) {
    coverage.add_unchecked("read",
                           "only final reads are compared with the sum, unless --complete is given",
                           Coverage::Doubt::never, others);
  } else {
    for (const BoundedRead& read : find_read_bounds(history, StaleReads::are_allowed)) {
      if (!read.fits())
        coverage.add_error(fmt::format("A read is out of bounds: {}.", describe(read, history)));
    }
  }
  if (finals == 0) {
    coverage.nothing_compared = "No final read (:final? true) succeeded, so no sum was compared";
  }
}

void add_ignored_register_results(const History& history, Pairs pairs, Coverage& coverage) {
  const NilReadCounts nil_reads = count_nil_reads(history, pairs);
  std::uint64_t compared = count_successes(history, "read") + count_successes(history, "cas");
  if (coverage.rigor == Rigor::complete) {
    compared += nil_reads.failed;
  } else {
    compared -= nil_reads.ok;
    coverage.add_unchecked("read",
                           "a read that finds no value fits any state, even after a write. Only "
                           "--complete finds a key that has vanished",
                           Coverage::Doubt::never, nil_reads.ok + nil_reads.failed);
  }
  if (compared == 0) {
    coverage.nothing_compared =
        "No read returned a value and no cas succeeded, so no value was compared";
  }
}

void add_changed_arguments(const History& history, std::string_view f, Coverage& coverage) {
  for (const Call& call : calls_of(history, {f})) {
    if (call.outcome != OpType::ok || !call.completed) continue;
    const Op& invocation = history.ops[call.invoked];
    if (invocation.value == history.ops[*call.completed].value) continue;
    coverage.add_unchecked(f, "the completion has another value than the invocation",
                           Coverage::Doubt::if_complete);
    coverage.add_dropped(invocation.index);
  }
}

void add_false_results(const History& history, std::string_view f, Coverage& coverage) {
  for (const Call& call : calls_of(history, {f})) {
    if (call.outcome != OpType::ok || !call.completed) continue;
    const Op& invocation = history.ops[call.invoked];
    if (invocation.value == history.ops[*call.completed].value) continue;
    const Edn result = value_edn(history.ops[*call.completed], history.elements);
    const auto* const keyed = items_of(result);
    if ((keyed != nullptr && keyed->size() == 2 ? keyed->back() : result) != Edn(false)) continue;
    coverage.add_unchecked(f, "it is :ok with the result false; if it had no effect, make it :fail",
                           Coverage::Doubt::always);
    coverage.add_dropped(invocation.index);
  }
}

Edn to_edn(const Coverage& coverage) {
  EdnVector groups;
  std::uint64_t unchecked = 0;
  for (const Coverage::Unchecked& group : coverage.unchecked) {
    unchecked += group.count;
    groups.items.push_back(
        Edn::map({{"f", Edn::keyword(group.f)}, {"count", group.count}, {"reason", group.reason}}));
  }
  EdnMap map;
  map.set("valid?", to_edn(coverage.validity()));
  map.set("count", coverage.count);
  map.set("checked-count", coverage.count - std::min(coverage.count, unchecked));
  map.set("unchecked-count", unchecked);
  map.set("unchecked", std::move(groups));
  if (!coverage.nothing_compared.empty()) map.set("nothing-compared", coverage.nothing_compared);
  if (coverage.error_count > 0) {
    map.set("error-count", coverage.error_count);
    map.set("errors", EdnVector{{coverage.errors.begin(), coverage.errors.end()}});
  }
  return map;
}

std::string describe_problems(const Coverage& coverage) {
  std::string text;
  for (const std::string& error : coverage.errors) text += fit_to_show(error) + "\n";
  if (coverage.error_count > coverage.errors.size()) {
    text += fmt::format("The history has {} such errors in total.\n", coverage.error_count);
  }
  for (const Coverage::Unchecked& group : coverage.unchecked) {
    if (casts_doubt(group, coverage.rigor)) text += describe_unchecked(group) + "\n";
  }
  if (!coverage.nothing_compared.empty()) text += coverage.nothing_compared + ".\n";
  return text;
}

std::vector<std::string> describe_gaps(const Coverage& coverage) {
  std::vector<std::string> sentences;
  for (const Coverage::Unchecked& group : coverage.unchecked) {
    if (!casts_doubt(group, coverage.rigor)) sentences.push_back(describe_unchecked(group));
  }
  if (const auto& fields = coverage.ignored_fields; !fields.empty()) {
    sentences.push_back(
        fit_to_show(fmt::format("The checker ignored the {} {}. If {} the meaning of an operation, "
                                "the verdict does not hold.",
                                fields.size() == 1 ? "field" : "fields", enumerate(fields, 20),
                                fields.size() == 1 ? "it changes" : "one of them changes")));
  }
  return sentences;
}

}  // namespace bruit::workbench
