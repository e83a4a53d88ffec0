// The rows of txn-list-append and txn-rw-register.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "bruit/checkers/history/txn_history_reader.h"
#include "bruit/checkers/reasons.h"
#include "bruit/checkers/rows.h"
#include "bruit/checkers/txn/list_append.h"
#include "bruit/checkers/txn/rw_register.h"
#include "bruit/checkers/txn/txn_coverage.h"
#include "bruit/checkers/txn/txn_words.h"

namespace bruit::workbench::rows {
namespace {

txn::ModelSet models_of(const JudgeOptions& options) {
  return options.models ? txn::parse_models(*options.models) : txn::default_models;
}

txn::TxnResult find_anomalies(const txn::TxnHistory& history, const JudgeOptions& options) {
  const auto search = options.complete ? txn::CycleSearch::complete : txn::CycleSearch::as_original;
  return history.values() == txn::Values::lists
             ? txn::check_list_append(history, models_of(options), search)
             : txn::check_rw_register(history, models_of(options), search);
}

CheckResult result_of(const txn::TxnResult& anomalies, const txn::TxnHistory& history) {
  CheckResult result{.validity = anomalies.validity, .map = to_edn(anomalies, history)};
  result.paragraphs = txn::paragraphs_of(anomalies, history, result.example);
  std::vector<std::string> names;
  anomalies.told.for_each([&](txn::Anomaly kind) { names.emplace_back(to_string(kind)); });
  std::ranges::sort(names);
  result.set_anomalies(std::move(names));
  return result;
}

CheckResult check_transactions(const Subject& subject, txn::Values values) {
  const txn::TxnHistory history = to_txn_history(subject.history, values);
  return result_of(find_anomalies(history, subject.options), history);
}

CheckResult check_list_transactions(const Subject& subject) {
  return check_transactions(subject, txn::Values::lists);
}

CheckResult check_register_transactions(const Subject& subject) {
  return check_transactions(subject, txn::Values::registers);
}

}  // namespace

CheckResult check_recorded_transactions(const txn::TxnHistory& history, const JudgeOptions& options,
                                        Coverage& coverage) {
  const txn::TxnResult anomalies = find_anomalies(history, options);
  coverage = txn::find_coverage(history, models_of(options), options.rigor());
  CheckResult result = result_of(anomalies, history);
  const auto& overlooked = anomalies.findings.overlooked_internal;
  if (!overlooked.empty() && prohibited_by(models_of(options)).contains(txn::Anomaly::internal)) {
    result.notes.push_back(fmt::format(
        "The transaction at index {} has a read that contradicts its own earlier nil or false. "
        "Maelstrom's version of Elle allows that; --complete reports it as :internal.",
        history.ops()[overlooked.front().op].index));
  }
  if (!options.complete && !anomalies.findings.limits.empty()) {
    result.reasons = {
        "The search for cycles stopped where Elle would time out; --complete looks for every "
        "kind."};
  }
  return result;
}

Checker txn_list_append_checker() {
  return {.name = "txn-list-append",
          .origin = Checker::Origin::maelstrom,
          .operations = {"txn"},
          .flags = {"--consistency-models"},
          .transactions = txn::Values::lists,
          .fit = [](const Survey& survey) { return clear_if(survey.has_micro_op({"append"})); },
          .check = check_list_transactions,
          .prove = check_list_transactions,
          .explain = abridged_reasons};
}

Checker txn_rw_register_checker() {
  return {.name = "txn-rw-register",
          .origin = Checker::Origin::maelstrom,
          .operations = {"txn"},
          .flags = {"--consistency-models"},
          .transactions = txn::Values::registers,
          .fit = [](const Survey& survey) { return clear_if(survey.has_micro_op({"w"})); },
          .check = check_register_transactions,
          .prove = check_register_transactions,
          .explain = abridged_reasons};
}

}  // namespace bruit::workbench::rows
