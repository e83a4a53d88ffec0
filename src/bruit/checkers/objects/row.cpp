// The rows of echo, unique-ids, bank, mutex, queue, key-value and application.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/checkers/objects/bank.h"
#include "bruit/checkers/objects/echo.h"
#include "bruit/checkers/objects/key_value.h"
#include "bruit/checkers/objects/mutex.h"
#include "bruit/checkers/objects/queue.h"
#include "bruit/checkers/objects/unique_ids.h"
#include "bruit/checkers/reasons.h"
#include "bruit/checkers/rows.h"

namespace bruit::workbench::rows {
namespace {

CheckResult check_echoes(const Subject& subject) {
  const EchoResult echoes = check_echo(subject.history);
  return {.validity = echoes.validity(), .map = to_edn(echoes)};
}

// A request without a reply proves nothing.
CheckResult prove_echoes(const Subject& subject) {
  const EchoResult echoes = check_echo(subject.history, MissingEchoes::are_ignored);
  return {.validity = echoes.validity(), .map = to_edn(echoes)};
}

CheckResult check_ids(const Subject& subject) {
  const UniqueIdsResult ids = check_unique_ids(subject.history);
  return {.validity = ids.validity(), .map = to_edn(ids)};
}

void cover_ids(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  if (count_successes(subject.history, "generate") < 2)
    coverage.nothing_compared = "Fewer than two IDs were generated, so none were compared";
}

CheckResult check_bank(const Subject& subject) {
  return jepsen::check_bank(subject.history,
                            {.total = subject.options.total_amount,
                             .allows_negative_balances = subject.options.negative_balances});
}

// Money that was lost before the first read is missing from the assumed total too.
void cover_bank(const Subject& subject, const CheckResult& result, Coverage& coverage) {
  const std::vector<ReadTotals::Read>& reads = result.pictures.totals.front().reads;
  if (subject.options.total_amount || reads.empty()) return;
  const auto is_early = [&](const Call& call) { return call.invoked < reads.front().completed; };
  coverage.add_unchecked("transfer",
                         "the total is unknown before the first read; give it with --total-amount",
                         Coverage::Doubt::if_complete,
                         static_cast<std::uint64_t>(std::ranges::count_if(
                             calls_of(subject.history, {"transfer"}), is_early)));
}

CheckResult check_mutex(const Subject& subject) { return jepsen::check_mutex(subject.history); }

// Different arguments may be the names of clients, or those of several locks.
void cover_mutex(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  const History& history = subject.history;
  for (const char* f : {"acquire", "release"}) add_false_results(history, f, coverage);
  const Op* first = nullptr;
  for (const Call& call : calls_of(history, {"acquire"})) {
    const Op& invocation = history.ops[call.invoked];
    if (std::holds_alternative<Nil>(invocation.value)) continue;
    if (first == nullptr) first = &invocation;
    if (invocation.value == first->value) continue;
    coverage.add_unchecked("acquire",
                           "its argument may name another lock; write keys as [key value]",
                           Coverage::Doubt::never);
    coverage.add_dropped(invocation.index);
  }
}

CheckResult check_queue(const Subject& subject) { return jepsen::check_queue(subject.history); }

void cover_queue(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  add_changed_arguments(subject.history, "enqueue", coverage);
  if (!subject.options.complete) return;
  for (std::string& error : jepsen::find_surplus_dequeues(subject.history))
    coverage.add_error(std::move(error));
}

// The history has only the exit statuses of the steps.
CheckResult check_steps(const Subject& subject) {
  const bool has_passed = count_successes(subject.history, "check") > 0;
  CheckResult result{.validity = has_passed ? Validity::valid : Validity::invalid};
  if (calls_of(subject.history, {"check"}).empty()) result.validity = Validity::unknown;
  result.map = Edn::map({{"valid?", to_edn(result.validity)}});
  if (!has_passed) result.reasons = {"No attempt of the application's check passed."};
  result.notes = {
      "The history of an application has no assertions, crashes or output. `bruit explain` shows "
      "the whole verdict of its run."};
  return result;
}

}  // namespace

Checker application_checker() {
  return {.name = "application",
          .operations = {"load", "check"},
          .fit = [](const Survey& survey) { return possible_if(survey.has({"load"})); },
          .check = check_steps};
}

Checker echo_checker() {
  return {.name = "echo",
          .origin = Checker::Origin::maelstrom,
          .operations = {"echo"},
          .fit = [](const Survey& survey) { return clear_if(survey.has({"echo"})); },
          .check = check_echoes,
          .prove = prove_echoes,
          .explain = echo_reasons};
}

Checker unique_ids_checker() {
  return {.name = "unique-ids",
          .origin = Checker::Origin::maelstrom,
          .operations = {"generate"},
          .fit = [](const Survey& survey) { return clear_if(survey.has({"generate"})); },
          .check = check_ids,
          .prove = check_ids,
          .cover = cover_ids,
          .explain = unique_ids_reasons};
}

Checker bank_checker() {
  return {.name = "bank",
          .operations = {"transfer", "read"},
          .keys = Keys::of_collections,
          .flags = {"--total-amount", "--negative-balances"},
          .compared = {"read"},
          .idle = "No read succeeded, so no sum was compared",
          .fit = [](const Survey& survey) { return possible_if(survey.has({"transfer"})); },
          .check = check_bank,
          .cover = cover_bank,
          .has_pictures = true};
}

Checker mutex_checker() {
  return {
      .name = "mutex",
      .operations = {"acquire", "release"},
      .keys = Keys::of_values,
      .compared = {"acquire", "release"},
      .idle = "No acquire or release succeeded, so nothing was compared",
      .fit = [](const Survey& survey) { return possible_if(survey.has({"acquire", "release"})); },
      .check = check_mutex,
      .cover = cover_mutex,
      .has_pictures = true};
}

Checker queue_checker() {
  return {.name = "queue",
          .operations = {"enqueue", "dequeue", "drain"},
          .keys = Keys::of_values,
          .compared = {"enqueue", "dequeue", "drain"},
          .idle = "No operation on the queue succeeded, so nothing was compared",
          .fit =
              [](const Survey& survey) {
                if (survey.has({"enqueue"}) && survey.has({"dequeue"})) return Fit::clear;
                return possible_if(survey.has({"enqueue", "dequeue"}));
              },
          .check = check_queue,
          .cover = cover_queue};
}

Checker key_value_checker() {
  return {.name = "key-value",
          .aliases = {"kv"},
          .operations = {"get", "put", "append"},
          .keys = Keys::of_values,
          .flags = {"--initial-value"},
          .compared = {"get"},
          .idle = "No get succeeded, so no value was compared",
          .fit =
              [](const Survey& survey) {
                if (survey.has({"put", "append"}) && survey.has({"get"})) return Fit::clear;
                return possible_if(survey.has({"put", "append"}));
              },
          .check =
              [](const Subject& subject) {
                return check_key_value(subject.history,
                                       subject.options.initial_value.value_or(Edn()));
              },
          .cover = [](const Subject& subject, const CheckResult&,
                      Coverage& coverage) { cover_key_value(subject.history, coverage); },
          .has_pictures = true};
}

}  // namespace bruit::workbench::rows
