#include "bruit/workbench/runs/recorded_history.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <set>
#include <stdexcept>
#include <string_view>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/checkers/availability.h"
#include "bruit/workbench/checkers/coverage.h"
#include "bruit/workbench/checkers/stats.h"
#include "bruit/workbench/checkers/txn/list_append.h"
#include "bruit/workbench/checkers/txn/rw_register.h"
#include "bruit/workbench/checkers/txn/txn_coverage.h"
#include "bruit/workbench/checkers/txn/txn_stats.h"
#include "bruit/workbench/checkers/txn/txn_words.h"
#include "bruit/workbench/checkers/validity.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/shape/lookalikes.h"
#include "bruit/workbench/history/shape/workload_inference.h"
#include "bruit/workbench/history/txn_history_reader.h"
#include "bruit/workbench/runs/checker_choice.h"
#include "bruit/workbench/runs/history_findings.h"
#include "bruit/workbench/verdict/reasons.h"

namespace bruit::workbench {
namespace {

EdnMap merged(Edn stats, Edn availability, Edn workload, const Coverage& coverage,
              const JudgeOptions& options) {
  Validity validity = merge(validity_of(workload), coverage.validity());
  if (!options.workload_only) {
    validity = merge(validity, merge(validity_of(stats), validity_of(availability)));
  }
  EdnMap results;
  results.set("stats", std::move(stats));
  results.set("availability", std::move(availability));
  results.set("workload", std::move(workload));
  results.set("coverage", to_edn(coverage));
  results.set("valid?", to_edn(validity));
  return results;
}

// A workload's checker alone accepts a history in which only the nemesis acts, as Knossos does.
void refuse_empty(const std::string& path, const ReadSummary& summary,
                  const JudgeOptions& options) {
  if (options.workload_only && summary.entries > 0) return;
  throw HistoryError(path, 0, "the history has no client operations, so there is nothing to check");
}

// `has_problems`: the verdict comes with an explanation, which names times and processes.
std::vector<std::string> notes_on(const Coverage& coverage, const ReadSummary& summary,
                                  bool has_problems) {
  std::vector<std::string> notes = describe_gaps(coverage);
  if (!has_problems) return notes;
  if (!summary.has_times)
    notes.emplace_back("The history has no :time, so all times are shown as 0.");
  std::vector<std::string> numbers;
  for (const std::string& name : summary.named_processes) {
    numbers.push_back(
        fmt::format("{} is {}", name,
                    ReadSummary::first_named_process + static_cast<std::int64_t>(numbers.size())));
  }
  if (!numbers.empty()) {
    notes.push_back(fmt::format("Named processes are shown as numbers: {}.", enumerate(numbers)));
  }
  return notes;
}

std::vector<std::string> ignored_fields(const ReadSummary& summary, Keying keying) {
  std::vector<std::string> names;
  for (const auto& [name, count] : summary.extra_fields) {
    if (name != ":key" || !keying.by_field) names.push_back(name);
  }
  return names;
}

std::string lines_of(const Sentences& sentences) {
  std::string lines;
  for (const std::string& sentence : sentences) lines += fit_to_show(sentence) + "\n";
  return lines;
}

// What is said of a workload in paragraphs, with what else is wrong before and after it.
std::string in_paragraphs(const Sentences& stats, std::string workload,
                          const Sentences& availability) {
  std::string words;
  for (const std::string& paragraph :
       std::array{lines_of(stats), std::move(workload), lines_of(availability)}) {
    if (!words.empty() && !paragraph.empty()) words += '\n';
    words += paragraph;
  }
  return words;
}

// Of each kind of operation the first that ended: what is shown if none succeeded.
History first_completions(const txn::TxnHistory& history) {
  History firsts;
  std::set<std::string_view> seen;
  for (txn::OpPlace place = 0; place < history.recorded_ops().size(); ++place) {
    const txn::TxnOp& op = history.ops()[place];
    if (op.type == OpType::invoke || !seen.insert(history.f(place)).second) continue;
    const Edn edn = history.op_edn(place);
    const Edn* const error = edn.get_if<EdnTagged>()->form.front().at("error");
    firsts.ops.push_back({.type = op.type,
                          .process = {op.process},
                          .f = std::string(history.f(place)),
                          .value = Nil{},
                          .error = error == nullptr ? Edn() : *error});
  }
  return firsts;
}

Judgement judge_txn(Workload workload, const std::string& path, const JudgeOptions& options) {
  const bool lists = workload == Workload::txn_list_append;
  const auto values = lists ? txn::Values::lists : txn::Values::registers;
  const txn::ModelSet models =
      options.models ? txn::parse_models(*options.models) : txn::default_models;
  const auto search = options.complete ? txn::CycleSearch::complete : txn::CycleSearch::as_original;
  ReadSummary summary;
  const txn::TxnHistory history = read_txn_history_file(path, values, &summary);
  if (history.ops().empty()) refuse_empty(path, summary, options);
  const txn::TxnResult result = lists ? txn::check_list_append(history, models, search)
                                      : txn::check_rw_register(history, models, search);
  Coverage coverage = txn::find_coverage(history, models, options.rigor());
  coverage.add_nemesis_operations(workload, summary);
  coverage.ignored_fields = ignored_fields(summary, {});
  const StatsResult stats = txn::check_stats(history);
  const AvailabilityResult availability = txn::check_availability(history, options.availability);
  std::string words = txn::in_words(result, history);
  if (!options.workload_only) {
    const bool is_any_futile = stats.validity() != Validity::valid;
    words = in_paragraphs(
        is_any_futile ? reasons_of(stats, first_completions(history), Speakers()) : Sentences{},
        std::move(words), reasons_of(availability, options.availability));
  }
  if (!options.complete && !result.findings.limits.empty()) {
    words += fmt::format(
        "{}The search for cycles stopped where Elle would time out; --complete "
        "looks for every kind.\n",
        words.empty() ? "" : "\n");
  }
  const bool has_problems = !words.empty() || coverage.error_count > 0;
  return {.results = merged(to_edn(stats), to_edn(availability), to_edn(result, history), coverage,
                            options),
          .words = words + describe_problems(coverage),
          .notes = notes_on(coverage, summary, has_problems),
          .workload = std::string(to_string(workload))};
}

bool is_of_some_workload(std::string_view f) {
  return std::ranges::any_of(all_workloads(), [f](AnyWorkload workload) {
    return std::holds_alternative<Workload>(workload) && is_operation_of(workload, f);
  });
}

// Refuses a history of another workload. Operations that no workload of Maelstrom has are counted
// as unchecked instead, unless the history has no others.
void expect_own_operations(AnyWorkload workload, const History& history, const std::string& path,
                           const JudgeOptions& options) {
  std::set<std::string_view> mine;
  std::set<std::string_view> foreign;
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis()) continue;
    (is_operation_of(workload, op.f) ? mine : foreign).insert(op.f);
  }
  if (!mine.empty())
    std::erase_if(foreign, [](std::string_view f) { return !is_of_some_workload(f); });
  if (foreign.empty()) return;
  throw HistoryError(
      path, 0,
      fmt::format(
          "the history does not belong to the workload {}: it has `{}`, and {} has only `{}`. {}",
          workload_name(workload), *foreign.begin(), workload_name(workload),
          fmt::join(operations_of(workload), "`, `"),
          options.workload.empty() ? "bruit has no checker for this combination"
                                   : "Correct -w, or omit it"));
}

void expect_fitting_flags(AnyWorkload workload, const JudgeOptions& options) {
  const auto expect = [&](bool is_given, std::string_view flag, bool fits, std::string_view kind) {
    if (!is_given || fits) return;
    throw std::invalid_argument(
        fmt::format("{} applies only to {}, not to {}", flag, kind, workload_name(workload)));
  };
  const auto* maelstroms = std::get_if<Workload>(&workload);
  const bool is_bank = workload == AnyWorkload(JepsenWorkload::bank);
  expect(options.models.has_value(), "--consistency-models",
         maelstroms != nullptr && has_transactions(*maelstroms), "transactions");
  expect(options.initial_value.has_value(), "--initial-value",
         workload == AnyWorkload(Workload::lin_kv), "registers");
  expect(options.total_amount.has_value(), "--total-amount", is_bank, "a bank");
  expect(options.negative_balances, "--negative-balances", is_bank, "a bank");
}

// Registers read their keys from pairs. To ignore a :key there would mix the registers.
void prepare_registers(History& history, Keying keying) {
  if (keying.by_field) fold_key_fields(history, keying);
  if (keying.without_field == 0 || keying.by_pair) return;
  throw std::invalid_argument(
      fmt::format("{} no :key, but the others have one. Name the register in every operation",
                  count_of(keying.without_field, "operation has", "operations have")));
}

// The rules of a register or a set would reject a correct history of another workload.
void refuse_lookalike(const std::string& foreign_values, AnyWorkload inferred,
                      const std::string& path) {
  if (foreign_values.empty()) return;
  const bool is_register = inferred == AnyWorkload(Workload::lin_kv);
  throw HistoryError(path, 0,
                     fmt::format("bruit has no checker for this workload. Its operations have the "
                                 "names of those of {}, but {}. "
                                 "To apply those rules all the same, name the workload {}",
                                 is_register ? "a register" : "a set", foreign_values,
                                 is_register ? "lin-kv" : "set"));
}

void add_gaps_of_file(const CheckerChoice& checker, const ReadSummary& summary,
                      Coverage& coverage) {
  coverage.add_nemesis_operations(checker.workload, summary);
  coverage.ignored_fields = ignored_fields(summary, checker.keying);
  // history.txt has lost the marks of the final reads.
  const bool needs_final_reads = checker.workload == AnyWorkload(Workload::g_counter) ||
                                 checker.workload == AnyWorkload(Workload::pn_counter);
  if (summary.is_in_columns && needs_final_reads) coverage.must_compare = true;
}

// Of a workload whose values are elements or lists of them.
Judgement judge_elements(AnyWorkload named, const std::string& path, const JudgeOptions& options) {
  ReadSummary summary;
  const auto kept = std::make_shared<History>(read_history_file(path, &summary));
  History& history = *kept;
  if (std::all_of(history.ops.begin(), history.ops.end(),
                  [](const Op& op) { return op.process.is_nemesis(); })) {
    refuse_empty(path, summary, options);
  }
  expect_own_operations(named, history, path, options);
  CheckerChoice checker;
  HistoryFindings found;
  std::string foreign_values;
  try {
    if (options.workload.empty() && !options.is_of_maelstrom)
      foreign_values = describe_foreign_values(history, named);
    checker = choose_checker(named, history, options);
    if (named == AnyWorkload(Workload::lin_kv)) prepare_registers(history, checker.keying);
    found = check_elements(checker, history, options);
  } catch (const std::invalid_argument& error) {
    refuse_lookalike(foreign_values, named, path);
    // A value that this workload does not have.
    throw HistoryError(path, 0, error.what());
  }
  if (validity_of(found.map) != Validity::valid) refuse_lookalike(foreign_values, named, path);
  Coverage& coverage = found.coverage;
  add_gaps_of_file(checker, summary, coverage);
  const StatsResult stats = check_stats(history);
  const AvailabilityResult availability = check_availability(history, options.availability);
  Sentences of_stats;
  Sentences of_availability;
  if (!options.workload_only) {
    of_stats = reasons_of(stats, history, Speakers());
    of_availability = reasons_of(availability, options.availability);
  }
  const std::string words =
      found.paragraphs.empty()
          ? lines_of(of_stats) + lines_of(found.reasons) + lines_of(of_availability)
          : in_paragraphs(of_stats, std::move(found.paragraphs), of_availability);
  const bool has_problems = !words.empty() || coverage.error_count > 0;
  // Jepsen's workloads are explained with indices instead of times.
  if (std::holds_alternative<JepsenWorkload>(checker.workload)) summary.has_times = true;
  std::vector<std::string> notes = notes_on(coverage, summary, has_problems);
  for (std::string& note : found.notes) note = fit_to_show(note);
  notes.insert(notes.begin(), found.notes.begin(), found.notes.end());
  if (checker.replaced && !options.workload.empty()) {
    notes.insert(
        notes.begin(),
        fmt::format(
            "The history has no final reads (:final? true), so Jepsen's rules for {} apply.",
            workload_name(checker.workload)));
  }
  return {.results =
              merged(to_edn(stats), to_edn(availability), std::move(found.map), coverage, options),
          .words = words + describe_problems(coverage),
          .notes = std::move(notes),
          .workload = std::string(workload_name(checker.workload)),
          .history = kept,
          .registers = std::move(found.registers),
          .banks = std::move(found.banks),
          .process_names = summary.named_processes};
}

AnyWorkload choose_workload(const std::string& path, const JudgeOptions& options) {
  if (options.workload.empty()) {
    std::error_code ignored;
    if (std::filesystem::is_fifo(path, ignored)) {
      throw HistoryError(path, 0, "cannot infer the workload of a pipe. Name it with -w");
    }
    return infer_workload(path);
  }
  if (const auto workload = parse_any_workload(options.workload)) return *workload;
  throw std::invalid_argument(describe_missing_workload(options.workload));
}

}  // namespace

std::string describe_missing_workload(std::string_view name) {
  return fmt::format("{} is not a workload that bruit can check; it has {}", name,
                     fmt::join(all_workload_names(), ", "));
}

Judgement judge_history_file(const std::string& path, const JudgeOptions& options) {
  const AnyWorkload workload = choose_workload(path, options);
  expect_fitting_flags(workload, options);
  const auto* maelstroms = std::get_if<Workload>(&workload);
  Judgement judgement = maelstroms != nullptr && has_transactions(*maelstroms)
                            ? judge_txn(*maelstroms, path, options)
                            : judge_elements(workload, path, options);
  if (options.workload.empty()) {
    judgement.notes.insert(
        judgement.notes.begin(),
        fmt::format("The workload is {}, as inferred from the operations.", judgement.workload));
  }
  return judgement;
}

}  // namespace bruit::workbench
