#include "bruit/checkers/table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <stdexcept>

#include "bruit/checkers/rows.h"

namespace bruit::workbench {
namespace {

JudgeOptions options_of_test(Workload workload, std::string_view models) {
  return {.workload = std::string(to_string(workload)),
          .models = std::string(models),
          .is_of_maelstrom = true};
}

}  // namespace

std::span<const Checker> all_checkers() {
  static const std::vector<Checker> table{
      rows::broadcast_checker(),       rows::echo_checker(),      rows::unique_ids_checker(),
      rows::g_set_checker(),           rows::g_counter_checker(), rows::pn_counter_checker(),
      rows::lin_kv_checker(),          rows::kafka_checker(),     rows::txn_list_append_checker(),
      rows::txn_rw_register_checker(), rows::set_checker(),       rows::set_full_checker(),
      rows::counter_checker(),         rows::bank_checker(),      rows::mutex_checker(),
      rows::queue_checker(),           rows::key_value_checker(), rows::application_checker(),
  };
  return table;
}

std::vector<std::string> all_checker_names() {
  std::vector<std::string> names;
  for (const Checker& checker : all_checkers()) names.emplace_back(checker.name);
  return names;
}

const Checker* find_checker(std::string_view name) {
  for (const Checker& checker : all_checkers()) {
    if (checker.name == name || is_among(checker.aliases, name)) return &checker;
  }
  return nullptr;
}

const Checker& checker_named(std::string_view name) {
  if (const Checker* const checker = find_checker(name)) return *checker;
  throw std::invalid_argument(fmt::format("{} is not a workload that bruit can check; it has {}",
                                          name, fmt::join(all_checker_names(), ", ")));
}

CheckResult check_history(Workload workload, const History& history, std::string_view models,
                          Rigor rigor) {
  JudgeOptions options = options_of_test(workload, models);
  options.complete = rigor == Rigor::complete;
  return checker_named(to_string(workload)).check({history, options});
}

CheckResult find_proofs(Workload workload, const History& history, std::string_view models) {
  const auto prove = checker_named(to_string(workload)).prove;
  if (prove == nullptr) return {};
  CheckResult result = prove({history, options_of_test(workload, models)});
  result.has_only_proofs = true;
  return result;
}

Sentences reasons_of(Workload workload, const CheckResult& result, const History& history,
                     const Speakers& speakers) {
  return checker_named(to_string(workload)).explain(result, history, speakers);
}

}  // namespace bruit::workbench
