#include "bruit/search/summary/search_summary.h"

namespace bruit::workbench {

void SearchSummary::add(const TestOutcome& outcome) {
  ++runs;
  if (outcome.kind == TestOutcome::Kind::undecided) ++undecided;
  std::set<std::string> counted;  // kinds and identities
  for (const auto& [kind, identity, gist, fault] : outcome.ignored) {
    if (counted.insert(kind).second) ++ignored[kind];
    if (!gist.empty() && counted.insert(identity).second) add(identity, {kind, gist, 1, {fault}});
  }
  remarks.add_test(outcome.remarks, outcome.record.seen.application.never_held);
}

void SearchSummary::add(const SearchSummary& other) {
  runs += other.runs;
  undecided += other.undecided;
  without_faults += other.without_faults;
  with_faults += other.with_faults;
  with_only_idle_faults += other.with_only_idle_faults;
  long_tests += other.long_tests;
  for (std::size_t kind = 0; kind < with_fault.size(); ++kind) {
    with_fault.at(kind) += other.with_fault.at(kind);
  }
  for (const auto& [kind, tests] : other.ignored) ignored[kind] += tests;
  for (const auto& [identity, failure] : other.ignored_failures) add(identity, failure);
  remarks.add(other.remarks);
}

void SearchSummary::add(const std::string& identity, const Ignored& failure) {
  if (ignored_failures.size() >= Ignored::count_max && !ignored_failures.contains(identity)) return;
  Ignored& sum =
      ignored_failures.try_emplace(identity, Ignored{failure.kind, failure.gist}).first->second;
  sum.runs += failure.runs;
  sum.faults.insert(failure.faults.begin(), failure.faults.end());
}

}  // namespace bruit::workbench
