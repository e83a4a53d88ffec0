#include "bruit/cli/flags/hunt_bounds.h"

#include <fmt/format.h>

#include "bruit/basics/phrases.h"
#include "bruit/core/duration.h"
#include "bruit/terminal/flags/duration_option.h"
#include "bruit/terminal/flags/number_check.h"

namespace bruit::cli {
namespace {

constexpr std::chrono::seconds usual_search_time(60);
constexpr std::uint64_t usual_shrinking_tests = 200;
// A test of a server can take as long as a whole search of a node. So many tests include several
// of each kind, and bring a finding down to a few operations.
constexpr std::uint64_t server_search_tests = 40;
constexpr std::uint64_t server_shrinking_tests = 80;
// Beyond --for and --shrink-for, for the last tests and the reruns.
constexpr std::chrono::seconds time_for_reruns(60);
constexpr std::chrono::hours unlimited_time(24 * 365);

}  // namespace

void HuntBounds::add_to(CLI::App& app) {
  add_duration_option(app, "--for", time_,
                      "Search for this long. The whole command takes at most --shrink-for and a "
                      "minute more. Default: one round for an application, and otherwise " +
                          core::format_duration(usual_search_time) +
                          ", which with --server grows until 40 tests have ended");
  add_duration_option(app, "--shrink-for", shrinking_time_,
                      "Shrink a failing test for at most this long (0s: do not shrink). With "
                      "--server, the default grows until 80 tests have ended",
                      std::chrono::nanoseconds::zero())
      ->default_str(core::format_duration(workbench::HuntLimits().shrinking_time));
  app.add_option("--tests", tests_,
                 "Search with N tests instead of for a time. In virtual time, a seed then gives "
                 "the same search whatever the machine's speed. Default with --app: one round")
      ->check(whole_number(1));
  app.add_option("--shrink-tests", shrinking_tests_,
                 "Shrink a failing test with at most N tests instead of for a time (0: do not "
                 "shrink). Default with --tests: 200")
      ->check(whole_number());
}

HuntBounds::PhaseBound HuntBounds::search(bool has_server) const {
  if (time_ || tests_ || has_rounds_) return {.time = time_, .tests_max = tests_};
  return {.time = usual_search_time, .tests_min = has_server ? server_search_tests : 0};
}

HuntBounds::PhaseBound HuntBounds::shrinking(bool has_server) const {
  if (shrinking_time_ || shrinking_tests_) {
    return {.time = shrinking_time_, .tests_max = shrinking_tests_};
  }
  if (is_counted()) return {.tests_max = usual_shrinking_tests};
  return {.time = workbench::HuntLimits().shrinking_time,
          .tests_min = has_server ? server_shrinking_tests : 0};
}

bool HuntBounds::wants_shrinking() const {
  return shrinking_time_ != std::chrono::nanoseconds::zero() && shrinking_tests_ != 0U;
}

std::string_view HuntBounds::shrinking_flags() const {
  const PhaseBound bound = shrinking(/*has_server=*/false);
  if (!bound.time) return "--shrink-tests";
  return bound.tests_max ? "--shrink-for and --shrink-tests" : "--shrink-for";
}

std::optional<std::chrono::nanoseconds> HuntBounds::total_time(bool has_server) const {
  const PhaseBound first = search(has_server);
  const PhaseBound second = shrinking(has_server);
  if (!first.has_fixed_time() || !second.has_fixed_time()) return std::nullopt;
  return *first.time + *second.time + time_for_reruns;
}

std::string HuntBounds::PhaseBound::describe() const {
  if (!time)
    return "with " + (tests_max ? workbench::count_of(*tests_max, "test") : "one round of tests");
  const std::string text = "for " + core::format_duration(*time);
  if (tests_max) return fmt::format("{} or {}", text, workbench::count_of(*tests_max, "test"));
  return tests_min == 0 ? text : fmt::format("{}, or until {} tests have ended", text, tests_min);
}

std::string HuntBounds::describe(std::uint64_t seed, bool has_server) const {
  const std::string text =
      fmt::format("searching {}, seed {}", search(has_server).describe(), seed);
  if (const auto total = total_time(has_server)) {
    return fmt::format("{}; with shrinking and reruns, at most {}", text,
                       core::format_duration(*total));
  }
  return wants_shrinking() && !has_rounds_
             ? fmt::format("{}; shrinking {}", text, shrinking(has_server).describe())
             : text;
}

workbench::HuntLimits HuntBounds::limits(bool has_server,
                                         const workbench::HuntProgress& progress) const {
  const PhaseBound first = search(has_server);
  const PhaseBound second = shrinking(has_server);
  workbench::HuntLimits limits;
  // The time of the search leaves out what was spent on a failure that turned out to be none.
  limits.search_is_over = [first, &progress] {
    const auto spent =
        progress.spent[static_cast<std::size_t>(workbench::HuntProgress::Phase::search)];
    return first.time && workbench::has_run_out(spent, *first.time, progress.runs, first.tests_min);
  };
  limits.tests_max = first.tests_max;
  limits.ends_after_round = has_rounds_ && !time_ && !tests_;
  limits.shrinking_time =
      std::chrono::duration_cast<std::chrono::milliseconds>(second.time.value_or(unlimited_time));
  limits.shrinking_tests_max = second.tests_max;
  limits.shrinking_tests_min = second.tests_min;
  if (!second.time) limits.counting_time = unlimited_time;
  if (const auto total = total_time(has_server)) {
    limits.deadline = std::chrono::steady_clock::now() + *total;
  }
  return limits;
}

}  // namespace bruit::cli
