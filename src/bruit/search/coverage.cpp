#include "bruit/search/coverage.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/search/subjects/subject.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/fault_state.h"

namespace bruit::workbench {
namespace {

// Most bugs of simple nodes show within so many tests, and within so many of the right fault.
constexpr std::uint64_t verdicts_min = 5;
constexpr std::uint64_t tests_per_fault_min = 3;

// The kinds of a drawn fault; none for one that only ends others.
std::vector<FaultKind> kinds_of(const TimedFault& timed) {
  std::vector kinds(disk_kinds.begin(), disk_kinds.end());
  std::erase_if(kinds, [&](FaultKind kind) { return !is_of_disk_kind(timed.fault, kind); });
  const FaultStep step = step_of(timed.fault);
  if (!kinds.empty() || step.role == FaultStep::Role::end) return kinds;
  if (step.kind == FaultKind::clock_step && timed.at == Duration::zero()) {
    return {FaultKind::clock_offset};
  }
  return {row_of(step.kind).hunted.as.value_or(step.kind)};
}

// How many messages a fault of links has met. Returns nothing for a fault of nodes.
std::optional<std::uint64_t> messages_met(FaultKind kind, const LinkEffects& effects) {
  switch (row_of(kind).hunted.effect) {
    case MessageEffect::lost:
      return effects.lost;
    case MessageEffect::duplicated:
      return effects.duplicated;
    case MessageEffect::held:
      return effects.held;
    case MessageEffect::cut:
      return effects.cut;
    case MessageEffect::delayed:
      return effects.delayed;
    case MessageEffect::none:
      break;
  }
  return std::nullopt;
}

// What a kind of fault has done in one test. The greatest value of its faults counts.
enum class FaultUse : std::uint8_t { absent, idle, effective };

// An aimed test injects the kinds of its aims. Its other faults, such as the step that ends a
// clock's offset, only serve those.
bool serves_other_kind(const HuntCase& test, FaultKind kind) {
  const auto is_form_of_cut = [](FaultKind each) {
    return each == FaultKind::torn_write || each == FaultKind::lost_name;
  };
  return !test.aims.empty() && std::ranges::none_of(test.aims, [&](const Aim& aim) {
    return aim.kind == kind || (is_form_of_cut(aim.kind) && is_form_of_cut(kind));
  });
}

std::array<FaultUse, fault_kind_count> uses_in(const HuntCase& test, const TestOutcome& outcome) {
  std::array<FaultUse, fault_kind_count> uses{};
  FaultState state(test.nodes, LatencyModel{});
  const bool is_quiet = !test.aims.empty() && test.aims.front().kind == FaultKind::quiet_power_cut;
  for (const TimedFault& timed : test.scenario.faults) {
    const auto* const disk = std::get_if<SetDisk>(&timed.fault);
    const bool has_struck = state.apply(timed.fault, Time{timed.at}) &&
                            (disk == nullptr || !state.nodes()[disk->node].dead);
    for (FaultKind kind : kinds_of(timed)) {
      if (kind == FaultKind::power_cut && is_quiet) kind = FaultKind::quiet_power_cut;
      if (serves_other_kind(test, kind)) continue;
      const std::optional<std::uint64_t> messages =
          messages_met(kind, outcome.record.seen.link_effects);
      const bool is_effective =
          messages
              ? *messages > 0
              : has_struck && !(is_disk_kind(kind) && outcome.record.seen.disks.has_idle_faults);
      FaultUse& use = uses[static_cast<std::size_t>(kind)];
      use = std::max(use, is_effective ? FaultUse::effective : FaultUse::idle);
    }
  }
  return uses;
}

void count_stage(const HuntCase& test, const TestOutcome& outcome, HuntProgress& progress) {
  StageProgress& stage = progress.stages.at(static_cast<std::size_t>(test.stage));
  if (!outcome.was_merely_stopped()) ++stage.tests;
  if (outcome.has_violation()) ++stage.failures;
  if ((test.stage == SearchStage::aimed || test.stage == SearchStage::races) &&
      test.scenario.operations) {
    const StrikePlace place = test.aims.front().site.place;
    const bool is_at_packet =
        place == StrikePlace::packet || place == StrikePlace::send || place == StrikePlace::segment;
    ++(place == StrikePlace::reply ? progress.aimed_crashes
       : is_at_packet              ? progress.aimed_at_packets
                                   : progress.aimed_at_syncs);
  }
  if (test.stage == SearchStage::aged_pilot) ++progress.aged_pilots;
  if (test.stage == SearchStage::crossing) ++progress.crossing_tests;
  progress.has_synced = progress.has_synced || outcome.record.seen.disks.has_synced;
}

// Such a round has tried all that its pilot offers, however few tests that took.
bool has_finished_round(const HuntPlan& plan, const HuntProgress& progress) {
  return make_subject(plan)->round_shape().is_exhaustive && !plan.faults.empty() &&
         progress.rounds.finished > 0;
}

std::string_view why_not_planned(const HuntPlan& plan, FaultKind kind) {
  for (std::uint32_t host = 0; plan.application && host < plan.application->hosts.size(); ++host) {
    if (!plan.allows(kind, host)) return "The key `faults` of a service excludes it";
  }
  return "The load has no moment for it";
}

// The summary says that the load has no request to copy or to refuse, or no service to move.
bool lacks_target(FaultKind kind, const RoundProgress& rounds) {
  if (rounds.size == 0) return false;
  if (kind == FaultKind::race || kind == FaultKind::burst) return rounds.request_groups == 0;
  if (kind == FaultKind::new_address) return rounds.dependencies == 0;
  return kind == FaultKind::refuse && rounds.call_groups == 0;
}

// One test tries all that these have to offer, or most of it.
bool needs_only_one_test(FaultKind kind) {
  constexpr std::array kinds{FaultKind::idle,    FaultKind::fragment, FaultKind::quiet_power_cut,
                             FaultKind::between, FaultKind::burst,    FaultKind::new_address};
  return std::ranges::contains(kinds, kind);
}

}  // namespace

bool acts_on_messages(FaultKind kind) { return messages_met(kind, {}).has_value(); }

void SearchCoverage::add(const HuntCase& test, const TestOutcome& outcome, HuntProgress& progress) {
  const bool has_verdict = outcome.kind != TestOutcome::Kind::undecided;
  progress.add(outcome);
  add_faults(test, outcome, progress);
  if (test.time == HuntTime::virtual_time) ++progress.in_virtual_time;
  if (test.time == HuntTime::real_threads) ++progress.with_real_threads;
  if (test.time_scale && has_verdict) ++progress.long_tests;
  if (test.expected_recovery && has_verdict) ++progress.checked_recovery;
  count_stage(test, outcome, progress);
  workbench::add(progress.fates, outcome.record.seen.fates);
  if (has_verdict) {
    ++verdicts_;
    return;
  }
  if (outcome.never_began) ++progress.never_began;
  if (std::string& doubt = progress.rounds.doubt_of_check; doubt.empty()) {
    doubt = outcome.doubt_of_check();
  }
  if (unshared_file_.empty() &&
      outcome.record.verdict.find(finding_kinds::unshared_file) != nullptr) {
    unshared_file_ = outcome.why;
  }
  if (progress.why_undecided.empty() && !outcome.is_runaway()) {
    progress.why_undecided = outcome.why;
    if (!outcome.was_merely_stopped()) progress.undecided_test = test;
  }
  if (outcome.is_runaway()) ++progress.runaways;
  if (outcome.has_unread_data()) ++progress.with_unread_data;
  const auto rank = [](const TestOutcome& kept) {
    return std::pair(kept.is_runaway(), kept.has_unread_data());
  };
  const bool is_first_of_its_kind =
      !progress.stopped || rank(outcome) > rank(progress.stopped->outcome);
  if (is_first_of_its_kind && !outcome.folder.empty() && !outcome.never_began) {
    progress.stopped = {test, outcome};
  }
}

void SearchCoverage::add_faults(const HuntCase& test, const TestOutcome& outcome,
                                HuntProgress& progress) {
  const bool has_verdict = outcome.kind != TestOutcome::Kind::undecided;
  const auto uses = uses_in(test, outcome);
  for (std::size_t kind = 0; kind < uses.size(); ++kind) {
    if (uses[kind] == FaultUse::idle) ++progress.with_idle_fault[kind];
    if (uses[kind] != FaultUse::effective) continue;
    ++progress.with_fault[kind];
    if (has_verdict) ++with_fault_[kind];
  }
  if (std::ranges::max(uses) == FaultUse::effective) ++progress.with_faults;
  if (std::ranges::max(uses) == FaultUse::idle) ++progress.with_only_idle_faults;
  if (std::ranges::max(uses) == FaultUse::absent) {
    ++progress.without_faults;
  } else if (has_verdict) {
    ++with_any_fault_;
  }
  had_links_ = had_links_ || test.nodes > 1;
  used_links_ = used_links_ || outcome.record.seen.link_effects.between_nodes > 0;
}

std::vector<std::string> SearchCoverage::gaps(const HuntPlan& plan,
                                              const HuntProgress& progress) const {
  std::vector<std::string> gaps{progress.rounds.doubt_of_check, progress.rounds.blind_check,
                                unshared_file_};
  std::erase(gaps, std::string());
  const bool is_command = plan.application && plan.application->is_command();
  if (is_command && progress.rounds.size > 0 && progress.rounds.disk_calls == 0) {
    gaps.emplace_back(
        "The load changed no file in $BRUIT_DIR or among its private files, and faults reach only "
        "those.");
  }
  if (progress.runaways > 0) {
    gaps.push_back(fmt::format("{} ran away.", count_of(progress.runaways, "test")));
  }
  if (progress.runs <= 2 * progress.undecided) return gaps;  // which says enough
  if (verdicts_ < verdicts_min && !has_finished_round(plan, progress)) {
    gaps.push_back(fmt::format("Only {} had a verdict. {}.", count_of(verdicts_, "test"),
                               progress.how_to_search_longer()));
  } else {
    add_fault_gaps(plan, progress, gaps);
    if (progress.rounds.awaits_blind_test) {
      gaps.push_back(fmt::format("The test of the check without services did not finish. {}.",
                                 progress.how_to_search_longer()));
    }
  }
  return gaps;
}

// The default kinds are only an offer. A single node cannot have most of them, and nodes that talk
// only to services meet few.
void SearchCoverage::add_fault_gaps(const HuntPlan& plan, const HuntProgress& progress,
                                    std::vector<std::string>& gaps) const {
  // The other shards may have all tests of a kind. Their merge names those that none has tried.
  if (plan.divides_rounds() && has_finished_round(plan, progress)) return;
  const std::uint64_t tests_min = has_finished_round(plan, progress) ? 1 : tests_per_fault_min;
  const auto is_tried = [&](FaultKind kind) {
    return with_fault_[static_cast<std::size_t>(kind)] >= tests_min;
  };
  const bool has_met_file = std::ranges::any_of(
      disk_kinds, [&](FaultKind kind) { return with_fault_[static_cast<std::size_t>(kind)] > 0; });
  if (!plan.are_faults_requested) {
    const auto disk_kind = std::ranges::find_if(plan.faults, is_disk_kind);
    if (disk_kind != plan.faults.end() && !has_met_file) {
      return gaps.push_back(describe_gap(*disk_kind, plan, progress));
    }
    if (plan.faults.empty() || with_any_fault_ >= tests_min) return;
    gaps.push_back(fmt::format("Only {} with a verdict had a fault. {}.",
                               count_of(with_any_fault_, "test"), progress.how_to_search_longer()));
    return;
  }
  for (const FaultKind kind : hunted_kinds()) {
    // A command that never syncs, for example, offers no moment to a disk that fails its syncs.
    const bool has_no_moment = has_finished_round(plan, progress) && is_disk_kind(kind) &&
                               progress.with_fault[static_cast<std::size_t>(kind)] == 0 &&
                               has_met_file &&
                               progress.with_idle_fault[static_cast<std::size_t>(kind)] == 0;
    const bool has_no_request = lacks_target(kind, progress.rounds) && with_any_fault_ >= tests_min;
    const bool is_single =
        needs_only_one_test(kind) && with_fault_[static_cast<std::size_t>(kind)] > 0;
    if (plan.allows(kind) && !is_tried(kind) && !has_no_moment && !has_no_request && !is_single) {
      gaps.push_back(describe_gap(kind, plan, progress));
    }
  }
}

std::string SearchCoverage::describe_gap(FaultKind kind, const HuntPlan& plan,
                                         const HuntProgress& progress) const {
  const auto index = static_cast<std::size_t>(kind);
  const std::uint64_t count = with_fault_[index];
  std::string_view remedy = progress.how_to_search_longer();
  if (progress.with_idle_fault[index] > 0 && is_disk_kind(kind)) {
    if (count == 0) {
      remedy = plan.application ? "It affects only the files in $BRUIT_DIR, and private files"
                                : "It affects only the files in a node's own directory";
    }
    return fmt::format("The fault {} met a file in {} with a verdict. {}.", hunted_name(kind),
                       count == 0 ? "no test" : "only " + count_of(count, "test"), remedy);
  }
  if (progress.with_idle_fault[index] == 0 || !acts_on_messages(kind)) {
    if (count == 0 && has_finished_round(plan, progress)) remedy = why_not_planned(plan, kind);
    if (plan.needs_peers(kind) && !had_links_) remedy = "It needs at least two nodes";
    return fmt::format("{} with a verdict had the fault {}. {}.",
                       count == 0 ? "No test" : "Only " + count_of(count, "test"),
                       hunted_name(kind), remedy);
  }
  if (count == 0 && !used_links_) remedy = "The nodes sent nothing to each other";
  return fmt::format("The fault {} met a {} in {} with a verdict. {}.", hunted_name(kind),
                     plan.sockets ? "packet" : "message",
                     count == 0 ? "no test" : "only " + count_of(count, "test"), remedy);
}

}  // namespace bruit::workbench
