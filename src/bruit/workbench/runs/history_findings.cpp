#include "bruit/workbench/runs/history_findings.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "bruit/workbench/checkers/jepsen/bank.h"
#include "bruit/workbench/checkers/jepsen/counter_reads.h"
#include "bruit/workbench/checkers/jepsen/mutex.h"
#include "bruit/workbench/checkers/jepsen/queue.h"
#include "bruit/workbench/checkers/jepsen/sets.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/runs/keyed_findings.h"
#include "bruit/workbench/verdict/reasons.h"
#include "bruit/workbench/workloads/workloads.h"

namespace bruit::workbench {
namespace {

std::uint64_t count_ok(const History& history, std::string_view f) {
  return static_cast<std::uint64_t>(std::ranges::count_if(history.ops, [&](const Op& op) {
    return op.type == OpType::ok && op.f == f && !op.process.is_nemesis();
  }));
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

// Programs may read the keys of either checker's results.
void add_keys_of(Workload replaced, const History& history, Edn& map) {
  Edn other;
  try {
    other = check_history(replaced, history).map;
  } catch (const std::invalid_argument&) {
    return;  // Maelstrom's checker has no results for this history.
  }
  EdnMap& own = *map.get_if<EdnMap>();
  for (EdnEntry& entry : other.get_if<EdnMap>()->entries) {
    if (own.find_key(entry.key) == nullptr) own.entries.push_back(std::move(entry));
  }
}

class ElementCheck {
 public:
  ElementCheck(const CheckerChoice& checker, const History& history, const JudgeOptions& options)
      : checker_(checker), history_(history), options_(options) {
    found_.coverage = count_operations(checker.workload, history, options.rigor());
  }

  HistoryFindings run() && {
    jepsen::Conclusion conclusion =
        checker_.workload == AnyWorkload(Workload::lin_kv) ? check_registers() : check_objects();
    found_.map = std::move(conclusion.map);
    found_.reasons = std::move(conclusion.reasons);
    found_.notes = std::move(conclusion.notes);
    if (const auto* workload = std::get_if<JepsenWorkload>(&checker_.workload))
      note_if_nothing_compared(*workload);
    return std::move(found_);
  }

 private:
  // This checker reads the keys itself.
  jepsen::Conclusion check_registers() {
    const NilReads nil_reads = options_.complete ? NilReads::are_checked : NilReads::fit_any_state;
    const LinKvResult& registers = found_.registers.emplace(
        check_lin_kv(history_, nil_reads, options_.initial_value.value_or(Edn())));
    WorkloadResult result{.map = to_edn(registers, history_), .words = {}, .set_full = {}};
    add_ignored_results(Workload::lin_kv, history_, found_.coverage);
    // The registers of Maelstrom are empty at first.
    if (const auto initial = options_.is_of_maelstrom
                                 ? std::nullopt
                                 : find_initial_value(registers, history_, nil_reads)) {
      result.map.get_if<EdnMap>()->set("valid-with-initial-value", *initial);
    }
    Sentences reasons = reasons_of(Workload::lin_kv, result, history_, Speakers());
    return {.map = std::move(result.map), .reasons = std::move(reasons)};
  }

  jepsen::Conclusion check_objects() {
    KeyedFindings keys;
    jepsen::Conclusion only;
    for_each_key(history_, checker_.workload, checker_.keying,
                 [&](const Edn& key, const History& part, std::span<const std::size_t> positions) {
                   const auto* maelstroms = std::get_if<Workload>(&checker_.workload);
                   jepsen::Conclusion conclusion =
                       maelstroms != nullptr
                           ? check_as_maelstrom(*maelstroms, part)
                           : check_as_jepsen(std::get<JepsenWorkload>(checker_.workload), key, part,
                                             positions);
                   if (checker_.replaced) add_keys_of(*checker_.replaced, part, conclusion.map);
                   if (checker_.keying.has_keys()) {
                     keys.add(key, std::move(conclusion));
                   } else {
                     only = std::move(conclusion);
                   }
                 });
    return checker_.keying.has_keys() ? std::move(keys).merged() : std::move(only);
  }

  jepsen::Conclusion check_as_maelstrom(Workload workload, const History& part) {
    WorkloadResult result = check_history(workload, part);
    add_ignored_results(workload, part, found_.coverage);
    add_unverifiable_sends(result.map, found_.coverage);
    found_.paragraphs = result.words;
    Sentences reasons =
        result.words.empty() ? reasons_of(workload, result, part, Speakers()) : Sentences();
    return {.map = std::move(result.map), .reasons = std::move(reasons)};
  }

  jepsen::Conclusion check_as_jepsen(JepsenWorkload workload, const Edn& key, const History& part,
                                     std::span<const std::size_t> positions) {
    switch (workload) {
      case JepsenWorkload::set:
        return check_set(part);
      case JepsenWorkload::set_full:
        return check_full_set(part);
      case JepsenWorkload::counter:
        return jepsen::check_counter_reads(part);
      case JepsenWorkload::bank:
        return check_bank(key, part, positions);
      case JepsenWorkload::mutex:
        return check_mutex(key, part, positions);
      case JepsenWorkload::queue:
        break;
    }
    if (options_.complete) {
      for (std::string& error : jepsen::find_surplus_dequeues(part))
        found_.coverage.add_error(std::move(error));
    }
    return jepsen::check_queue(part);
  }

  jepsen::Conclusion check_set(const History& part) {
    jepsen::Conclusion conclusion = jepsen::check_final_read(part);
    const std::uint64_t reads = count_ok(part, "read");
    if (reads > 1) {
      found_.coverage.add_unchecked(
          "read", "the workload set compares only the last read; set-full compares all",
          Coverage::Doubt::if_complete, reads - 1);
    } else if (validity_of(conclusion.map) == Validity::valid) {
      add_ignored_set_results(part, true, found_.coverage);
    }
    return conclusion;
  }

  // Unless the user chose between Jepsen's two checkers, what `set` rejects is an error too.
  jepsen::Conclusion check_full_set(const History& part) {
    const bool is_strict = checker_.replaced.has_value();
    jepsen::Conclusion conclusion =
        jepsen::check_all_reads(part, is_strict ? jepsen::UnexpectedValues::are_errors
                                                : jepsen::UnexpectedValues::are_ignored);
    const Edn* const unexpected = conclusion.map.at("unexpected-count");
    if (unexpected == nullptr || *unexpected == Edn(0))
      add_ignored_set_results(part, is_strict, found_.coverage);
    return conclusion;
  }

  jepsen::Conclusion check_bank(const Edn& key, const History& part,
                                std::span<const std::size_t> positions) {
    auto [conclusion, totals] = jepsen::check_bank(
        part,
        {.total = options_.total_amount, .allows_negative_balances = options_.negative_balances});
    totals.key = key;
    for (BankTotals::Read& read : totals.reads) read.completed = positions[read.completed];
    found_.banks.push_back(std::move(totals));
    return std::move(conclusion);
  }

  jepsen::Conclusion check_mutex(const Edn& key, const History& part,
                                 std::span<const std::size_t> positions) {
    auto [conclusion, swaps] = jepsen::check_mutex(part);
    swaps.key = key;
    for (RegisterOperation& swap : swaps.operations) {
      swap.invoked = positions[swap.invoked];
      if (swap.completed != RegisterOperation::never) swap.completed = positions[swap.completed];
    }
    (found_.registers ? *found_.registers : found_.registers.emplace())
        .keys.push_back(std::move(swaps));
    return std::move(conclusion);
  }

  // The checkers of sets report this themselves. Jepsen's other checkers would pass such a history.
  void note_if_nothing_compared(JepsenWorkload workload) {
    Coverage& coverage = found_.coverage;
    coverage.must_compare = !options_.workload_only;
    const auto lacks = [&](std::string_view f) {
      return coverage.count > 0 && count_ok(history_, f) == 0;
    };
    if ((workload == JepsenWorkload::counter || workload == JepsenWorkload::bank) &&
        lacks("read")) {
      coverage.nothing_compared = "No read succeeded, so no sum was compared";
    } else if (workload == JepsenWorkload::mutex && lacks("acquire") && lacks("release")) {
      coverage.nothing_compared = "No acquire or release succeeded, so nothing was compared";
    } else if (workload == JepsenWorkload::queue && lacks("enqueue") && lacks("dequeue") &&
               lacks("drain")) {
      coverage.nothing_compared = "No operation on the queue succeeded, so nothing was compared";
    }
  }

  const CheckerChoice& checker_;
  const History& history_;
  const JudgeOptions& options_;
  HistoryFindings found_;
};

}  // namespace

HistoryFindings check_elements(const CheckerChoice& checker, const History& history,
                               const JudgeOptions& options) {
  return ElementCheck(checker, history, options).run();
}

}  // namespace bruit::workbench
