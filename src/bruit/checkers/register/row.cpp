// The row of lin-kv.
#include <fmt/format.h>

#include <cstdint>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/lookalikes.h"
#include "bruit/checkers/register/lin_kv.h"
#include "bruit/checkers/register/register_reasons.h"
#include "bruit/checkers/rows.h"

namespace bruit::workbench::rows {
namespace {

// It receives the history of all keys.
CheckResult check_registers(const Subject& subject) {
  const JudgeOptions& options = subject.options;
  const RegisterRules rules{
      .nil_reads = options.complete ? NilReads::are_checked : NilReads::fit_any_state,
      .initial = options.initial_value.value_or(Edn()),
      .pairs = options.pairs};
  CheckResult result;
  LinKvResult& registers = result.pictures.linearizations;
  registers = check_lin_kv(subject.history, rules);
  // The registers of Maelstrom are empty at first.
  if (!options.is_of_maelstrom)
    registers.better_initial = find_initial_value(registers, subject.history, rules);
  result.validity = registers.validity();
  result.map = to_edn(registers, subject.history);
  for (const KeyResult& key : registers.keys) {
    if (key.result.counterexample) result.note_proof(rejected_reply(key, subject.history).index);
  }
  if (result.validity == Validity::invalid && registers.chosen.count > 0) {
    result.notes.push_back(fmt::format(
        "{} completed with another value than the argument. As in Knossos, the value of the "
        "completion counts.",
        count_of(registers.chosen.count, "write or cas", "writes or swaps")));
  }
  return result;
}

void cover_registers(const Subject& subject, const CheckResult& result, Coverage& coverage) {
  for (const std::uint64_t index : result.pictures.linearizations.chosen.unknown_writes)
    coverage.add_unrecorded_write("write", index);
  add_false_results(subject.history, "cas", coverage);
  add_ignored_register_results(subject.history, subject.options.pairs, coverage);
}

}  // namespace

Checker lin_kv_checker() {
  return {.name = "lin-kv",
          .aliases = {"register", "cas-register"},
          .origin = Checker::Origin::maelstrom,
          .operations = {"read", "write", "cas"},
          .synonyms = {{"get", "read"}, {"put", "write"}},
          .keys = Keys::of_registers,
          .flags = {"--initial-value"},
          .fit = [](const Survey& survey) { return clear_if(survey.has({"write", "cas"})); },
          .describe_lookalike = describe_register_lookalike,
          .check = check_registers,
          .prove = check_registers,
          .cover = cover_registers,
          .explain = register_reasons,
          .has_pictures = true};
}

}  // namespace bruit::workbench::rows
