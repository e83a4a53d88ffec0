#include "bruit/workbench/judge/judge.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/checkers/history/client_error.h"
#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/kafka/kafka.h"
#include "bruit/checkers/kafka/past_exceptions.h"
#include "bruit/checkers/model_remark.h"
#include "bruit/checkers/reasons.h"
#include "bruit/checkers/register/empty_read.h"
#include "bruit/checkers/table.h"
#include "bruit/checkers/txn/anomaly.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/judge/application_rules.h"

namespace bruit::workbench {
namespace {

// Transactions and logs have several kinds.
std::vector<std::string> kinds_of_violation(Workload workload, const CheckResult& result) {
  switch (workload) {
    case Workload::broadcast:
    case Workload::g_set:
      return {std::string(finding_kinds::lost_value)};
    case Workload::echo:
      return {std::string(finding_kinds::wrong_echo)};
    case Workload::unique_ids:
      return {std::string(finding_kinds::duplicate_id)};
    case Workload::g_counter:
    case Workload::pn_counter:
      return {std::string(finding_kinds::wrong_sum)};
    case Workload::lin_kv:
      return {std::string(finding_kinds::not_linearizable)};
    case Workload::application:
      return {std::string(finding_kinds::check_failed)};
    case Workload::kafka:
    case Workload::txn_list_append:
    case Workload::txn_rw_register:
      break;
  }
  std::vector<std::string> kinds = result.anomalies;
  std::ranges::stable_partition(kinds,
                                [&](const auto& kind) { return kind == result.example.anomaly(); });
  if (kinds.empty()) kinds.emplace_back("empty-transaction-graph");
  return kinds;
}

// Slow nodes only lack something at the final reads. A counter that only grows cannot return to a
// lower sum.
bool may_be_slowness(std::string_view kind, Workload workload, const CheckResult& result) {
  if (kind != finding_kinds::wrong_sum) {
    return kind == finding_kinds::lost_value || kind == "unseen" || kind == "lost-write";
  }
  return workload != Workload::g_counter || !result.exceeds_every_sum;
}

// These warnings rest on the run as a whole, so later operations could undo them.
bool needs_whole_run(Conduct conduct) {
  return conduct == Conduct::reads_refused || conduct == Conduct::fell_silent ||
         conduct == Conduct::acknowledgement_held_back || conduct == Conduct::read_held_back;
}

class Judge {
 public:
  Judge(const Evidence& evidence, const Policy& policy)
      : evidence_(evidence),
        options_(evidence.options),
        policy_(policy),
        speakers_(speakers_of(options_.load)) {}

  Verdict run() && {
    evidence_.application != nullptr ? judge_steps() : judge_operations();
    std::ranges::copy(evidence_.observations, std::back_inserter(verdict_.findings));
    sort_by(verdict_.findings, &Verdict::Finding::severity);
    return std::move(verdict_);
  }

 private:
  void judge_steps() {
    std::optional<Verdict::Finding> early_end;
    if (evidence_.early_end) {
      judge_early_end(*evidence_.early_end);
      early_end = std::move(verdict_.findings.back());
    }
    verdict_ = judge_application(evidence_, policy_, std::move(early_end));
  }

  void judge_operations() {
    if (evidence_.early_end) {
      judge_proofs();
    } else {
      const std::vector<Futility> futile =
          futile_operations(evidence_.checked.stats, evidence_.history, speakers_);
      const bool is_due_to_outages = doubt_outages(futile);
      if (!is_due_to_outages) judge_successes(futile, /*by_chance=*/false);
      judge_history();
      if (policy_.is_complete) judge_final_reads();
      if (evidence_.recovery != nullptr) judge_recovery(*evidence_.recovery);
      if (evidence_.read_back != nullptr) judge_read_back(*evidence_.read_back);
      judge_availability();
      judge_invariants();
      if (!is_due_to_outages) judge_successes(futile, /*by_chance=*/true);
      note_unchecked_operations();
    }
    judge_conduct();
    if (evidence_.early_end) judge_early_end(*evidence_.early_end);
    if (has_transactions(options_.load.workload)) {
      std::string remark = remark_on_models(options_.policy.consistency_models);
      if (!remark.empty()) add("consistency-models", Severity::note, {std::move(remark)});
    }
  }

  Verdict::Finding& add(std::string_view kind, Severity severity, Sentences text) {
    for (std::string& sentence : text) sentence = fit_to_show(sentence);
    verdict_.findings.push_back(
        {.kind = std::string(kind), .severity = severity, .text = std::move(text)});
    return verdict_.findings.back();
  }

  std::vector<NamedOperation> named(std::span<const Citation> cited) const {
    return name_operations(cited, evidence_.history, speakers_);
  }

  // For what Maelstrom fails although no operation shows a bug.
  Severity without_proof() const {
    return policy_.requires_proof ? Severity::doubt : Severity::violation;
  }

  // If nothing is written, a correct register refuses every read and every cas.
  bool are_refusals_right(const std::vector<Futility>& futile) const {
    return policy_.allows_failures && options_.load.workload == Workload::lin_kv &&
           std::ranges::all_of(futile, [](const Futility& each) {
             return each.may_be_chance && each.f != "write";
           });
  }

  bool do_outages_explain(const Futility& futility) const {
    return explain_failures(evidence_.outages, futility.f, evidence_.history,
                            cluster_of(options_.load));
  }

  // Returns whether the policy excuses all of `futile`, because the test's own faults explain it.
  bool doubt_outages(const std::vector<Futility>& futile) {
    const auto is_explained = [this](const Futility& each) { return do_outages_explain(each); };
    if (!policy_.excuses_bad_luck || futile.empty() || !std::ranges::all_of(futile, is_explained)) {
      return false;
    }
    add(finding_kinds::no_success, Severity::doubt,
        {fmt::format(
            "No `{}` succeeded, because the nodes that received it were killed or paused{}.",
            futile.front().f,
            options_.environment.may_have_journals() ? ", or could not write to their disks"
                                                     : "")});
    return true;
  }

  Severity severity_of(const std::vector<Futility>& futile, bool by_chance) const {
    if (policy_.requires_proof && by_chance &&
        (evidence_.checked.stats.all.ok > 0 || are_refusals_right(futile))) {
      return Severity::note;
    }
    const bool is_bad_luck =
        policy_.excuses_bad_luck && std::ranges::all_of(futile, &Futility::may_be_chance);
    return is_bad_luck ? Severity::doubt : without_proof();
  }

  // What is certainly wrong is reported first, and what may be chance last.
  void judge_successes(const std::vector<Futility>& futile, bool by_chance) {
    const StatsResult& stats = evidence_.checked.stats;
    if (futile.empty() && !by_chance && stats.validity() != Validity::valid) {
      add(finding_kinds::no_success, without_proof(), {});
    }
    for (const Futility& each : futile) {
      if (each.may_be_chance != by_chance) continue;
      Sentences text{each.text};
      if (by_chance && policy_.requires_proof) {
        text.emplace_back(advice_on_chance);  // A search quotes only the first sentence.
      } else if (by_chance) {
        text.front() += fmt::format(" {}", advice_on_chance);
      }
      if (do_outages_explain(each)) {
        text.push_back(fmt::format(
            "An injected fault had killed or paused every node that was sent `{}`{}, so these "
            "failures do not indicate a bug.",
            each.f, evidence_.outages.of_disks.empty() ? "" : ", or corrupted its disk"));
      }
      const Citation example{.index = each.example};
      add(finding_kinds::no_success, severity_of(futile, by_chance), std::move(text)).operations =
          named({&example, 1});
    }
  }

  // Returns whether it found a violation.
  bool judge_proofs() {
    const CheckResult proofs =
        find_proofs(options_.load.workload, evidence_.history, options_.policy.consistency_models);
    if (proofs.validity != Validity::invalid || proofs.lacks_dependencies) return false;
    add_history_findings(proofs, Severity::violation);
    return true;
  }

  bool is_excused_loss(ElementId element) const {
    return policy_.excuses_unavoidable_losses && evidence_.is_unavoidable_loss(element);
  }

  // If the policy excuses every loss, the invariants have still seen whether the nodes agreed.
  void judge_lost_values(CheckResult result) {
    std::erase_if(result.set_full->lost, [this](ElementId lost) { return is_excused_loss(lost); });
    if (!result.set_full->lost.empty()) add_history_findings(result, Severity::violation);
  }

  // Maelstrom's checkers throw an exception on some histories that prove a bug. Returns whether it
  // found a violation.
  bool judge_past_exceptions() {
    if (options_.load.workload == Workload::kafka) {
      const CheckResult result = kafka::check_past_exceptions(evidence_.history);
      if (result.validity != Validity::invalid || result.lacks_dependencies) return false;
      add_history_findings(result, Severity::violation);
      return true;
    }
    const auto is_invented = [](const auto& each) {
      return each.conduct == Conduct::invented_value;
    };
    if (std::ranges::none_of(evidence_.conduct, is_invented)) return false;
    if (policy_.is_complete) return true;  // judge_conduct() reports it.
    add(to_string(Conduct::invented_value), Severity::violation,
        {"A read returned a value that no transaction wrote."});
    return true;
  }

  void judge_history() {
    const CheckResult& result = evidence_.checked.workload;
    if (result.validity == Validity::valid) return;
    if (result.set_full && !result.set_full->lost.empty()) return judge_lost_values(result);
    if (result.validity == Validity::unknown) {
      if ((policy_.requires_proof || policy_.is_complete) && judge_past_exceptions()) return;
      add(finding_kinds::unchecked_history, Severity::doubt,
          reasons_of(options_.load.workload, result, evidence_.history, speakers_));
    } else if (result.lacks_dependencies) {
      add_history_findings(result, policy_.excuses_bad_luck ? Severity::doubt : without_proof());
    } else if (options_.load.workload == Workload::echo && policy_.requires_proof &&
               evidence_.has_faults) {
      // A node that the test killed or paused could not reply.
      if (!judge_proofs()) add_history_findings(result, Severity::doubt);
    } else {
      add_history_findings(result, Severity::violation);
    }
  }

  // The first finding has the text and the operations of all.
  void add_history_findings(const CheckResult& result, Severity severity) {
    const std::size_t first = verdict_.findings.size();
    for (const std::string& kind : kinds_of_violation(options_.load.workload, result)) {
      const bool is_first = verdict_.findings.size() == first;
      std::vector<Citation> cited = result.example.entries();
      Verdict::Finding& finding =
          add(kind, severity, is_first ? explain(result, cited) : Sentences());
      finding.may_be_slowness = may_be_slowness(kind, options_.load.workload, result);
      if (is_first) finding.operations = named(cited);
    }
  }

  Sentences explain(const CheckResult& result, std::vector<Citation>& cited) const {
    const Workload workload = options_.load.workload;
    const bool has_cause = !evidence_.stale_cause.empty() && !evidence_.early_end;
    Speakers speakers = speakers_;
    speakers.record_citations(&cited);
    if (has_cause) speakers.omit_advice();
    Sentences text = reasons_of(workload, result, evidence_.history, speakers);
    if (result.set_full && !result.set_full->died.empty() && !options_.environment.journal_sync) {
      text.emplace_back(
          "Without a journal a value is lost if the only node that holds it crashes; with "
          "--strategy rounds, --journal prevents that.");
    }
    if (!has_cause) return text;
    // For the other workloads, the sentences after the first guess at a cause.
    const bool has_examples =
        workload == Workload::lin_kv || workload == Workload::kafka || has_transactions(workload);
    if (!has_examples && !text.empty()) text.resize(1);
    text.insert(text.begin(), evidence_.stale_cause.begin(), evidence_.stale_cause.end());
    return text;
  }

  void judge_recovery(const RecoveryCheck& check) {
    if (check.serving() >= options_.policy.serving_nodes) return;
    std::vector<std::string> silent;
    std::vector<Citation> cited;
    for (std::size_t node = 0; node < check.nodes().size(); ++node) {
      if (check.nodes()[node].serves) continue;
      silent.push_back(options_.load.nodes[node]);
      cited.push_back({.index = check.nodes()[node].last_entry});
    }
    const Duration heal = check.began() - evidence_.load_began;
    Verdict::Finding& finding =
        add(finding_kinds::no_recovery, Severity::violation,
            {fmt::format("The cluster did not recover: all faults ended {}, and {} later {} still "
                         "accepted no change.",
                         at_time(heal), core::format_duration(*options_.policy.expected_recovery),
                         enumerate(silent)),
             fmt::format("The test expects {} to accept changes, and {} did.",
                         count_of(options_.policy.serving_nodes, "node"), check.serving())});
    finding.operations = named(cited);
    finding.time = heal;
  }

  void judge_read_back(const ReadBack& check) {
    if (!check.has_failed()) return;
    std::vector<std::string> silent;
    std::vector<Citation> cited;
    for (std::size_t node = 0; node < check.nodes().size(); ++node) {
      if (check.nodes()[node].has_answered) continue;
      silent.push_back(options_.load.nodes[node]);
      cited.push_back({.index = check.nodes()[node].last_entry});
    }
    const Duration began = check.began() - evidence_.load_began;
    Verdict::Finding& finding = add(
        finding_kinds::unreadable_data, Severity::violation,
        {fmt::format("Acknowledged data cannot be read: no fault was active {}, and {} later {} "
                     "had still answered no read.",
                     at_time(began), core::format_duration(*options_.policy.expected_reads),
                     enumerate(silent)),
         fmt::format("The last read on {} ended with {}.", silent.front(),
                     describe_client_error(evidence_.history.ops[cited.front().index].error)),
         fmt::format("The test expects {} to answer, and {} did.",
                     count_of(options_.policy.reading_nodes, "node"), check.reading())});
    finding.operations = named(cited);
    finding.time = began;
  }

  void judge_availability() {
    const CheckerResults& checked = evidence_.checked;
    if (checked.availability.validity == Validity::valid) return;
    Sentences text;
    if (checked.workload.validity != Validity::invalid) text = evidence_.stale_cause;
    std::ranges::move(reasons_of(checked.availability, options_.policy.availability),
                      std::back_inserter(text));
    Severity severity = checked.stats.all.total() == 0 ? without_proof() : Severity::violation;
    if (checked.availability.validity == Validity::unknown) severity = Severity::doubt;
    add(finding_kinds::unavailable, severity, std::move(text)).may_be_slowness = true;
  }

  // They mostly repeat what the checkers have found, and then need no text.
  void judge_invariants() {
    constexpr std::size_t shown_max = 3;
    const std::span<const Violation> broken = evidence_.broken_invariants;
    if (broken.empty()) return;
    Sentences text;
    for (const Violation& violation : broken.first(std::min(shown_max, broken.size()))) {
      if (verdict_.validity() != Validity::invalid) {
        text.push_back("Violation: " + describe(violation));
      }
    }
    add("broken-invariant", Severity::violation, std::move(text)).time = broken.front().at;
  }

  // The checker of sets is content with the reads during the load.
  bool is_final_set_unread() const {
    if (!evidence_.checked.workload.set_full || !evidence_.final_reads_from) return false;
    const std::span<const Op> ops = evidence_.history.ops;
    const auto is_ok = [](const Op& op) { return op.type == OpType::ok; };
    return std::ranges::none_of(ops.subspan(*evidence_.final_reads_from), is_ok) &&
           std::ranges::any_of(ops, [&](const Op& op) { return is_ok(op) && is_addition(op); });
  }

  // A schedule may replace the load, even by none, as a search does to test idle nodes.
  bool has_idle_load() const {
    const auto& schedule = options_.faults.scenario;
    return options_.load.rate == 0 && !(schedule && schedule->operations);
  }

  void note_unchecked_operations() {
    const Severity severity = policy_.is_complete ? Severity::doubt : Severity::note;
    if (was_nothing_compared(options_.load.workload, evidence_.history)) {
      add(finding_kinds::no_final_read, severity,
          {"No final read succeeded, so no sum was compared."});
    } else if (is_final_set_unread()) {
      add(finding_kinds::no_final_read, severity,
          {"No final read succeeded, so nothing shows that the nodes have kept their values."});
    } else if (has_idle_load() && verdict_.validity() == Validity::valid) {
      add(finding_kinds::unchecked_history, severity,
          {"The load had no operation, so nothing was checked.", "Use a --rate above 0."});
    }
    if (policy_.allows_failures) note_allowed_failures();
  }

  void note_allowed_failures() {
    StatsResult stats = evidence_.checked.stats;
    if (stats.validity() != Validity::valid) return;  // judge_successes() has named them.
    stats.allows_failures = false;
    const std::vector<Futility> futile = futile_operations(stats, evidence_.history, speakers_);
    for (const auto& [f, counts] : stats.by_f) {
      if (counts.ok > 0) continue;
      const auto explained = std::ranges::find(futile, f, &Futility::f);
      add(finding_kinds::no_success, Severity::note,
          {explained == futile.end() ? fmt::format("No `{}` succeeded.", f) : explained->text});
    }
  }

  void judge_conduct() {
    bool has_named_flag = false;
    for (const KindOfFinding& kind : merge_nodes(evidence_.conduct)) {
      const std::string_view name = to_string(kind.conduct);
      const bool is_proof = policy_.is_complete && proves_wrong_data(kind.conduct);
      if (is_proof && kind.conduct != Conduct::empty_read) {
        add_wrong_data(kind);
        continue;
      }
      const bool is_warning = is_breach(kind.conduct);
      add(name, is_warning ? Severity::warning : Severity::note,
          {describe(kind, options_.load.nodes)});
      if (!(is_proof || policy_.fails(kind.conduct)) ||
          (evidence_.early_end && needs_whole_run(kind.conduct))) {
        continue;
      }
      if (kind.conduct == Conduct::empty_read) {
        add_empty_read(kind);
      } else if (kind.conduct == Conduct::last_read_lacks && !policy_.is_strict) {
        add_loss_on_one_node(kind);
      } else if (!policy_.is_strict) {
        add(name, Severity::violation,
            {fmt::format("With --fail-on {} that warning makes a test invalid.", name)});
      } else if (std::exchange(has_named_flag, true)) {
        add(name, Severity::violation, {});
      } else {
        add(name, Severity::violation, {"With --strict a warning makes a test invalid."});
      }
    }
  }

  // A counter that is wrong early is mostly wrong in the end too, and that is one bug.
  void add_wrong_data(const KindOfFinding& kind) {
    const bool is_sum = kind.conduct == Conduct::impossible_sum;
    if (is_sum && verdict_.find(finding_kinds::wrong_sum) != nullptr) return;
    add(is_sum ? finding_kinds::wrong_sum : to_string(kind.conduct), Severity::violation,
        {describe(kind, options_.load.nodes)});
  }

  void add_empty_read(const KindOfFinding& kind) {
    Sentences text{
        fmt::format("A key had no value after a write to it was acknowledged: {} returned {}.",
                    options_.load.nodes[kind.nodes.front()], kind.example)};
    std::vector<Citation> cited;
    Speakers speakers = speakers_;
    speakers.record_citations(&cited);
    if (auto example = describe_empty_read(evidence_.history, speakers)) {
      if (kind.count > 1) {
        text.front() += fmt::format(
            " It is one of {} such reads, and the next line may name another.", kind.count);
      }
      text.push_back(*std::move(example));
    }
    add(finding_kinds::empty_read, Severity::violation, std::move(text)).operations = named(cited);
  }

  void judge_final_reads() {
    if (!evidence_.checked.workload.set_full) return;
    const History& history = evidence_.history;
    std::vector<IncompleteRead> reads = find_incomplete_final_reads(history);
    std::erase_if(reads, [this](const auto& each) { return is_excused_loss(each.element); });
    if (reads.empty() || verdict_.find(finding_kinds::lost_value) != nullptr) return;
    const auto& [element, acknowledged, read] = reads.front();
    add_lost_value(history.elements.text(element),
                   cluster_of(options_.load).node_of(history.ops[read].process),
                   std::array{Citation{.index = history.ops[acknowledged].index},
                              Citation{.index = history.ops[read].index}});
  }

  // The same loss is a `lost-value` for Maelstrom if that node is read last, so it has that kind.
  void add_lost_value(std::string_view value, std::uint32_t node, std::span<const Citation> cited) {
    Verdict::Finding& finding = add(
        finding_kinds::lost_value, Severity::violation,
        {fmt::format("Value {} was lost on {}: only the final reads of other nodes returned it.",
                     value, options_.load.nodes[node]),
         "Maelstrom's checker misses this loss, because another node was read later."});
    const Sentences& cause = evidence_.stale_cause;
    finding.text.insert(finding.text.begin(), cause.begin(), cause.end());
    finding.operations = named(cited);
    finding.may_be_slowness = true;
  }

  // With --fail-on last-read-lacks, the value need not have been acknowledged.
  void add_loss_on_one_node(const KindOfFinding& kind) {
    if (evidence_.early_end || verdict_.find(finding_kinds::lost_value) != nullptr) return;
    const History& history = evidence_.history;
    for (ElementId element = 0; element < history.elements.size(); ++element) {
      if (history.elements.text(element) == kind.example && is_excused_loss(element)) return;
    }
    const std::uint32_t node = kind.nodes.front();
    std::vector<Citation> cited;
    const auto cite_first = [&](const auto& matches) {
      const auto found = std::ranges::find_if(history.ops, matches);
      if (found != history.ops.end()) cited.push_back({.index = found->index});
    };
    cite_first([&](const Op& op) {
      const auto* element = std::get_if<ElementId>(&op.value);
      return op.type == OpType::ok && element != nullptr &&
             history.elements.text(*element) == kind.example;
    });
    cite_first([&](const Op& op) {
      return op.type == OpType::ok && op.final &&
             cluster_of(options_.load).node_of(op.process) == node;
    });
    add_lost_value(kind.example, node, cited);
  }

  // The reason quotes the node's log in lines of its own, which are already fit to be shown.
  void judge_early_end(const EarlyEnd& end) {
    Verdict::Finding& finding = add(finding_kinds::node_failure, Severity::violation, {});
    std::string reason;
    for (const std::string& sentence : evidence_.stale_cause) reason += sentence + "\n";
    reason += end.reason;
    if (end.kind == EarlyEnd::Kind::interrupt) {
      finding.kind = finding_kinds::interrupted;
      finding.severity = Severity::doubt;
      reason = "The test was interrupted by " + end.reason + ".";
    } else if (end.kind == EarlyEnd::Kind::abandoned) {
      finding.kind = finding_kinds::needs_real_time;
      finding.severity = Severity::doubt;
    } else if (end.kind == EarlyEnd::Kind::unshared_file) {
      finding.kind = finding_kinds::unshared_file;
      finding.severity = Severity::doubt;
    } else if (end.kind == EarlyEnd::Kind::over_budget) {
      finding.kind = end.node ? finding_kinds::runaway : finding_kinds::event_limit;
      finding.severity = Severity::doubt;
    } else if (end.is_timeout && evidence_.history.ops.empty()) {
      // On a busy machine, a correct node may be slow to start.
      finding.kind = finding_kinds::start_timeout;
      if (!evidence_.is_repeatable) finding.severity = without_proof();
    }
    finding.text = {std::move(reason)};
    if (end.node) finding.node = options_.load.nodes[*end.node];
    if (end.at) finding.time = *end.at - evidence_.load_began;
    finding.ended_test = true;
  }

  const Evidence& evidence_;
  const TestOptions& options_;
  const Policy& policy_;
  Speakers speakers_;
  Verdict verdict_;
};

}  // namespace

bool Policy::fails(Conduct conduct) const {
  return is_breach(conduct) && (is_strict || std::ranges::contains(fails_on, to_string(conduct)));
}

Policy policy_of(const PolicyOptions& options) {
  return {.is_strict = options.strict,
          .fails_on = options.fails_on,
          .allows_failures = options.allows_failures,
          .requires_proof = options.requires_proof};
}

CheckerResults check_run(const Engine& engine) {
  const TestOptions& options = engine.options();
  CheckerResults checked =
      check_workload(options.load.workload, engine.history(), engine.net(),
                     options.policy.availability, options.policy.consistency_models);
  checked.stats.allows_failures = options.policy.allows_failures;
  return checked;
}

// An empty read or an invented value has a clearer text than the cycle that it causes.
void complete_check(const Engine& engine, std::span<const Finding> conduct, CheckResult& result) {
  const TestOptions& options = engine.options();
  const bool has_more_rules =
      has_transactions(options.load.workload) || options.load.workload == Workload::lin_kv;
  if (!has_more_rules || result.validity == Validity::invalid ||
      std::ranges::any_of(conduct, proves_wrong_data, &Finding::conduct)) {
    return;
  }
  CheckResult whole = check_history(options.load.workload, engine.history(),
                                    options.policy.consistency_models, Rigor::complete);
  if (whole.validity == Validity::invalid && !whole.lacks_dependencies) result = std::move(whole);
}

Evidence evidence_of(const Engine& engine, const CheckerResults& checked) {
  return {.options = engine.options(),
          .history = engine.history(),
          .checked = checked,
          .early_end = engine.early_end(),
          .load_began = engine.started_at(),
          .recovery = engine.recovery_check() ? &*engine.recovery_check() : nullptr,
          .read_back = engine.read_back() ? &*engine.read_back() : nullptr,
          .final_reads_from = engine.final_reads_from(),
          .has_faults = !engine.scenario().faults.empty()};
}

std::vector<std::string> violation_kind_names() {
  namespace kinds = finding_kinds;
  std::vector<std::string> names = breach_names();
  names.emplace_back(kinds::sanitizer_report);
  for (const std::string_view kind : {kinds::lost_value,       kinds::wrong_echo,
                                      kinds::duplicate_id,     kinds::wrong_sum,
                                      kinds::not_linearizable, kinds::no_success,
                                      kinds::no_recovery,      kinds::unreadable_data,
                                      kinds::unavailable,      kinds::node_failure,
                                      kinds::start_timeout,    kinds::check_failed,
                                      kinds::load_failed,      kinds::server_error,
                                      kinds::assertion,        kinds::service_exit,
                                      kinds::clean_exit,       kinds::dead_service,
                                      kinds::idle_connection,  kinds::storm,
                                      kinds::check_repeated,   kinds::unanswered_request,
                                      kinds::volatile_state,   kinds::stale_address}) {
    names.emplace_back(kind);
  }
  for (std::size_t i = 0; i < txn::anomaly_count; ++i) {
    names.emplace_back(to_string(static_cast<txn::Anomaly>(i)));
  }
  std::ranges::move(kafka::KafkaResult::names_of_errors(), std::back_inserter(names));
  return names;
}

std::vector<std::string> warning_kind_names() {
  std::vector<std::string> names = breach_names();
  namespace kinds = finding_kinds;
  names.emplace_back(kinds::sanitizer_report);
  for (const std::string_view kind :
       {kinds::load_failed, kinds::service_exit, kinds::clean_exit, kinds::dead_service,
        kinds::idle_connection, kinds::storm, kinds::check_repeated, kinds::unanswered_request,
        kinds::volatile_state, kinds::stale_address}) {
    names.emplace_back(kind);
  }
  return names;
}

Verdict judge(const Evidence& evidence, const Policy& policy) {
  return Judge(evidence, policy).run();
}

}  // namespace bruit::workbench
