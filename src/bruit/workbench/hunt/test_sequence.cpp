#include "bruit/workbench/hunt/test_sequence.h"

#include <algorithm>

#include "bruit/workbench/hunt/aimed_cases.h"
#include "bruit/workbench/hunt/draw_case.h"

namespace bruit::workbench {
namespace {

// The places repeat in a cycle. A quarter of them go to a pilot and three crashes.
constexpr std::uint64_t sequence_cycle = 16;
constexpr std::uint64_t aimed_every = 4;
constexpr std::uint64_t pilot_place = 1;
// Crossing transactions cost as much as ten other tests of a node, but little more than the start
// of a server.
constexpr std::uint64_t crossing_place = 2;

}  // namespace

bool TestSequence::awaits_pilot() const {
  const std::uint64_t place = next_.place % sequence_cycle;
  return has_aimed_crashes(plan_) && place % aimed_every == pilot_place && place != pilot_place &&
         noted_.place <= next_.place - place + pilot_place;
}

std::optional<HuntCase> TestSequence::aimed_test() const {
  const std::uint64_t place = next_.place % sequence_cycle;
  if (has_crossing_transactions(plan_) &&
      (plan_.sockets ? place % aimed_every : place) == crossing_place) {
    return draw_crossing_transactions(plan_, next_.place);
  }
  if (!has_aimed_crashes(plan_) || place % aimed_every != pilot_place) return std::nullopt;
  if (place == pilot_place) return draw_pilot(plan_, next_.place);
  const std::uint64_t index = place / aimed_every - 1;
  return index < crashes_.size() ? std::optional(crashes_[index]) : std::nullopt;
}

std::optional<HuntCase> TestSequence::next() {
  if (awaits_pilot()) return std::nullopt;
  std::optional<HuntCase> test = aimed_test();
  if (!test) test = draw_case(plan_, next_.drawn++);
  ++next_.place;
  if (test->time != HuntTime::real_threads) pending_.push_back(next_);
  return test;
}

void TestSequence::note_outcome(const HuntCase& test, const TestOutcome& outcome) {
  if (test.time == HuntTime::real_threads || pending_.empty()) return;
  noted_ = pending_.front();
  pending_.pop_front();
  if (test.aim == HuntCase::Aim::pilot) crashes_ = aim_crashes(plan_, test, outcome.successes);
}

void TestSequence::rewind(std::uint64_t drawn_min) {
  pending_.clear();
  noted_.drawn = std::max(noted_.drawn, drawn_min);
  next_ = noted_;
}

}  // namespace bruit::workbench
