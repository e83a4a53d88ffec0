#include "bruit/workbench/check/rows/registers.h"

#include "bruit/workbench/checkers/lin_kv.h"

namespace bruit::workbench::rows {

CheckResult check_registers(const Subject& subject) {
  const JudgeOptions& options = subject.options;
  const NilReads nil_reads = options.complete ? NilReads::are_checked : NilReads::fit_any_state;
  CheckResult result;
  LinKvResult& registers = result.pictures.linearizations;
  registers = check_lin_kv(subject.history, nil_reads, options.initial_value.value_or(Edn()));
  // The registers of Maelstrom are empty at first.
  if (!options.is_of_maelstrom)
    registers.better_initial = find_initial_value(registers, subject.history, nil_reads);
  result.validity = registers.validity();
  result.map = to_edn(registers, subject.history);
  for (const KeyResult& key : registers.keys) {
    if (key.result.counterexample) result.note_proof(rejected_reply(key, subject.history).index);
  }
  return result;
}

void cover_registers(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  add_ignored_register_results(subject.history, coverage);
}

}  // namespace bruit::workbench::rows
