#include "bruit/search/stages.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <limits>
#include <utility>

#include "bruit/core/fnv.h"
#include "bruit/core/mix.h"
#include "bruit/search/aims/opening.h"
#include "bruit/search/aims/strike.h"
#include "bruit/search/crossing_cases.h"
#include "bruit/search/draw_faults.h"
#include "bruit/search/subjects/cluster_subject.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

using PlannedTests = std::vector<PlannedTest>;

// The streams of the opening and of the other strikes. Those of pilots lie below.
constexpr std::uint64_t opening_stream = 2 * first_aimed_stream;
constexpr std::uint64_t strike_stream = 3 * first_aimed_stream;

bool has_pilots(const SearchState& state) { return state.subject->has_pilots(); }
bool has_faults(const SearchState& state) {
  return state.plan.can_aim() && !state.plan.faults.empty();
}
bool has_aged_pilots(const SearchState& state) { return state.subject->has_aged_pilots(); }
bool is_filled(const SearchState& state) { return state.shape.filled_size > 0; }
bool has_crossings(const SearchState& state) {
  return state.plan.can_aim() && has_transactions(state.plan.workload);
}

// The tests of this round whose fault no healthy system has.
std::size_t count_of_outages(const SearchState& state) {
  return static_cast<std::size_t>(std::ranges::count_if(
      state.struck, [](const HuntCase& test) { return !needs_sockets(test.aims.front().kind); }));
}

PlannedTests planned(std::vector<HuntCase> tests) {
  PlannedTests result;
  for (HuntCase& test : tests) result.emplace_back([made = std::move(test)] { return made; });
  return result;
}

// Two aims can give the same test, which runs only once.
PlannedTests planned_once(SearchState& state, std::vector<HuntCase> tests) {
  std::erase_if(tests, [&](const HuntCase& test) {
    const bool is_known = std::ranges::any_of(state.struck, [&](const HuntCase& each) {
      return each.seed == test.seed && each.scenario == test.scenario;
    });
    if (!is_known) state.struck.push_back(test);
    return is_known;
  });
  return planned(std::move(tests));
}

// A change costs about so many events on each node of a cluster that is not unusually busy.
bool can_afford(const HuntPlan& plan, std::uint32_t changes) {
  constexpr std::uint64_t events_per_change = 50;
  const std::uint64_t in_window = std::min<std::uint64_t>(changes, event_window / aged_change_gap);
  return !plan.event_limit || in_window * events_per_change * plan.nodes_most <= *plan.event_limit;
}

// Of every four rounds, the second has the first age, and the third a first start. The second age
// costs ten times as much, so only one round in sixteen has it.
PlannedTests plan_other_pilot(SearchState& state) {
  constexpr std::uint64_t often = 4;
  constexpr std::uint64_t seldom = 16;
  const HuntPlan& plan = state.plan;
  PilotShape shape{.changes =
                       state.round % often == 1 ? aged_changes.front() : aged_changes.back()};
  if (state.round % often == 2 && !plan.syncs_first && !crash_kinds_of(plan).empty()) {
    shape = {.starts_anew = true};
  } else if ((state.round % often != 1 && state.round % seldom != 3) ||
             !can_afford(plan, shape.changes)) {
    return {};
  }
  return {[&plan, number = number_in_round(state.round, 0), shape] {
    return draw_cluster_pilot(plan, number, shape);
  }};
}

PlannedTests plan_pilot(SearchState& state) {
  const std::uint64_t number = state.subject->pilot_number(state.round);
  return {[&subject = *state.subject, number] { return subject.draw_pilot(number); }};
}

// Such a test costs as much as ten others of a node, but little more than the start of a server. It
// has no fault, so a search for named faults has few of them.
PlannedTests plan_crossings(SearchState& state) {
  constexpr std::uint64_t first_place = 2;
  constexpr std::uint64_t frequent_gap = 4;
  const HuntPlan& plan = state.plan;
  const bool are_frequent = plan.sockets && (!plan.are_faults_requested || plan.faults.empty());
  PlannedTests tests;
  for (std::uint64_t place = first_place; place < cluster_round_size;
       place += are_frequent ? frequent_gap : cluster_round_size) {
    tests.emplace_back([&plan, number = number_in_round(state.round, place)] {
      return draw_crossing_transactions(plan, number);
    });
  }
  return tests;
}

PlannedTests plan_blind_test(SearchState& state) {
  if (state.round > 0 || !state.pilot) return {};
  std::optional<HuntCase> test = state.subject->blind_test(state.pilot->test);
  return test ? planned({*std::move(test)}) : PlannedTests();
}

// Which server leads is known only from a run of the opening's own load.
bool has_pilot_of_opening(const SearchState& state) {
  return state.plan.has_servers && has_faults(state);
}

PlannedTests plan_pilot_of_opening(SearchState& state) {
  std::optional<Pilot> pilot = state.subject->pilot_of_opening(nullptr, state.round);
  if (!pilot || pilot->test.nodes == 1) return {};
  pilot->test.stage = SearchStage::pilot;
  return planned({std::move(pilot->test)});
}

Opening draw_opening(const SearchSubject& subject, const Pilot* latest, std::uint64_t round) {
  Random random(subject.plan().seed, opening_stream + round);
  const std::optional<Pilot> pilot = subject.pilot_of_opening(latest, round);
  Opening opening = pilot ? opening_tests(subject, *pilot, random) : Opening();
  // Without lanes, the rest of the opening has no other tests with which it could take turns.
  if (subject.round_shape().order == RoundShape::Order::rows) {
    std::ranges::move(std::exchange(opening.rest, {}), std::back_inserter(opening.first));
  }
  return opening;
}

// An opening that repeats no run must follow the time scale, as the random tests do.
PlannedTests plan_opening(SearchState& state) {
  Opening opening =
      draw_opening(*state.subject, state.opened ? &*state.opened : nullptr, state.round);
  state.rest_of_opening = std::move(opening.rest);
  if (state.opened) return planned_once(state, std::move(opening.first));
  PlannedTests result;
  for (std::size_t i = 0; i < opening.first.size(); ++i) {
    result.emplace_back([&subject = *state.subject, round = state.round, i] {
      return draw_opening(subject, nullptr, round).first.at(i);
    });
  }
  return result;
}

PlannedTests plan_rest_of_opening(SearchState& state) {
  return planned_once(state, std::move(state.rest_of_opening));
}

// A round that is not exhaustive has `share` such tests.
PlannedTests aim_at(SearchState& state, SiteFilter filter, std::size_t share = 0) {
  if (state.shape.is_exhaustive) {
    if (!state.pilot) return {};
    return planned_once(
        state, aim_at_each_site(*state.subject, *state.pilot, filter, state.moments, state.random));
  }
  std::vector<HuntCase> tests;
  for (; share > 0; --share) {
    if (auto test = state.corpus.aim_next(*state.subject, filter, state.random)) {
      tests.push_back(*std::move(test));
    }
  }
  return planned(std::move(tests));
}

constexpr std::size_t usual_share = 3;

template <StrikePlace Place>
PlannedTests plan_at(SearchState& state) {
  return aim_at(state, [](StrikePlace place, const StrikeMoment&) { return place == Place; });
}

// The request has taken effect. Its caller relies on that, or cannot know it.
PlannedTests plan_replies(SearchState& state) {
  const auto is_reply = [](StrikePlace place, const StrikeMoment& moment) {
    return place == StrikePlace::reply || (place == StrikePlace::send && moment.is_reply);
  };
  return aim_at(state, is_reply, usual_share);
}

PlannedTests plan_packets(SearchState& state) {
  constexpr std::size_t share_of_servers = 2;
  const auto is_packet = [](StrikePlace place, const StrikeMoment&) {
    return place == StrikePlace::packet || place == StrikePlace::whole;
  };
  return aim_at(state, is_packet, state.plan.has_servers ? share_of_servers : 0);
}

PlannedTests plan_late_segments(SearchState& state) {
  const auto is_segment = [](StrikePlace place, const StrikeMoment&) {
    return place == StrikePlace::segment;
  };
  return aim_at(state, is_segment, usual_share);
}

PlannedTests plan_rests(SearchState& state) {
  return aim_at(state, [](StrikePlace place, const StrikeMoment& moment) {
    return place == StrikePlace::rest && moment.peers.empty();
  });
}

// They count as tests of their stage, because no other stage waits for them.
PlannedTests plan_further_pilots(SearchState& state) {
  constexpr std::uint64_t first_number = std::uint64_t{1} << 32U;  // above those of the rounds
  std::vector<HuntCase> tests;
  for (std::uint64_t i = 0;
       i < FurtherPilots::pilots_per_round && further_late_tests_max(state) > 0; ++i) {
    tests.push_back(state.subject->draw_pilot(first_number +
                                              state.round * FurtherPilots::pilots_per_round + i));
    tests.back().stage = SearchStage::races;
  }
  return planned(std::move(tests));
}

PlannedTests plan_further_late_segments(SearchState& state) {
  return planned(
      state.further_pilots.take_tests(*state.subject, further_late_tests_max(state), state.random));
}

bool is_at_call(StrikePlace place, const StrikeMoment& /*moment*/) {
  return place == StrikePlace::sync || place == StrikePlace::change;
}

bool is_at_call_or_killed_sync(StrikePlace place, const StrikeMoment& moment) {
  return is_at_call(place, moment) || place == StrikePlace::killed_sync;
}

// Plain crashes spend the first round on replies. Both aims find an early acknowledgement, and a
// crash just after the reply shrinks better.
PlannedTests plan_disk_calls(SearchState& state) {
  constexpr std::size_t share_alone = 8;
  const HuntPlan& plan = state.plan;
  std::size_t share = plan.strikes_only_disks() ? share_alone : usual_share;
  if (crash_kinds_of(plan).empty()) share += usual_share;
  if (state.round == 0 && std::ranges::none_of(plan.faults, is_disk_kind)) share = 0;
  const bool has_killed_syncs = state.round >= state.shape.first_round_with_killed_syncs;
  return aim_at(state, has_killed_syncs ? is_at_call_or_killed_sync : is_at_call, share);
}

PlannedTests plan_uniform(SearchState& state) {
  constexpr std::size_t aimed_tests_for_each = 4;
  constexpr std::size_t strikes_per_kind_min = 4;
  std::vector<FaultKind> kinds = state.plan.faults;
  std::erase_if(kinds, needs_sockets);
  if (state.shape.strikes_min == 0 || !state.pilot || kinds.empty()) return {};
  const std::size_t size_min =
      std::max(state.shape.strikes_min, strikes_per_kind_min * kinds.size());
  const std::size_t aimed = count_of_outages(state);
  const std::size_t count =
      std::max(aimed / aimed_tests_for_each, size_min - std::min(size_min, aimed));
  std::vector<HuntCase> tests;
  for (std::size_t turn = 0; turn < count; ++turn) {
    const FaultKind kind = kinds[turn % kinds.size()];
    if (auto test = aim_uniformly(*state.subject, *state.pilot, kind, state.random)) {
      tests.push_back(*std::move(test));
    }
  }
  return planned_once(state, std::move(tests));
}

// These come late, because most of them equal the crash before the sender's previous packet.
PlannedTests plan_requests(SearchState& state) {
  return aim_at(state, [](StrikePlace place, const StrikeMoment& moment) {
    return place == StrikePlace::send && !moment.is_reply;
  });
}

PlannedTests plan_random(SearchState& state) {
  const std::size_t size = state.shape.filled_size;
  return PlannedTests(size - std::min(state.planned, size - 1));
}

// A request that crosses the FIN of an idle connection needs the test that has shown that FIN.
PlannedTests plan_second_faults(SearchState& state) {
  std::vector<HuntCase> tests;
  const std::size_t count_max = second_faults_max(state);
  for (const HostLink link : std::exchange(state.closing_links, {})) {
    for (const auto& [site, moments] : state.pilot.value().moments) {
      const auto moment = std::ranges::find_if(moments, [link](const StrikeMoment& each) {
        return each.hosts == std::vector{link.from} && each.peers == std::vector{link.to};
      });
      if (site.place != StrikePlace::rest || moment == moments.end() || tests.size() == count_max)
        continue;
      tests.push_back(
          strike(*state.subject, *state.pilot, {FaultKind::idle, site}, *moment, state.random));
    }
  }
  std::ranges::move(
      state.second_faults.take_tests(*state.subject, count_max - tests.size(), state.random),
      std::back_inserter(tests));
  return planned(std::move(tests));
}

bool has_strikes(const SearchState& state) { return has_pilots(state) && has_faults(state); }

using Awaits = StageRow::Awaits;
using Place = StrikePlace;
using Lane = StageLane;

// time_scale.h runs the probes, and draw_case() decides which random tests are long.
constexpr auto stage_table = std::to_array<StageRow>({
    {SearchStage::aged_pilot, Awaits::nothing, has_aged_pilots, plan_other_pilot},
    {SearchStage::pilot, Awaits::nothing, has_pilots, plan_pilot},
    {SearchStage::pilot, Awaits::nothing, has_pilot_of_opening, plan_pilot_of_opening},
    {SearchStage::crossing, Awaits::nothing, has_crossings, plan_crossings},
    {SearchStage::blind, Awaits::pilots, has_pilots, plan_blind_test},
    {SearchStage::opening, Awaits::pilots, has_faults, plan_opening},
    {SearchStage::races, Awaits::pilots, has_strikes, plan_late_segments, Lane::late},
    {SearchStage::races, Awaits::pilots, has_strikes, plan_at<Place::request>, Lane::race},
    {SearchStage::races, Awaits::pilots, has_strikes, plan_rests, Lane::rest},
    {SearchStage::opening, Awaits::pilots, has_faults, plan_rest_of_opening, Lane::opening},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_at<Place::end>, Lane::opening},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_replies, Lane::crashes},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_packets, Lane::packets},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_disk_calls, Lane::disks},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_uniform, Lane::crashes},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_requests, Lane::crashes},
    {SearchStage::setup, Awaits::pilots, has_strikes, plan_at<Place::setup>, Lane::setup},
    {SearchStage::races, Awaits::pilots, has_strikes, plan_at<Place::pair>, Lane::pair},
    {SearchStage::races, Awaits::pilots, has_strikes, plan_further_pilots, Lane::late},
    {SearchStage::races, Awaits::pilots, has_strikes, plan_at<Place::burst>, Lane::burst},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_at<Place::errors>, Lane::refusal},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_at<Place::call>, Lane::refusal},
    {SearchStage::opening, Awaits::pilots, has_strikes, plan_at<Place::proxy>, Lane::opening},
    {SearchStage::opening, Awaits::pilots, has_strikes, plan_at<Place::move>, Lane::opening},
    {SearchStage::opening, Awaits::pilots, has_strikes, plan_at<Place::quiet>, Lane::rest},
    {SearchStage::opening, Awaits::pilots, has_strikes, plan_at<Place::series>, Lane::rest},
    {SearchStage::aimed, Awaits::pilots, has_strikes, plan_at<Place::between>, Lane::between},
    {SearchStage::random, Awaits::nothing, is_filled, plan_random, Lane::last},
    {SearchStage::again, Awaits::all, has_pilots, plan_second_faults, Lane::last},
    {SearchStage::races, Awaits::nothing, has_strikes, plan_further_late_segments, Lane::last},
});

// The middle of a load may be idle, so the first pass also has one kill and one pause at a packet.
// It also has one overlap of two requests, and one kill between the writes of a start.
bool is_once_in_first_pass(const Aim& aim) {
  const bool kills = aim.kind == FaultKind::kill;
  if (aim.site.place == Place::packet) return kills || aim.kind == FaultKind::pause;
  if (aim.site.place == Place::setup) return kills && !aim.site.group.empty();
  return aim.site.place == Place::pair;
}

// Returns the place of the aim's service among those that its kind strikes there, if it is new.
std::optional<std::size_t> join_first_pass(SearchState& state, const Aim& aim) {
  if (aim.site.service == step_host_name) return std::nullopt;
  const Place place = aim.site.place;
  const bool is_single = is_once_in_first_pass(aim);
  std::set<std::string>& services =
      state.first_pass[{aim.kind, is_single || place == Place::proxy ? place : Place::middle}];
  const bool is_new = (services.empty() || (!is_single && aim.site.service != all_services)) &&
                      services.insert(aim.site.service).second;
  return is_new ? std::optional(services.size() - 1) : std::nullopt;
}

// The first pass tries each kind once on each service, and all kinds on one before any on a second.
// Each row has put its most promising test first. The opening begins the pass, and the vacuous
// check follows its first faults, which find most bugs.
std::size_t take_turn_in_lanes(SearchState& state, const StageRow& row, const HuntCase& test) {
  constexpr std::size_t faults_before_blind_test = 3;
  constexpr std::size_t blind_turn = 1;
  constexpr std::size_t first_pass_turn = 2;
  constexpr std::size_t lanes_turn = first_pass_turn + service_hosts_max + 2;
  if (row.lane == Lane::first && test.aims.empty())
    return row.stage == SearchStage::blind ? blind_turn : 0;
  if (!test.aims.empty()) {
    const std::optional<std::size_t> rank = join_first_pass(state, test.aims.front());
    if (row.lane == Lane::first)
      return state.lane_sizes[row.lane]++ < faults_before_blind_test ? 0 : first_pass_turn;
    if (rank) return first_pass_turn + *rank;
  }
  // A late segment needs no recovery, and no check that was written for faults.
  const std::size_t tests_per_turn = row.lane == Lane::late ? 2 : 1;
  return lanes_turn + state.lane_sizes[row.lane]++ / tests_per_turn;
}

}  // namespace

SearchState::SearchState(const HuntPlan& hunt_plan)
    : plan(hunt_plan),
      subject(make_subject(plan)),
      shape(subject->round_shape()),
      random(plan.seed, strike_stream) {}

void SearchState::observe_pilot(const HuntCase& test, const TestOutcome& outcome) {
  if (outcome.kind != TestOutcome::Kind::passed) return;
  Pilot surveyed = subject->survey(test, outcome.record.seen);
  if (!test.scenario.operations) opened = surveyed;
  if (!subject->is_target(test)) return;
  pilot = std::move(surveyed);
  hosts = pilot->repeated_by(test);
  second_faults.observe_pilot(*pilot, outcome.record.seen);
  if (shape.is_exhaustive) return further_pilots.begin_round(*pilot, outcome.record.seen);
  corpus.add(plan, *pilot, random);
}

void SearchState::observe_further_pilot(const HuntCase& test, const TestOutcome& outcome) {
  if (outcome.kind != TestOutcome::Kind::passed) return;
  further_pilots.observe(subject->survey(test, outcome.record.seen), outcome.record.seen);
}

// A second fault after an aged pilot would cost as much as many other tests.
void SearchState::observe_strike(const HuntCase& test, const TestOutcome& outcome) {
  const RepeatLoad* const repeat = find_fault<RepeatLoad>(test.scenario);
  if (repeat != nullptr && repeat->is_plain())
    closing_links = outcome.record.seen.segments.closing_links;
  if (!hosts || test.aims.front().changes > young_changes) return;
  if (has_fault<HideOutage>(test.scenario)) return;  // A second fault would excuse its load.
  if (test.aims.front().kind == FaultKind::new_address) return;  // Its failures are only warnings.
  Pilot parent = hosts->repeated_by(test);
  parent.services.resize(test.nodes, parent.services.back());
  parent.changes = test.aims.front().changes;
  second_faults.observe(parent, outcome);
}

void SearchState::begin_next_round() {
  ++round;
  pilot.reset();
  opened.reset();
  struck.clear();
  planned = 0;
  first_pass.clear();
  lane_sizes.clear();
}

std::span<const StageRow> stage_rows() { return stage_table; }

std::size_t take_turn(SearchState& state, const StageRow& row, const PlannedTest& test) {
  if (state.shape.order == RoundShape::Order::rows) return 0;
  if (row.lane == Lane::last) return std::numeric_limits<std::size_t>::max();
  if (state.shape.order == RoundShape::Order::lanes) return take_turn_in_lanes(state, row, test());
  if (row.lane == Lane::first) return 0;
  const FaultKind kind = test().aims.front().kind;
  return kind == FaultKind::disk_full ? 1 : kind == FaultKind::kill ? 2 : 3;
}

// The baseline runs of the shards have other seeds, and may differ a little. The name of an aim is
// the same in all of them. The last rows follow from a shard's own tests.
bool is_of_other_shard(const SearchState& state, const StageRow& row, const PlannedTest& test) {
  if (!state.plan.divides_rounds() || row.lane == Lane::last) return false;
  const std::vector<Aim> aims = test().aims;
  if (aims.empty()) return false;
  const Site& site = aims.front().site;
  const std::string name = fmt::format("{} {} {} {}", row_of(aims.front().kind).name,
                                       name_of(site.place), site.service, site.group);
  return core::mix(core::fnv1a(std::string_view(name))) % state.plan.shard.count !=
         state.plan.shard.index;
}

// Nearly every test shows something new, so the second faults get only a share of a round.
std::size_t second_faults_max(const SearchState& state) {
  constexpr std::size_t count_min = 10;
  constexpr std::size_t first_faults_for_each = 4;
  if (state.shape.second_faults) return *state.shape.second_faults;
  if (state.struck.empty()) return 0;
  const std::size_t shards = state.plan.divides_rounds() ? state.plan.shard.count : 1;
  return (std::max(count_min, count_of_outages(state) / first_faults_for_each) + shards - 1) /
         shards;
}

std::size_t further_late_tests_max(const SearchState& state) {
  constexpr std::size_t count_min = 24;
  constexpr std::size_t other_tests_for_each = 8;
  const bool is_useful = state.shape.is_exhaustive && state.plan.allows(FaultKind::late) &&
                         state.plan.shard.index == 0 && state.pilot &&
                         has_rival_segments(*state.pilot);
  return is_useful ? std::max(count_min, state.struck.size() / other_tests_for_each) : 0;
}

}  // namespace bruit::workbench
