#include "bruit/search/test_sequence.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "bruit/search/draw_case.h"
#include "bruit/search/summary/direct_stores.h"

namespace bruit::workbench {
namespace {

// Without faults a round is only its pilot, and so many pilots take its place.
constexpr std::uint64_t pilots_without_faults = 20;

std::size_t index_of(SearchStage stage) { return static_cast<std::size_t>(stage); }

}  // namespace

TestSequence::TestSequence(const HuntPlan& plan)
    : state_(plan), has_passed_pilot_(plan.has_passed_pilot) {}

bool TestSequence::awaits_outcome(const StageRow& row) const {
  if (row.awaits == StageRow::Awaits::nothing) return false;
  return std::ranges::any_of(slots_, [&](const Slot& slot) {
    const bool is_needed =
        row.awaits == StageRow::Awaits::all || (slot.row != nullptr && is_pilot(slot.row->stage));
    return slot.is_awaited && is_needed;
  });
}

void TestSequence::plan_row(const StageRow& row) {
  std::vector<PlannedTest> tests = row.plan(state_);
  std::erase_if(tests,
                [&](const PlannedTest& test) { return is_of_other_shard(state_, row, test); });
  std::uint64_t& first = first_planned_.at(index_of(row.stage));
  const bool is_late_opening =
      row.stage == SearchStage::opening && state_.shape.has_late_opening && first == 0;
  if (state_.round == 0 || is_late_opening) first += tests.size();
  for (PlannedTest& test : tests) {
    if (test && interleaved_ < state_.shape.interleaved && row.stage != SearchStage::again) {
      slots_.emplace_back();
      ++interleaved_;
      ++state_.planned;
    }
    const std::size_t turn = take_turn(state_, row, test);
    slots_.push_back({&row, std::move(test), turn});
    ++state_.planned;
  }
  std::stable_sort(slots_.begin() + static_cast<std::ptrdiff_t>(next_), slots_.end(),
                   [](const Slot& one, const Slot& other) { return one.turn < other.turn; });
}

void TestSequence::plan_round() {
  for (; next_row_ < stage_rows().size(); ++next_row_) {
    const StageRow& row = stage_rows()[next_row_];
    if (!row.applies(state_)) continue;
    if (awaits_outcome(row)) return;
    plan_row(row);
  }
}

// A round with a pilot begins only when the previous one has ended. So the outcome of that pilot
// belongs to the current round.
std::optional<HuntCase> TestSequence::next() {
  while (true) {
    plan_round();
    if (next_ == slots_.size()) {
      const bool is_running = std::ranges::any_of(slots_, &Slot::is_awaited);
      if (next_row_ < stage_rows().size() || (is_running && state_.subject->has_pilots())) {
        return std::nullopt;
      }
      state_.begin_next_round();
      next_row_ = interleaved_ = 0;
      continue;
    }
    Slot& slot = slots_[next_++];
    slot.is_awaited = slot.row == nullptr || slot.row->applies(state_);
    if (!slot.is_awaited) continue;
    HuntCase test = slot.make ? slot.make() : draw_case(state_.plan, drawn_++);
    if (!test.aims.empty()) test.stage = slot.row->stage;
    slot.is_awaited = test.time != HuntTime::real_threads;
    slot.drawn = drawn_;
    return test;
  }
}

bool TestSequence::is_fragile(const HuntCase& test, const TestOutcome& outcome) const {
  return is_pilot(test.stage) && !has_passed_pilot_ && state_.subject->is_fragile(outcome);
}

void TestSequence::note_outcome(const HuntCase& test, const TestOutcome& outcome,
                                HuntProgress& progress) {
  if (test.time == HuntTime::real_threads || is_fragile(test, outcome)) return;
  for (bool is_own = false; !is_own && next_ > 0; --next_, slots_.pop_front()) {
    is_own = slots_.front().is_awaited;
    if (is_own) noted_drawn_ = slots_.front().drawn;
  }
  if (test.stage == SearchStage::blind) {
    progress.rounds.awaits_blind_test = outcome.was_merely_stopped();
    const Verdict::Finding* const blind = outcome.record.verdict.find(finding_kinds::blind_check);
    if (blind != nullptr && blind->severity == Severity::doubt)
      progress.rounds.blind_check = outcome.why;
  } else if (is_pilot(test.stage)) {
    note_pilot(test, outcome, progress.rounds);
  } else if (!test.aims.empty()) {
    state_.observe_strike(test, outcome);
  } else if (test.stage == SearchStage::races) {
    state_.observe_further_pilot(test, outcome);
  }
  plan_round();
  if (is_pilot(test.stage) && state_.round == 0) {
    progress.rounds.awaits_blind_test = first_planned_.at(index_of(SearchStage::blind)) > 0;
  }
  note_plans(progress);
}

void TestSequence::note_pilot(const HuntCase& pilot, const TestOutcome& outcome,
                              RoundProgress& progress) {
  has_passed_pilot_ = has_passed_pilot_ || outcome.kind == TestOutcome::Kind::passed;
  state_.observe_pilot(pilot, outcome);
  if (state_.round > 0) return;
  progress.load_length = outcome.record.seen.application.load_length;
  progress.why_not_repeatable = outcome.record.repeatability.obstacle;
  progress.has_omitted_packets = outcome.record.seen.has_omitted_packets;
  progress.files = outcome.record.seen.application.files.project;
  if (const auto& application = state_.plan.application)
    progress.direct_stores = direct_stores_of(*application, outcome.record.seen.packets);
  if (!state_.pilot) return;
  progress.unraced = state_.pilot->unraced;
  progress.has_rival_segments = has_rival_segments(*state_.pilot);
  for (const auto& [site, moments] : state_.pilot->moments) {
    if (site.place == StrikePlace::packet) ++progress.packet_groups;
    if (site.place == StrikePlace::request) ++progress.request_groups;
    if (site.place == StrikePlace::call || site.place == StrikePlace::errors)
      ++progress.call_groups;
    if (site.place == StrikePlace::move) ++progress.dependencies;
    if (site.place == StrikePlace::between && !site.group.empty()) ++progress.held_groups;
    if (site.place == StrikePlace::change || site.place == StrikePlace::sync)
      progress.disk_calls += moments.size();
  }
}

void TestSequence::note_reach(RoundProgress& progress) const {
  constexpr auto places = std::to_array<std::pair<StrikePlace, std::string_view>>(
      {{StrikePlace::packet, "packets"},
       {StrikePlace::segment, "segments that could be late"},
       {StrikePlace::request, "moments for a race"},
       {StrikePlace::pair, "moments for an overlap"},
       {StrikePlace::call, "requests that could be refused"},
       {StrikePlace::between, "moments for an outage between requests"},
       {StrikePlace::change, "changes of files"},
       {StrikePlace::sync, "syncs"},
       {StrikePlace::setup, "moments of `setup`"}});
  progress.reach.clear();
  for (const auto& [place, name] : places) {
    const auto [struck, all] = state_.moments.count(state_.plan, *state_.pilot, place);
    if (all > 0) progress.reach.push_back({name, struck, all});
  }
  const auto [struck, all] = state_.second_faults.count();
  if (struck > 0) progress.reach.push_back({"moments for a second fault", struck, all});
}

// Until the other stages have ended, the last two rows count with as many tests as they may have.
void TestSequence::note_plans(HuntProgress& progress) {
  const bool is_planned = next_row_ == stage_rows().size();
  progress.rounds.finished = state_.round + (is_planned && slots_.empty() ? 1 : 0);
  if (is_planned && slots_.empty() && state_.pilot && state_.shape.is_exhaustive) {
    note_reach(progress.rounds);
  }
  std::array planned = first_planned_;
  if (state_.round == 0 && !is_planned) {
    planned.at(index_of(SearchStage::again)) = second_faults_max(state_);
    planned.at(index_of(SearchStage::races)) += further_late_tests_max(state_);
  }
  planned.at(index_of(SearchStage::blind)) = 0;  // It counts as no test of the search.
  for (std::size_t i = 0; i < planned.size(); ++i) progress.stages.at(i).planned = planned.at(i);
  if (!state_.shape.is_exhaustive) return;
  const std::uint64_t size = std::accumulate(planned.begin(), planned.end(), std::uint64_t{0});
  first_round_size_ = size == 1 && !state_.plan.divides_rounds() ? pilots_without_faults : size;
  if (has_passed_pilot_) progress.rounds.size = *first_round_size_;
}

void TestSequence::rewind(std::uint64_t drawn_min) {
  for (Slot& slot : slots_) slot.is_awaited = true;
  next_ = 0;
  drawn_ = noted_drawn_ = std::max(noted_drawn_, drawn_min);
}

}  // namespace bruit::workbench
