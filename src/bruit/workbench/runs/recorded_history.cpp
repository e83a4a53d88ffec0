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

#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/checkers/availability.h"
#include "bruit/workbench/checkers/coverage.h"
#include "bruit/workbench/checkers/lin_kv.h"
#include "bruit/workbench/checkers/stats.h"
#include "bruit/workbench/checkers/txn/list_append.h"
#include "bruit/workbench/checkers/txn/rw_register.h"
#include "bruit/workbench/checkers/txn/txn_coverage.h"
#include "bruit/workbench/checkers/txn/txn_stats.h"
#include "bruit/workbench/checkers/txn/txn_words.h"
#include "bruit/workbench/checkers/validity.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/txn_history_reader.h"
#include "bruit/workbench/history/workload_inference.h"
#include "bruit/workbench/verdict/reasons.h"
#include "bruit/workbench/workloads/workloads.h"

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

Rigor rigor_of(const JudgeOptions& options) {
  return options.complete ? Rigor::complete : Rigor::as_maelstrom;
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

std::string lines_of(const Sentences& sentences) {
  std::string lines;
  for (const std::string& sentence : sentences) lines += sentence + "\n";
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
  Coverage coverage = txn::find_coverage(history, models, rigor_of(options));
  coverage.add_nemesis_operations(workload, summary);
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
          .notes = notes_on(coverage, summary, has_problems)};
}

bool is_known(std::string_view f) {
  const auto names = workload_list();
  return std::any_of(names.begin(), names.end(), [f](const std::string& name) {
    const auto operations = operations_of(*parse_workload(name));
    return std::find(operations.begin(), operations.end(), f) != operations.end();
  });
}

// Refuses a history of another workload. Operations that no workload has are counted as unchecked
// instead, unless the history has no others.
void expect_own_operations(Workload workload, const History& history, const std::string& path) {
  const auto own = operations_of(workload);
  std::set<std::string_view> mine;
  std::set<std::string_view> foreign;
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis()) continue;
    const bool is_mine = std::find(own.begin(), own.end(), op.f) != own.end();
    (is_mine ? mine : foreign).insert(op.f);
  }
  if (!mine.empty()) std::erase_if(foreign, [](std::string_view f) { return !is_known(f); });
  if (foreign.empty()) return;
  throw HistoryError(
      path, 0,
      fmt::format("the history does not belong to the workload {}: it has `{}`, and {} "
                  "has only `{}`. Correct -w, or omit it",
                  to_string(workload), *foreign.begin(), to_string(workload),
                  fmt::join(own, "`, `")));
}

WorkloadResult check_elements(Workload workload, const History& history, const std::string& path,
                              const JudgeOptions& options) {
  try {
    if (workload != Workload::lin_kv || !options.complete) return check_history(workload, history);
    return {.map = to_edn(check_lin_kv(history, NilReads::are_checked), history),
            .words = {},
            .set_full = {}};
  } catch (const std::invalid_argument& error) {
    // A value that this workload does not have.
    throw HistoryError(path, 0, error.what());
  }
}

void add_unverifiable_sends(const Edn& result, Coverage& coverage) {
  const Edn* const found = result.at("unverifiable-count");
  const auto* const count = found == nullptr ? nullptr : found->get_if<std::int64_t>();
  if (count == nullptr) return;
  coverage.add_unchecked("send",
                         "the final polls recorded no messages, as in Maelstrom 0.2.3, so the loss "
                         "of a log's last messages cannot be detected",
                         Coverage::Doubt::if_complete, static_cast<std::uint64_t>(*count));
}

// Of a workload whose values are elements or lists of them.
Judgement judge_elements(Workload workload, const std::string& path, const JudgeOptions& options) {
  ReadSummary summary;
  const auto kept = std::make_shared<const History>(read_history_file(path, &summary));
  const History& history = *kept;
  if (std::all_of(history.ops.begin(), history.ops.end(),
                  [](const Op& op) { return op.process.is_nemesis(); })) {
    refuse_empty(path, summary, options);
  }
  expect_own_operations(workload, history, path);
  WorkloadResult checked = check_elements(workload, history, path, options);
  Coverage coverage = find_coverage(workload, history, rigor_of(options));
  coverage.add_nemesis_operations(workload, summary);
  add_unverifiable_sends(checked.map, coverage);
  const StatsResult stats = check_stats(history);
  const AvailabilityResult availability = check_availability(history, options.availability);
  const Speakers speakers;  // a history does not tell of nodes
  Sentences of_stats;
  Sentences of_availability;
  if (!options.workload_only) {
    of_stats = reasons_of(stats, history, speakers);
    of_availability = reasons_of(availability, options.availability);
  }
  const std::string words =
      checked.words.empty()
          ? lines_of(of_stats) + lines_of(reasons_of(workload, checked, history, speakers)) +
                lines_of(of_availability)
          : in_paragraphs(of_stats, std::move(checked.words), of_availability);
  const bool has_problems = !words.empty() || coverage.error_count > 0;
  return {.results = merged(to_edn(stats), to_edn(availability), std::move(checked.map), coverage,
                            options),
          .words = words + describe_problems(coverage),
          .notes = notes_on(coverage, summary, has_problems),
          .history = kept,
          .registers =
              workload == Workload::lin_kv
                  ? std::optional(check_lin_kv(history, options.complete ? NilReads::are_checked
                                                                         : NilReads::fit_any_state))
                  : std::nullopt};
}

Workload choose_workload(const std::string& path, const JudgeOptions& options) {
  if (options.workload.empty()) {
    std::error_code ignored;
    if (std::filesystem::is_fifo(path, ignored)) {
      throw HistoryError(path, 0, "cannot infer the workload of a pipe. Name it with -w");
    }
    return infer_workload(path);
  }
  if (const auto workload = parse_workload(options.workload)) return *workload;
  throw std::invalid_argument(fmt::format("{} is not a workload; expected {}", options.workload,
                                          fmt::join(workload_list(), ", ")));
}

}  // namespace

Judgement judge_history_file(const std::string& path, const JudgeOptions& options) {
  const Workload workload = choose_workload(path, options);
  if (options.models && !has_transactions(workload)) {
    throw std::invalid_argument(fmt::format(
        "--consistency-models applies only to transactions, not to {}", to_string(workload)));
  }
  Judgement judgement = has_transactions(workload) ? judge_txn(workload, path, options)
                                                   : judge_elements(workload, path, options);
  judgement.workload = to_string(workload);
  if (options.workload.empty()) {
    judgement.notes.insert(
        judgement.notes.begin(),
        fmt::format("The workload is {}, as inferred from the operations.", to_string(workload)));
  }
  return judgement;
}

}  // namespace bruit::workbench
