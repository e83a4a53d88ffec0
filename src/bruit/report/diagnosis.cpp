#include "bruit/report/diagnosis.h"

#include <fmt/format.h>

#include <optional>
#include <stdexcept>
#include <system_error>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/table.h"
#include "bruit/checkers/validity.h"
#include "bruit/report/read_run.h"

namespace bruit::workbench::report {
namespace {

std::optional<Validity> stated_validity(const Edn& results) {
  const Edn* const valid = results.at("valid?");
  if (valid == nullptr) return std::nullopt;
  if (*valid == Edn(true)) return Validity::valid;
  return *valid == Edn(false) ? Validity::invalid : Validity::unknown;
}

// The checkers of transactions keep no History, and accept forms that History cannot hold. The
// page then has no charts.
History history_for_charts(const std::filesystem::path& file) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(file, ignored)) return {};
  try {
    return read_history_file(file.string());
  } catch (const HistoryError&) {
    return {};
  }
}

}  // namespace

RunRecord read_checked_run(const std::filesystem::path& path, const std::filesystem::path& history,
                           const Judgement& judgement, const Bounds& bounds) {
  RunRecord record = read_run_with_history(
      path, judgement.history ? *judgement.history : history_for_charts(history), bounds);
  record.workload = judgement.workload;
  return record;
}

Judgement diagnose(const RunRecord& record) {
  const Edn* const result = record.results.at("workload");
  const bool may_have_failed =
      result == nullptr ? record.passed != true : stated_validity(*result) == Validity::invalid;
  const Checker* const checker = find_checker(record.workload);
  if (checker == nullptr || !checker->has_pictures || !may_have_failed) return {};
  const JudgeOptions options{.workload = record.workload, .is_of_maelstrom = true};
  try {
    return {.pictures = checker->check({record.history, options}).pictures};
  } catch (const std::invalid_argument& error) {
    return {.notes = {fmt::format("The operations cannot be drawn: {}.", error.what())}};
  }
}

std::string describe_validity(const Edn& results) {
  const auto validity = stated_validity(results);
  if (!validity) return "unknown";
  if (validity == Validity::valid) return "valid";
  std::vector<std::string> failed;
  for (const auto& [name, section] : results.get_if<EdnMap>()->entries) {
    if (stated_validity(section).value_or(Validity::valid) != Validity::valid) {
      failed.push_back(excerpt(to_string(name)));
    }
  }
  return fmt::format("{}{}", validity == Validity::invalid ? "INVALID" : "unknown",
                     failed.empty() ? "" : ", because of " + enumerate(failed));
}

std::string describe_disagreement(const Edn& stored, const Edn& checked) {
  const auto before = stated_validity(stored);
  const auto now = stated_validity(checked);
  if (!before || !now || before == now) return {};
  return fmt::format(
      "The verdicts differ. The stored verdict is {}. The verdict of bruit's check is {}. The run "
      "may have used other checkers or other settings.",
      describe_validity(stored), describe_validity(checked));
}

}  // namespace bruit::workbench::report
