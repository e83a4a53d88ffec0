#include "bruit/cli/stored/history_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Error.hpp>
#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/stored_run.h"
#include "bruit/checkers/table.h"
#include "bruit/cli/flags/complete_flags.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/hunt/finding_file.h"
#include "bruit/cli/hunt/kept_run.h"

namespace bruit::cli {
namespace {

std::string check_recorded_workload(const std::string& name) {
  try {
    workbench::checker_named(name);
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return {};
}

// A shell removes quotes, so a bare word is a string. JSON's null is nil.
workbench::Edn parse_initial_value(const std::string& text) {
  try {
    workbench::Edn value = workbench::parse_edn(text);
    if (value.get_if<workbench::EdnSymbol>() == nullptr) return value;
    return text == "null" ? workbench::Edn() : workbench::Edn(text);
  } catch (const workbench::EdnError& error) {
    throw CLI::ValidationError(
        "--initial-value",
        fmt::format("expected one EDN value, such as 0, :a or '\"a b\"': {}", error.problem()));
  }
}

// Either name may have the colon of a keyword.
void add_renaming(const std::string& pair, workbench::Renaming& renamed) {
  const auto name_in = [&](const std::string& text) {
    std::string name = text.substr(text.starts_with(':') ? 1 : 0);
    if (name.empty() || name.find_first_of("= \t\"()[]{};") != std::string::npos) {
      throw CLI::ValidationError("--rename",
                                 fmt::format("expected FROM=TO, such as get=read, found {}", pair));
    }
    return name;
  };
  const std::size_t equals = std::min(pair.find('='), pair.size());
  const std::string from = name_in(pair.substr(0, equals));
  const std::string to = name_in(pair.substr(std::min(equals + 1, pair.size())));
  if (renamed.try_emplace(from, to).first->second != to)
    throw CLI::ValidationError("--rename", fmt::format("{} is renamed twice", from));
}

}  // namespace

void add_check_flags(CLI::App& command, CheckFlags& flags) {
  command
      .add_option("-w,--workload", flags.options.workload,
                  fmt::format("Use the checker of this workload: {}. Default: the run's workload, "
                              "or the one that the operations identify",
                              fmt::join(workbench::all_checker_names(), ", ")))
      ->check(check_recorded_workload, "");
  command.add_option("--consistency-models", flags.options.models,
                     "Check transactions against these models, separated by commas. Default: the "
                     "run's models, or strict-serializable");
  command
      .add_option_function<std::string>(
          "--initial-value",
          [&flags](const std::string& text) {
            flags.options.initial_value = parse_initial_value(text);
          },
          "Start each register with this value, in EDN. Default: empty")
      ->type_name("VALUE");
  command
      .add_option("--total-amount", flags.options.total_amount,
                  "Expect this total in each read of a bank. Default: the run's total, or that of "
                  "the first read")
      ->type_name("N");
  command.add_flag("--negative-balances", flags.options.negative_balances,
                   "Allow overdrafts in a bank");
  command.add_flag("--linearizable", flags.options.linearizable,
                   "Reject stale reads of a set, as Jepsen's set-full does with :linearizable?");
  command
      .add_option_function<std::vector<std::string>>(
          "--rename",
          [&flags](const std::vector<std::string>& pairs) {
            for (const std::string& pair : pairs) add_renaming(pair, flags.options.renamed);
          },
          "Read the operation FROM as TO, for example get=read,put=write. May be repeated")
      ->type_name("FROM=TO")
      ->delimiter(',')
      ->allow_extra_args(false);
  command.add_flag_callback(
      "--pairs-are-values", [&flags] { flags.options.pairs = workbench::Pairs::are_values; },
      "Treat a value of two items as one value, and not as [key value]");
  add_complete_flags(command, flags.options.complete);
  command.add_flag("--workload-only", flags.options.workload_only,
                   "Let the workload's checker alone decide, as Knossos and Elle do: ignore :stats "
                   "and :availability");
  command.add_option(
      "--availability", flags.availability,
      "Require this share of operations to succeed: total, or a fraction from 0 to 1");
}

workbench::Judgement check_history_or_run(const std::filesystem::path& path,
                                          const CheckFlags& flags) {
  workbench::JudgeOptions options = flags.options;
  if (!flags.availability.empty()) options.availability = parse_availability(flags.availability);
  try {
    return workbench::judge_history_or_run(path, std::move(options));
  } catch (const workbench::HistoryError&) {
    if (!is_readable_finding(path)) throw;
    throw CLI::ValidationError(
        fmt::format("{} is a finding, and not a run. `{}` runs it, and names the run's directory.",
                    path.string(), replay_command_for(path, {})));
  }
}

}  // namespace bruit::cli
