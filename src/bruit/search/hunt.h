// Hunt: the smallest test that a program fails, and how often it fails it.
//
//     search    small tests of many kinds, side by side, until one fails (search.h)
//     shrink    everything that is a little smaller, side by side; the smallest that fails is next
//               (shrinker.h)
//     count     the smallest one twice if its runs are repeatable, and otherwise ten times
//
// In virtual time, the search also measures how long the cluster takes to become ready, and then
// adds long tests in multiples of that time (time_scale.h).
//
// Programs do not always repeat themselves. So a smaller test counts only if it fails each time
// that it is tried, and by the same mistake. The last figure says how far the outcome can be
// trusted. If the smallest fails too seldom, the next larger one is counted too, and the surer one
// is the outcome. Whoever runs it again does so on a calm machine, so only the search crowds it.
//
// Nodes get less time to recover than Maelstrom gives them, since most need little. When they are
// counted, they get all of it. A failure is put down to the short time only if the test then always
// passes, and keeps failing with the short time. The search goes on with all the time in that case.
// Every other failure is reported, even if it never occurs again.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/aims/pilot.h"
#include "bruit/search/classify.h"
#include "bruit/search/hunt_plan.h"
#include "bruit/search/summary/search_summary.h"
#include "bruit/search/test_jobs.h"
#include "bruit/workbench/faults/message_fates.h"

namespace bruit::workbench {

struct HuntLimits {
  // Of the search; the rest is not limited by it, since what was found is worth it.
  std::function<bool()> search_is_over;
  // When the search is over and nothing could be told yet, the tests that still run may end, for at
  // most so long. Guess: on a busy machine slow nodes need that for one.
  std::chrono::milliseconds last_tests = std::chrono::seconds(30);
  // Tests that must have a verdict, once virtual time could not run a node. That node may be stuck.
  std::uint32_t verdicts_in_real_time_min = 5;
  // If so many tests, the first ones, never began, no other will. Guess: on a machine with much to
  // do some nodes are late, and then there are fewer tests at once.
  std::uint32_t hopeless = 30;
  // What nodes get first. Guess: what repeats a message does it every second, or sooner.
  Duration recovery = std::chrono::seconds(3);
  // Ctrl-C: everything ends, with what is known.
  std::function<bool()> stop;
  // Guess: beyond that a test gets little smaller.
  std::uint32_t shrinking_rounds = 100;
  // It ends then, within a round too. Guess: whoever waits has waited for the search already.
  std::chrono::milliseconds shrinking_time = std::chrono::seconds(30);
  // Each smaller test is tried so often.
  std::uint32_t tries = 4;
  std::uint32_t repetitions = 10;
  // Who runs it again should see it. Of the repetitions, and how many tests are counted at most.
  std::uint32_t sure = 8;
  std::uint32_t counted_most = 8;
  // None but the first is counted later than that.
  std::chrono::milliseconds counting_time = std::chrono::seconds(20);
  bool keep_going = false;  // search to the end, and go on with the smallest that failed
  // Everything ends then. The search and the shrinking end earlier, to leave time for what follows.
  std::optional<std::chrono::steady_clock::time_point> deadline{};
  // The time scale is measured after so many short tests, which find most bugs of simple nodes, or
  // as soon as one is inconclusive. With servers it is measured first.
  std::uint64_t tests_before_probes = 24;
  // The search ends after so many tests, even if `search_is_over` is still false.
  std::optional<std::uint64_t> tests_max{};
  // Shrinking ends after so many tests, even within its time.
  std::optional<std::uint64_t> shrinking_tests_max{};
  // Shrinking continues beyond its time until so many tests have ended, as has_run_out() says.
  std::uint64_t shrinking_tests_min = 0;
  // So many of the repetitions suffice for a repeatable test, if they agree with each other.
  std::uint32_t repetitions_if_repeatable = 2;
  // Whether HuntFind::original_fails is measured. That takes up to a quarter of the shrinking.
  bool counts_other_seeds = false;
  // A search without random tests ends after its first round (stages.h).
  bool ends_after_round = false;
  SearchPolicy policy{};
};

// Whether a phase is over that lasts for `time`, and longer while fewer than `tests_min` tests have
// ended. It lasts at most `time_extension_max` times as long.
inline constexpr int time_extension_max = 20;
inline bool has_run_out(Duration spent, Duration time, std::uint64_t tests,
                        std::uint64_t tests_min) {
  return spent >= time && (tests >= tests_min || spent / time_extension_max >= time);
}

// A test without a verdict that is worth keeping.
struct StoppedTest {
  HuntCase test;
  TestOutcome outcome;
};

struct StageProgress {
  // In the first round that has the stage. Until the other stages of that round have ended, the
  // last one plans as many tests as it may have.
  std::uint64_t planned = 0;
  std::uint64_t tests = 0;  // that have ended by themselves, in all rounds
  std::uint64_t failures = 0;
};

struct PassProgress {
  std::uint64_t tests = 0;
  std::uint64_t successes = 0;  // times that it has found a simpler test
};

struct RoundProgress {
  struct Reach {
    std::string_view what;  // "syncs"
    std::uint64_t struck = 0;
    std::uint64_t all = 0;
  };

  // Of the first round and its pilot. The size is zero until a pilot has passed, and in a search
  // with random tests.
  std::uint64_t size = 0;
  std::uint64_t packet_groups = 0;
  std::uint64_t request_groups = 0;  // that a race can copy
  std::uint64_t call_groups = 0;     // of requests between services that `refuse` can strike
  std::uint64_t dependencies = 0;    // the services that others call
  std::uint64_t held_groups = 0;  // of replies at which `between` can strike a service
  UnracedRequests unraced{};
  bool has_rival_segments = false;  // as in further_pilots.h
  std::uint64_t disk_calls = 0;  // changes and syncs
  Duration load_length{};
  std::string why_not_repeatable{};
  std::vector<std::string> direct_stores{};  // as in direct_stores.h
  bool has_omitted_packets = false;

  std::uint64_t finished = 0;
  std::vector<Reach> reach{};  // of the finished rounds
  bool is_fragile = false;         // HuntProgress::stopped is the first pilot, which did not pass.
  FileHashes files{};              // of the project, as the first pilot has read them
  bool awaits_blind_test = false;  // It is due, and has not ended.
  // It makes a search without a finding inconclusive, and is whole sentences, or empty.
  std::string blind_check{};
  std::string doubt_of_check{};  // that of the first test that had one (TestOutcome)
};

// Its `runs` include those of shrinking and of reruns, and its other counts only the search.
struct HuntProgress : SearchSummary {
  enum class Phase : std::uint8_t { search, shrink, count };
  Phase phase = Phase::search;
  // The test whose outcome comes next, as kind_of_test() names it. Empty if none is running.
  std::string_view awaited_test;
  std::array<std::chrono::steady_clock::duration, 3> spent{};  // by phase
  std::uint64_t failed = 0;  // of the search; without a find: only with less time to recover
  std::string examined;      // why the test has failed that is being shrunk or rerun; may be empty
  std::uint64_t controls = 0;  // They are not among `runs`.
  // Of the search: the tests in virtual time, and those beside them with real threads.
  std::uint64_t in_virtual_time = 0;
  std::uint64_t with_real_threads = 0;
  std::optional<TimeScale> time_scale;
  bool has_restarted = false;    // with a warm-up, so the counts omit the tests before it
  std::string why_real_time;     // set if the search has left virtual time
  // Set if nothing else showed that the program works, after virtual time could not run it.
  std::string why_unchecked;
  bool is_shrinking_cut_short = false;  // by a limit or an interrupt
  std::uint64_t never_began = 0;  // of `undecided`: nodes did not get as far as the first operation
  std::string why_undecided;      // the first of them that gave a reason
  std::optional<HuntCase> undecided_test;  // that one, unless the search's end stopped it
  // By kind of fault: the tests that had it in vain.
  std::array<std::uint64_t, fault_kind_count> with_idle_fault{};
  MessageFates fates;                            // of the search: what its faults met
  std::optional<HuntSize> smallest;              // that fails
  std::uint64_t aimed_crashes = 0;               // tests of the search, with their pilots
  std::uint64_t aimed_at_syncs = 0;
  std::uint64_t aimed_at_packets = 0;
  std::uint64_t aged_pilots = 0;
  bool has_synced = false;  // as in TestOutcome, in any test of the search
  std::uint64_t crossing_tests = 0;
  std::uint64_t checked_recovery = 0;
  std::uint64_t runaways = 0;
  std::uint64_t with_unread_data = 0;  // as in TestOutcome
  // The first runaway, or else the first test with unread data, or else the first one that was
  // still running when the search ended.
  std::optional<StoppedTest> stopped;
  // The first pilot of an application that has passed. Its outcome has only its folder.
  std::optional<StoppedTest> baseline;
  // Sentences on what the search has tried too seldom to claim that it found nothing (coverage.h).
  std::vector<std::string> gaps;
  // The search has ended at its count of tests, so more time would not have extended it.
  bool has_used_all_tests = false;
  RoundProgress rounds;
  std::array<StageProgress, search_stage_count> stages{};
  std::map<std::string, PassProgress> passes;  // of shrinking, by name

  // Advice on the bound that has ended the search, without a full stop.
  std::string_view how_to_search_longer() const {
    return has_used_all_tests ? "Search with more tests" : "Search longer, with --for";
  }
};

struct HuntFind {
  HuntCase test;
  TestOutcome outcome;            // of a run that failed
  std::uint64_t found_after = 0;  // runs
  std::uint32_t repeated = 0;
  std::uint32_t failed_again = 0;
  // It failed once, with a short time to recover, so the nodes may have been merely slow. Or the
  // nodes share files with other tests, which may have caused the failure.
  bool is_doubtful = false;
  // Slurm, systemd and others end a job by signalling all its processes. So a crash is doubtful too
  // if the hunt was interrupted before a later test could repeat it.
  bool may_be_interrupt = false;
  // The test before it was shrunk, and with how many other seeds it fails (other_seeds.h).
  HuntCase original{};
  std::uint32_t original_fails = 0;
  std::string late_check{};  // The caller of hunt() sets it, with wait_for_check().
  bool has_control = false;  // as Controls::has_confirmed()
};

struct HuntResult {
  HuntProgress progress;
  std::optional<HuntFind> find;  // nothing: no test failed
  bool was_interrupted = false;
  // With HuntLimits::keep_going: one test for each failure that `find` does not have. They are not
  // shrunk.
  std::vector<HuntFind> other_finds{};

  // Whether finding nothing says little, because at most half of the tests had a verdict.
  bool is_mostly_undecided() const { return progress.runs <= 2 * progress.undecided; }
  bool is_inconclusive() const {
    return was_interrupted || is_mostly_undecided() || !progress.why_unchecked.empty() ||
           !progress.gaps.empty() || progress.rounds.is_fragile;
  }
  // Whether it is inconclusive for a reason that more tests cannot remove.
  bool has_flawed_tests() const {
    return !progress.rounds.blind_check.empty() || !progress.rounds.doubt_of_check.empty();
  }
  // Whether `progress.stopped` belongs to the result.
  bool has_stopped_test() const {
    return !find && progress.stopped && (is_inconclusive() || progress.with_unread_data > 0);
  }
  // Whether `progress.undecided_test` does. If no test began, the command is at fault.
  bool has_undecided_test() const {
    return !find && progress.undecided_test && !has_stopped_test() && !progress.rounds.is_fragile &&
           progress.never_began < progress.runs;
  }
};

// `on_progress` may be empty. Throws what TestJobs::wait() does.
HuntResult hunt(const HuntPlan& plan, const HuntLimits& limits, TestJobs& jobs,
                const std::function<void(const HuntProgress&)>& on_progress = {});

}  // namespace bruit::workbench
