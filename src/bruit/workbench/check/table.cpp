#include "bruit/workbench/check/table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <stdexcept>

#include "bruit/workbench/check/lookalikes.h"
#include "bruit/workbench/check/reasons.h"
#include "bruit/workbench/check/counter/row.h"
#include "bruit/workbench/check/objects/row.h"
#include "bruit/workbench/check/register/register_reasons.h"
#include "bruit/workbench/check/register/row.h"
#include "bruit/workbench/check/set/row.h"
#include "bruit/workbench/check/txn/row.h"
#include "bruit/workbench/check/objects/key_value.h"

namespace bruit::workbench {
namespace {

Fit clear_if(bool holds) { return holds ? Fit::clear : Fit::none; }
Fit possible_if(bool holds) { return holds ? Fit::possible : Fit::none; }

std::vector<Checker> make_table() {
  constexpr auto maelstrom = Checker::Origin::maelstrom;
  return {
      {.name = "broadcast",
       .origin = maelstrom,
       .operations = {"broadcast", "add", "read"},
       .fit = [](const Survey& survey) { return clear_if(survey.has({"broadcast"})); },
       .check = rows::check_values,
       .cover = rows::cover_values,
       .explain = rows::explain_values},
      {.name = "echo",
       .origin = maelstrom,
       .operations = {"echo"},
       .fit = [](const Survey& survey) { return clear_if(survey.has({"echo"})); },
       .check = rows::check_echoes,
       .explain = echo_reasons},
      {.name = "unique-ids",
       .origin = maelstrom,
       .operations = {"generate"},
       .fit = [](const Survey& survey) { return clear_if(survey.has({"generate"})); },
       .check = rows::check_ids,
       .cover = rows::cover_ids,
       .explain = unique_ids_reasons},
      {.name = "g-set",
       .origin = maelstrom,
       .operations = {"broadcast", "add", "read"},
       .keys = Keys::of_collections,
       .flags = {"--linearizable"},
       .fit = rows::fit_of_set,
       .reconsider = rows::tell_set_from_counters,
       .choose_jepsen_rules = rows::choose_set_rules,
       .describe_lookalike = describe_set_lookalike,
       .check = rows::check_values,
       .cover = rows::cover_values,
       .explain = rows::explain_values},
      {.name = "g-counter",
       .origin = maelstrom,
       .operations = {"add", "read"},
       .keys = Keys::of_values,
       .needs_final_reads = true,
       .fit =
           [](const Survey& survey) {
             return clear_if(survey.has({"add"}) && survey.reads_number && !survey.adds_negative);
           },
       .choose_jepsen_rules = rows::choose_counter_rules,
       .check = rows::check_final_sums,
       .cover = rows::cover_final_sums,
       .explain = rows::explain_final_sums,
       .has_pictures = true},
      {.name = "pn-counter",
       .origin = maelstrom,
       .operations = {"add", "read"},
       .keys = Keys::of_values,
       .needs_final_reads = true,
       .fit =
           [](const Survey& survey) {
             return clear_if(survey.reads_number && survey.adds_negative);
           },
       .choose_jepsen_rules = rows::choose_counter_rules,
       .check = rows::check_final_sums,
       .cover = rows::cover_final_sums,
       .explain = rows::explain_final_sums,
       .has_pictures = true},
      {.name = "lin-kv",
       .aliases = {"register", "cas-register"},
       .origin = maelstrom,
       .operations = {"read", "write", "cas"},
       .keys = Keys::of_registers,
       .flags = {"--initial-value"},
       .fit =
           [](const Survey& survey) {
             return clear_if(survey.has({"write", "cas"}));
           },
       .describe_lookalike = describe_register_lookalike,
       .check = rows::check_registers,
       .cover = rows::cover_registers,
       .explain = register_reasons,
       .has_pictures = true},
      {.name = "kafka",
       .origin = maelstrom,
       .operations = {"send", "poll", "txn", "assign", "subscribe", "crash",
                      "debug-topic-partitions"},
       .compared = {"poll", "txn"},
       .idle = "No poll succeeded, so no message was compared",
       .fit =
           [](const Survey& survey) {
             return clear_if(survey.has({"send", "poll"}) || survey.has_micro_op({"send", "poll"}));
           },
       .check = rows::check_log,
       .cover = rows::cover_log,
       .explain = abridged_reasons},
      {.name = "txn-list-append",
       .origin = maelstrom,
       .operations = {"txn"},
       .flags = {"--consistency-models"},
       .transactions = txn::Values::lists,
       .fit = [](const Survey& survey) { return clear_if(survey.has_micro_op({"append"})); },
       .check = rows::check_list_transactions,
       .explain = abridged_reasons},
      {.name = "txn-rw-register",
       .origin = maelstrom,
       .operations = {"txn"},
       .flags = {"--consistency-models"},
       .transactions = txn::Values::registers,
       .fit = [](const Survey& survey) { return clear_if(survey.has_micro_op({"w"})); },
       .check = rows::check_register_transactions,
       .explain = abridged_reasons},
      {.name = "set",
       .operations = {"add", "read"},
       .keys = Keys::of_collections,
       .check = rows::check_last_read,
       .cover = rows::cover_last_read},
      {.name = "set-full",
       .operations = {"add", "read"},
       .keys = Keys::of_collections,
       .flags = {"--linearizable"},
       .check = rows::check_every_read,
       .cover = rows::cover_every_read},
      {.name = "counter",
       .operations = {"add", "read"},
       .keys = Keys::of_values,
       .compared = {"read"},
       .idle = "No read succeeded, so no sum was compared",
       .check = rows::check_sums,
       .cover = rows::cover_sums,
       .has_pictures = true},
      {.name = "bank",
       .operations = {"transfer", "read"},
       .keys = Keys::of_collections,
       .flags = {"--total-amount", "--negative-balances"},
       .compared = {"read"},
       .idle = "No read succeeded, so no sum was compared",
       .fit = [](const Survey& survey) { return possible_if(survey.has({"transfer"})); },
       .check = rows::check_bank,
       .cover = rows::cover_bank,
       .has_pictures = true},
      {.name = "mutex",
       .operations = {"acquire", "release"},
       .keys = Keys::of_values,
       .compared = {"acquire", "release"},
       .idle = "No acquire or release succeeded, so nothing was compared",
       .fit =
           [](const Survey& survey) {
             return possible_if(survey.has({"acquire", "release"}));
           },
       .check = rows::check_mutex,
       .cover = rows::cover_mutex,
       .has_pictures = true},
      {.name = "queue",
       .operations = {"enqueue", "dequeue", "drain"},
       .keys = Keys::of_values,
       .compared = {"enqueue", "dequeue", "drain"},
       .idle = "No operation on the queue succeeded, so nothing was compared",
       .fit =
           [](const Survey& survey) {
             if (survey.has({"enqueue"}) && survey.has({"dequeue"})) return Fit::clear;
             return possible_if(survey.has({"enqueue", "dequeue"}));
           },
       .check = rows::check_queue,
       .cover = rows::cover_queue},
      {.name = "key-value",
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
             return check_key_value(subject.history, subject.options.initial_value.value_or(Edn()));
           },
       .cover = [](const Subject& subject, const CheckResult&,
                   Coverage& coverage) { cover_key_value(subject.history, coverage); },
       .has_pictures = true},
  };
}

}  // namespace

std::span<const Checker> all_checkers() {
  static const std::vector<Checker> table = make_table();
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

CheckResult check_history(Workload workload, const History& history, std::string_view models) {
  const JudgeOptions options{.workload = std::string(to_string(workload)),
                             .models = std::string(models),
                             .is_of_maelstrom = true};
  return checker_named(options.workload).check({history, options});
}

Sentences reasons_of(Workload workload, const CheckResult& result, const History& history,
                     const Speakers& speakers) {
  return checker_named(to_string(workload)).explain(result, history, speakers);
}

}  // namespace bruit::workbench
