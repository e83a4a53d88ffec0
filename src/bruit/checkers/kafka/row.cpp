// The row of kafka.
#include "bruit/checkers/kafka/kafka.h"
#include "bruit/checkers/kafka/kafka_cycles.h"
#include "bruit/checkers/kafka/kafka_words.h"
#include "bruit/checkers/kafka/message_facts.h"
#include "bruit/checkers/kafka/past_exceptions.h"
#include "bruit/checkers/reasons.h"
#include "bruit/checkers/rows.h"

namespace bruit::workbench::rows {
namespace {

CheckResult result_of_log(const kafka::KafkaCheck& log) {
  CheckResult result{.validity = log.result.validity,
                     .map = to_edn(log),
                     .unverifiable_sends = log.result.unverifiable};
  result.paragraphs = paragraphs_of(log, result.example);
  result.set_anomalies(log.result.bad_error_types());
  return result;
}

CheckResult check_log(const Subject& subject) {
  return result_of_log(kafka::check_kafka(subject.history));
}

// A later poll could still return a message that no poll has returned so far.
CheckResult prove_log(const Subject& subject) {
  kafka::KafkaCheck log = kafka::check_kafka(subject.history);
  log.result.unseen.clear();
  log.result.lost_writes.clear();
  if (log.result.bad_error_types().empty()) return {.validity = Validity::valid};
  return result_of_log(log);
}

void cover_log(const Subject& /*subject*/, const CheckResult& result, Coverage& coverage) {
  coverage.add_unchecked("send",
                         "the final polls recorded no messages, as in Maelstrom 0.2.3, so the loss "
                         "of a log's last messages cannot be detected",
                         Coverage::Doubt::if_complete, result.unverifiable_sends);
}

}  // namespace

Checker kafka_checker() {
  return {
      .name = "kafka",
      .origin = Checker::Origin::maelstrom,
      .operations = {"send", "poll", "txn", "assign", "subscribe", "crash",
                     "debug-topic-partitions"},
      .compared = {"poll", "txn"},
      .idle = "No poll succeeded, so no message was compared",
      .fit =
          [](const Survey& survey) {
            return clear_if(survey.has({"send", "poll"}) || survey.has_micro_op({"send", "poll"}));
          },
      .check = check_log,
      .prove = prove_log,
      .cover = cover_log,
      .explain = abridged_reasons};
}

}  // namespace bruit::workbench::rows

namespace bruit::workbench::kafka {

CheckResult check_past_exceptions(const History& history) {
  KafkaCheck log = check_kafka(history);
  if (log.result.sent_twice) return rows::result_of_log(log);
  if (!log.result.invented) {
    log.result.always_empty.reset();
    log.result.cycles = find_kafka_cycles(log.history, MessageFacts(log.history).writers);
  }
  const bool is_wrong = log.result.invented || !log.result.bad_error_types().empty();
  log.result.validity = is_wrong ? Validity::invalid : Validity::valid;
  CheckResult result = rows::result_of_log(log);
  if (log.result.invented) result.set_anomalies({"invented-value"});
  return result;
}

}  // namespace bruit::workbench::kafka
