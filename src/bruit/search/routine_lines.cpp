#include "bruit/search/routine_lines.h"

#include <algorithm>
#include <utility>

#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench {
namespace {

std::set<FaultKind> kinds_in_schedule(const HuntCase& test) {
  std::set<FaultKind> kinds;
  for (const TimedFault& timed : test.scenario.faults) {
    const FaultStep step = step_of(timed.fault);
    if (step.role != FaultStep::Role::end) kinds.insert(step.kind);
  }
  return kinds;
}

}  // namespace

void RoutineLines::add(const HuntCase& test, const TestOutcome& outcome) {
  const Verdict& verdict = outcome.record.verdict;
  if (verdict.validity() != Validity::valid) return;
  for (const QuotedLine& line : verdict.story.log) {
    if (line.time.empty() || line.host.empty()) continue;
    lines_[kinds_in_schedule(test)].add(line.host, line.text, {});
  }
}

// The gap that stands for the repetitions of a line goes with that line.
void RoutineLines::remove_from(std::vector<QuotedLine>& log, const HuntCase& test) const {
  const std::set<FaultKind> kinds = kinds_in_schedule(test);
  bool is_routine = false;
  for (QuotedLine& line : std::exchange(log, {})) {
    if (!line.time.empty() || line.host.empty()) {
      is_routine = std::ranges::any_of(lines_, [&](const auto& known) {
        return std::ranges::includes(kinds, known.first) &&
               known.second.contains(line.host, line.text);
      });
    }
    if (!is_routine) log.push_back(std::move(line));
  }
}

}  // namespace bruit::workbench
