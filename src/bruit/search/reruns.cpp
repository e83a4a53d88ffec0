#include "bruit/search/reruns.h"

#include <deque>

namespace bruit::workbench {
namespace {

// Whether one has failed `tries` times and no test before it can do so.
bool is_decided(std::span<const Reruns::Tally> tallies, std::uint32_t tries) {
  for (const Reruns::Tally& tally : tallies) {
    if (tally.failed == tries) return true;
    if (tally.failed == tally.runs) return false;
  }
  return false;
}

}  // namespace

bool Reruns::has_failed(const TestOutcome& outcome) const {
  return failures_.empty() ? outcome.has_violation() : outcome.shows_one_of(failures_);
}

Reruns::Tally Reruns::repeat(const HuntCase& test, std::uint32_t times) {
  return run_all({&test, 1}, times, times, [] { return false; }).front();
}

std::vector<Reruns::Tally> Reruns::run_all(std::span<const HuntCase> tests, std::uint32_t at_once,
                                           std::uint32_t tries,
                                           const std::function<bool()>& is_over) {
  std::vector<Tally> tallies(tests.size());
  std::deque<std::size_t> waiting;
  for (std::size_t i = 0; i < tests.size(); ++i) waiting.insert(waiting.end(), at_once, i);
  while (trials_.pending() + waiting.size() > 0 && !trials_.must_stop() &&
         !is_decided(tallies, tries) && !is_over()) {
    for (; !waiting.empty(); waiting.pop_front()) {
      const HuntCase& test = tests[waiting.front()];
      if (trials_.running() >= trials_.jobs().undisturbed_width(test.time)) break;
      trials_.start({.test = test, .tag = waiting.front()});
    }
    std::optional<Trial> trial = trials_.next();
    if (!trial) continue;
    ++trials_.progress().runs;
    Tally& tally = tallies[trial->tag];
    ++tally.runs;
    if (!has_failed(trial->outcome)) continue;
    ++tally.failed;
    tally.outcome = std::move(trial->outcome);
    const bool goes_on = tally.runs == at_once && tally.failed == at_once;
    if (goes_on) waiting.insert(waiting.begin(), tries - at_once, trial->tag);
  }
  if (trials_.pending() > 0) trials_.cancel();
  return tallies;
}

}  // namespace bruit::workbench
