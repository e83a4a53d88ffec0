#include "bruit/workbench/runs/checker_choice.h"

#include <algorithm>

#include "bruit/workbench/checkers/counter_bounds.h"
#include "bruit/workbench/checkers/jepsen/sets.h"

namespace bruit::workbench {
namespace {

bool may_have_keys(Workload workload) {
  return workload == Workload::g_set || workload == Workload::g_counter ||
         workload == Workload::pn_counter || workload == Workload::lin_kv;
}

// A read of a counter with keys, such as [3 10], looks like the read of a set at first.
bool is_counter_with_keys(const History& history) {
  return !find_keying(history, Workload::g_set).by_pair &&
         find_keying(history, Workload::g_counter).by_pair &&
         std::ranges::none_of(history.ops, [&](const Op& op) {
           const auto* list = std::get_if<ElementList>(&op.value);
           if (list == nullptr || op.type != OpType::ok || list->size() != 2) return false;
           const Edn result = history.elements.value((*list)[1]);
           return !result.is_nil() && !whole_number_of(result);
         });
}

JepsenWorkload choose_set_checker(const History& history, Keying keying) {
  bool are_all_final = true;
  for_each_key(history, JepsenWorkload::set, keying,
               [&](const Edn& /*key*/, const History& part, auto /*positions*/) {
                 are_all_final = are_all_final && jepsen::has_only_a_final_read(part);
               });
  return are_all_final ? JepsenWorkload::set : JepsenWorkload::set_full;
}

}  // namespace

CheckerChoice choose_checker(AnyWorkload named, const History& history,
                             const JudgeOptions& options) {
  const auto* const maelstroms = std::get_if<Workload>(&named);
  if (maelstroms == nullptr) return {.workload = named, .keying = find_keying(history, named)};
  Workload workload = *maelstroms;
  if (!may_have_keys(workload)) return {.workload = workload};
  if (workload == Workload::g_set && options.workload.empty() && is_counter_with_keys(history)) {
    workload = Workload::g_counter;
  }
  const Keying keying = find_keying(history, workload);
  if (workload == Workload::lin_kv || options.is_of_maelstrom || has_final_read_phase(history)) {
    return {.workload = workload, .keying = keying};
  }
  return {.workload = workload == Workload::g_set ? choose_set_checker(history, keying)
                                                  : JepsenWorkload::counter,
          .replaced = workload,
          .keying = keying};
}

}  // namespace bruit::workbench
