#include "bruit/workbench/check/txn/row.h"

#include <fmt/format.h>

#include "bruit/workbench/check/kafka/kafka.h"
#include "bruit/workbench/check/kafka/kafka_words.h"
#include "bruit/workbench/check/txn/list_append.h"
#include "bruit/workbench/check/txn/rw_register.h"
#include "bruit/workbench/check/txn/txn_coverage.h"
#include "bruit/workbench/check/txn/txn_words.h"
#include "bruit/workbench/history/txn_history_reader.h"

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
  return {.validity = anomalies.validity,
          .map = to_edn(anomalies, history),
          .words = txn::in_words(anomalies, history)};
}

CheckResult check_transactions(const Subject& subject, txn::Values values) {
  const txn::TxnHistory history = to_txn_history(subject.history, values);
  return result_of(find_anomalies(history, subject.options), history);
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

CheckResult check_list_transactions(const Subject& subject) {
  return check_transactions(subject, txn::Values::lists);
}

CheckResult check_register_transactions(const Subject& subject) {
  return check_transactions(subject, txn::Values::registers);
}

CheckResult check_log(const Subject& subject) {
  const kafka::KafkaCheck log = kafka::check_kafka(subject.history);
  return {.validity = log.result.validity,
          .map = to_edn(log),
          .words = in_words(log),
          .unverifiable_sends = log.result.unverifiable};
}

void cover_log(const Subject& /*subject*/, const CheckResult& result, Coverage& coverage) {
  coverage.add_unchecked("send",
                         "the final polls recorded no messages, as in Maelstrom 0.2.3, so the loss "
                         "of a log's last messages cannot be detected",
                         Coverage::Doubt::if_complete, result.unverifiable_sends);
}

}  // namespace bruit::workbench::rows
