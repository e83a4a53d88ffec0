#include "bruit/checkers/recorded_history.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <set>
#include <stdexcept>
#include <string_view>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/availability.h"
#include "bruit/checkers/counter/counter_bounds.h"
#include "bruit/checkers/coverage.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/txn_history_reader.h"
#include "bruit/checkers/keyed_findings.h"
#include "bruit/checkers/reasons.h"
#include "bruit/checkers/rows.h"
#include "bruit/checkers/stats.h"
#include "bruit/checkers/table.h"
#include "bruit/checkers/txn/consistency_model.h"
#include "bruit/checkers/txn/txn_stats.h"
#include "bruit/checkers/validity.h"
#include "bruit/checkers/workload_inference.h"

namespace bruit::workbench {
namespace {

// A checker must not convict a history for the effects of operations that it did not see. Returns
// a line that says so if it withdraws the verdict. Maelstrom's runs keep Maelstrom's.
std::string withdraw_failure(CheckResult& result, const Coverage& coverage,
                             const JudgeOptions& options) {
  if (!coverage.first_dropped || options.is_of_maelstrom) return {};
  if (result.validity == Validity::invalid) {
    if (result.proven_at && *result.proven_at < *coverage.first_dropped) return {};
    result.set_validity(Validity::unknown);
  } else if (coverage.error_count == 0) {
    return {};
  }
  return "The verdict is unknown, because operations or keys that the checker ignored may have "
         "changed the state. Without them the history has the following errors.\n";
}

EdnMap merged(const StatsResult& stats, const AvailabilityResult& availability,
              CheckResult& workload, const Coverage& coverage, const JudgeOptions& options) {
  Validity validity = merge(workload.validity, coverage.validity());
  if (!options.workload_only) {
    validity = merge(validity, merge(stats.validity(), availability.validity));
  }
  EdnMap results;
  results.set("stats", to_edn(stats));
  results.set("availability", to_edn(availability));
  results.set("workload", std::move(workload.map));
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

// `has_problems`: the verdict comes with an explanation, which names processes, and times if
// `shows_times`.
std::vector<std::string> notes_on(const Coverage& coverage, const ReadSummary& summary,
                                  bool has_problems, bool shows_times) {
  std::vector<std::string> notes = describe_gaps(coverage);
  // Threads that append to one log record small steps back, which matter only for a failure.
  const bool is_large =
      summary.times_reverse_order || summary.time_regression >= std::chrono::seconds(1);
  if (is_large || (has_problems && summary.time_regression > Duration())) {
    notes.push_back(
        fmt::format("The :time goes back by {:g} s at index {}, but the check follows the order of "
                    "the file. If "
                    "logs were concatenated, the verdict does not hold; sort the entries by :time.",
                    std::chrono::duration<double>(summary.time_regression).count(),
                    summary.time_regression_index));
  }
  if (!has_problems) return notes;
  if (shows_times && !summary.has_times)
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

// Otherwise the exit status reads as a violation of consistency.
void note_failure_of_stats(const StatsResult& stats, const CheckResult& workload,
                           const JudgeOptions& options, Sentences& notes) {
  if (options.workload_only || stats.validity() != Validity::invalid) return;
  if (workload.validity != Validity::valid) return;
  notes.emplace_back(
      "The workload's checker found no violation, but a kind of operation never succeeded "
      "(:stats). With --workload-only, that does not affect the verdict.");
}

std::vector<std::string> ignored_fields(const ReadSummary& summary, Keying keying) {
  std::vector<std::string> names;
  for (const std::string& name : summary.extra_fields) {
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
    firsts.ops.push_back({.index = op.index,
                          .type = op.type,
                          .process = {op.process},
                          .f = std::string(history.f(place)),
                          .value = Nil{},
                          .error = error == nullptr ? Edn() : *error});
  }
  return firsts;
}

// What is checked of every history, whatever its workload.
struct Outcomes {
  StatsResult stats;
  Sentences why_stats_fail;
  AvailabilityResult availability;
};

Judgement conclude_check(const Checker& checker, CheckResult found, const Outcomes& outcomes,
                         const Coverage& coverage, const ReadSummary& summary,
                         const JudgeOptions& options) {
  Sentences of_stats;
  Sentences of_availability;
  if (!options.workload_only) {
    of_stats = outcomes.why_stats_fail;
    of_availability = reasons_of(outcomes.availability, options.availability);
  }
  const bool has_paragraphs = checker.transactions || !found.paragraphs.empty();
  const std::string doubt = withdraw_failure(found, coverage, options);
  const std::string words =
      has_paragraphs
          ? in_paragraphs({},
                          in_paragraphs(of_stats, doubt + found.paragraphs.text(), of_availability),
                          found.reasons)
          : lines_of(of_stats) + doubt + lines_of(found.reasons) + lines_of(of_availability);
  Sentences notes;
  for (const std::string& note : found.notes) notes.push_back(fit_to_show(note));
  const bool has_problems = !words.empty() || coverage.error_count > 0;
  for (std::string& note : notes_on(coverage, summary, has_problems, has_paragraphs))
    notes.push_back(std::move(note));
  note_failure_of_stats(outcomes.stats, found, options, notes);
  return {.results = merged(outcomes.stats, outcomes.availability, found, coverage, options),
          .words = words + describe_problems(coverage),
          .notes = std::move(notes),
          .workload = std::string(checker.name),
          .pictures = std::move(found.pictures)};
}

Judgement judge_txn(const Checker& checker, txn::Values values, const std::string& path,
                    const JudgeOptions& options) {
  ReadSummary summary;
  const txn::TxnHistory history = read_txn_history_file(path, values, &summary, options.renamed);
  if (history.ops().empty()) refuse_empty(path, summary, options);
  Coverage coverage;
  CheckResult found = rows::check_recorded_transactions(history, options, coverage);
  coverage.add_nemesis_operations(checker.operations, summary);
  coverage.ignored_fields = ignored_fields(summary, {});
  const StatsResult stats = txn::check_stats(history);
  return conclude_check(checker, std::move(found),
                        {stats, reasons_of(stats, first_completions(history), Speakers()),
                         txn::check_availability(history, options.availability)},
                        coverage, summary, options);
}

bool is_of_some_workload(std::string_view f) {
  return std::ranges::any_of(all_checkers(), [f](const Checker& checker) {
    return checker.origin == Checker::Origin::maelstrom && is_among(checker.operations, f);
  });
}

// Refuses a history of another workload. Operations that no workload of Maelstrom has are counted
// as unchecked instead, unless the history has no others.
void expect_own_operations(const Checker& checker, const History& history, const std::string& path,
                           const JudgeOptions& options) {
  std::set<std::string_view> mine;
  std::set<std::string_view> foreign;
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis()) continue;
    (is_among(checker.operations, op.f) ? mine : foreign).insert(op.f);
  }
  if (!mine.empty())
    std::erase_if(foreign, [](std::string_view f) { return !is_of_some_workload(f); });
  if (foreign.empty()) return;
  throw HistoryError(
      path, 0,
      fmt::format(
          "the history does not belong to the workload {}: it has `{}`, and {} has only `{}`. {}",
          checker.name, *foreign.begin(), checker.name, fmt::join(checker.operations, "`, `"),
          options.workload.empty() ? "bruit has no checker for this combination"
                                   : "Correct -w, or omit it"));
}

void expect_fitting_flags(const Checker& checker, const JudgeOptions& options) {
  const auto expect = [&](bool is_given, std::string_view flag, std::string_view kind) {
    if (!is_given || is_among(checker.flags, flag)) return;
    throw std::invalid_argument(
        fmt::format("{} applies only to {}, not to {}", flag, kind, checker.name));
  };
  expect(options.models.has_value(), "--consistency-models", "transactions");
  expect(options.initial_value.has_value(), "--initial-value", "registers");
  expect(options.total_amount.has_value(), "--total-amount", "a bank");
  expect(options.negative_balances, "--negative-balances", "a bank");
  expect(options.linearizable, "--linearizable", "set-full");
  if (options.models) txn::parse_models(*options.models);  // before a long file is read
}

Renaming renaming_for(const Checker& checker, const JudgeOptions& options) {
  Renaming renamed = options.renamed;
  renamed.insert(checker.synonyms.begin(), checker.synonyms.end());
  return renamed;
}

// The check of a workload without transactions.
class ElementCheck {
 public:
  ElementCheck(const Checker& named, const std::string& path, const JudgeOptions& options)
      : path_(path),
        options_(options),
        history_(std::make_shared<History>(
            read_history_file(path, &summary_,
                              {.renamed = renaming_for(named, options),
                               .reads_elements = named.keys != Keys::of_registers}))),
        named_(&named),
        checker_(&named) {}

  Judgement run() && {
    const auto is_of_nemesis = [](const Op& op) { return op.process.is_nemesis(); };
    if (std::ranges::all_of(history_->ops, is_of_nemesis)) refuse_empty(path_, summary_, options_);
    expect_own_operations(*named_, *history_, path_, options_);
    CheckResult found;
    try {
      choose_rules();
      found = check_all_keys();
    } catch (const std::invalid_argument& error) {
      refuse_lookalike();
      // A value that this workload does not have.
      throw HistoryError(path_, 0, error.what());
    }
    if (found.validity != Validity::valid) refuse_lookalike();
    add_gaps_of_file();
    return conclude(std::move(found));
  }

 private:
  bool is_inferred() const { return options_.workload.empty(); }
  bool is_substitute() const { return checker_ != named_; }

  void choose_rules() {
    if (is_inferred() && named_->reconsider != nullptr && options_.pairs != Pairs::are_values) {
      named_ = checker_ = &checker_named(named_->reconsider(*history_));
      expect_fitting_flags(*named_, options_);
    }
    keying_ = find_keying(*history_, named_->operations, named_->keys);
    if (options_.pairs == Pairs::are_values) keying_.by_pair = false;
    if (keying_.by_pair) expect_same_pair_keys(*history_, named_->operations);
    // Registers read their keys from pairs. To ignore a :key there would mix the registers.
    const bool folds = named_->keys == Keys::of_registers && keying_.by_field;
    if (folds) {
      fold_key_fields(*history_, named_->operations, keying_);
      options_.pairs = Pairs::may_have_keys;
    }
    const KeyedHistory& keyed =
        keyed_.emplace(*history_, named_->operations, folds ? Keying{.by_pair = true} : keying_);
    if (named_->keys == Keys::of_registers && keying_.without_field > 0 && !keying_.by_pair) {
      throw std::invalid_argument(
          fmt::format("{} no :key, but the others have one. Name the register in every operation",
                      count_of(keying_.without_field, "operation has", "operations have")));
    }
    if (keying_.stray_pair && options_.pairs != Pairs::are_values && !options_.is_of_maelstrom) {
      throw std::invalid_argument(fmt::format(
          "operation {} has the form [key value], but others do not. Invoke each with its key, as "
          "in [key nil]. If the pairs are values, pass --pairs-are-values",
          history_->ops[*keying_.stray_pair].index));
    }
    if (named_->choose_jepsen_rules == nullptr) return;
    if (options_.linearizable || (!options_.is_of_maelstrom && !has_final_read_phase(*history_))) {
      checker_ = &checker_named(named_->choose_jepsen_rules(keyed, options_));
    }
  }

  CheckResult check_all_keys() {
    coverage_ = count_operations(checker_->name, checker_->operations, *history_, options_.rigor());
    if (!keyed_ || !keyed_->has_keys() || checker_->keys == Keys::of_registers)
      return check_one(*history_);
    KeyedFindings keys;
    keyed_->for_each([&](const Edn& key, const History& part, auto positions) {
      keys.add(key, check_one(part), positions);
    });
    return std::move(keys).merged();
  }

  CheckResult check_one(const History& history) {
    const Subject subject{history, options_, is_substitute()};
    CheckResult result = checker_->check(subject);
    if (checker_->cover != nullptr && coverage_.count > 0)
      checker_->cover(subject, result, coverage_);
    if (checker_->explain != nullptr && result.paragraphs.empty())
      result.reasons = checker_->explain(result, history, Speakers());
    // The results of set-full already have the keys of g-set.
    if (is_substitute() && !result.set_full) add_keys_of_maelstrom(history, result.map);
    return result;
  }

  // Programs may read the keys of either checker's results.
  void add_keys_of_maelstrom(const History& history, Edn& map) const {
    Edn other;
    try {
      other = named_->check({history, options_}).map;
    } catch (const std::invalid_argument&) {
      return;  // Maelstrom's checker has no results for this history.
    }
    EdnMap& own = *map.get_if<EdnMap>();
    for (EdnEntry& entry : other.get_if<EdnMap>()->entries) {
      if (own.find_key(entry.key) == nullptr) own.entries.push_back(std::move(entry));
    }
  }

  // The rules of a register or a set would reject a correct history of another workload.
  void refuse_lookalike() const {
    if (!is_inferred() || options_.is_of_maelstrom) return;
    if (!keyed_ || named_->describe_lookalike == nullptr) return;
    const std::string error = named_->describe_lookalike(*keyed_);
    if (!error.empty()) throw HistoryError(path_, 0, error);
  }

  void add_gaps_of_file() {
    const auto succeeded = [&](std::string_view f) { return count_successes(*history_, f) > 0; };
    if (coverage_.count > 0 && !checker_->compared.empty() &&
        std::ranges::none_of(checker_->compared, succeeded)) {
      coverage_.nothing_compared = checker_->idle;
    }
    if (checker_->origin != Checker::Origin::maelstrom)
      coverage_.must_compare = !options_.workload_only;
    // history.txt has lost the marks of the final reads, which alone these rules compare.
    if (summary_.is_in_columns && checker_->needs_final_reads) coverage_.must_compare = true;
    // The operations of different keys were mixed.
    if (keying_.without_field > 0 && !keying_.by_pair) coverage_.add_dropped(0);
    coverage_.add_nemesis_operations(checker_->operations, summary_);
    coverage_.ignored_fields = ignored_fields(summary_, keying_);
  }

  Judgement conclude(CheckResult found) const {
    if (is_substitute() && !is_inferred() && !options_.linearizable) {
      found.notes.insert(
          found.notes.begin(),
          fmt::format(
              "The history has no final reads (:final? true), so Jepsen's rules for {} apply.",
              checker_->name));
    }
    const StatsResult stats = check_stats(*history_);
    Judgement judgement = conclude_check(*checker_, std::move(found),
                                         {stats, reasons_of(stats, *history_, Speakers()),
                                          check_availability(*history_, options_.availability)},
                                         coverage_, summary_, options_);
    judgement.history = history_;
    judgement.process_names = summary_.named_processes;
    return judgement;
  }

  const std::string& path_;
  JudgeOptions options_;
  ReadSummary summary_;
  std::shared_ptr<History> history_;
  const Checker* named_;    // by the user, the run or the inference
  const Checker* checker_;  // whose rules apply
  Keying keying_;
  std::optional<KeyedHistory> keyed_;
  Coverage coverage_;
};

}  // namespace

const Checker& choose_checker(const std::string& path, const JudgeOptions& options) {
  if (!options.workload.empty()) return checker_named(options.workload);
  std::error_code ignored;
  if (std::filesystem::is_fifo(path, ignored)) {
    throw HistoryError(path, 0, "cannot infer the workload of a pipe. Name it with -w");
  }
  return infer_workload(path, options.renamed);
}

Judgement judge_history_file(const std::string& path, const JudgeOptions& options) {
  return judge_history_file(path, options, choose_checker(path, options));
}

Judgement judge_history_file(const std::string& path, const JudgeOptions& options,
                             const Checker& checker) {
  expect_fitting_flags(checker, options);
  Judgement judgement = checker.transactions
                            ? judge_txn(checker, *checker.transactions, path, options)
                            : ElementCheck(checker, path, options).run();
  if (options.workload.empty()) {
    judgement.notes.insert(
        judgement.notes.begin(),
        fmt::format("The workload is {}, as inferred from the operations.", judgement.workload));
  }
  return judgement;
}

}  // namespace bruit::workbench
