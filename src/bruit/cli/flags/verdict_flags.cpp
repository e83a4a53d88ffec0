#include "bruit/cli/flags/verdict_flags.h"

#include <fmt/format.h>

#include <CLI/Validators.hpp>
#include <chrono>

#include "bruit/basics/phrases.h"
#include "bruit/terminal/flags/duration_option.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/screen.h"
#include "bruit/workbench/judge/judge.h"
#include "bruit/workbench/options/node_list.h"

namespace bruit::cli {
namespace {

// For a check that asks every node, and expects `count` of them to succeed.
void expect_enough_nodes(const workbench::LoadOptions& load, const char* check_flag,
                         const char* count_flag, std::uint32_t count) {
  const std::string nodes = workbench::count_of(load.nodes.size(), "node");
  if (count > load.nodes.size()) {
    throw CLI::ValidationError(count_flag, "the cluster has only " + nodes);
  }
  if (load.concurrency < load.nodes.size()) {
    throw CLI::ValidationError(
        check_flag,
        fmt::format("each of the {} needs a client. Use --concurrency 1n or more", nodes));
  }
}

workbench::Duration rounded_seconds(double seconds) {
  return std::chrono::round<workbench::Duration>(std::chrono::duration<double>(seconds));
}

}  // namespace

void VerdictFlags::add_to(CLI::App& app) {
  constexpr double recovery_seconds_min = 0.001;
  constexpr double recovery_seconds_max = 1e7;
  app.add_flag("--allow-failures", allows_failures_,
               "Require only one operation to succeed, instead of one of each kind. Under "
               "faults, a correct node may fail every cas or read of a short test");
  app.add_flag("--require-proof", requires_proof_,
               "Call a test inconclusive instead of invalid if it only lacks evidence, as when "
               "no operation of some kind succeeded");
  app.add_option("--fail-on", fails_on_,
                 "Treat warnings of these kinds as failures, separated by commas, such as "
                 "duplicate. --strict does so for all kinds but check-repeated")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(workbench::warning_kind_names()), "")
      ->type_name("KINDS");
  CLI::Option* const recovery =
      app.add_option("--expect-recovery", recovery_seconds_,
                     "End all faults after the load, and fail if the cluster does not accept "
                     "changes within this time (a bare number is in seconds)")
          ->transform(optional_unit(std::chrono::seconds(1)))
          ->check(decimal_number(Bound::from, recovery_seconds_min, recovery_seconds_max));
  app.add_option("--serving-nodes", serving_nodes_,
                 "With --expect-recovery, require N nodes to accept a change")
      ->check(whole_number(1, workbench::node_count_max))
      ->needs(recovery)
      ->default_str("1");
  CLI::Option* const reads =
      app.add_option("--expect-reads", read_seconds_,
                     "At the end of the test, repeat a read of acknowledged data, and fail if the "
                     "cluster does not answer it within this time (a bare number is in seconds)")
          ->transform(optional_unit(std::chrono::seconds(1)))
          ->check(decimal_number(Bound::from, recovery_seconds_min, recovery_seconds_max));
  app.add_option("--reading-nodes", reading_nodes_,
                 "With --expect-reads, require N nodes to answer the read")
      ->check(whole_number(1, workbench::node_count_max))
      ->needs(reads)
      ->default_str("1");
  app.add_option(
         "--event-limit", event_limit_,
         "In virtual time, stop the test as inconclusive if it has more than N events, such "
         "as messages and timers, within 10 s. Default: no limit, or 200,000 for each host of an "
         "application")
      ->check(whole_number(1));
}

void VerdictFlags::apply_to(workbench::TestOptions& test) const {
  test.policy.allows_failures = allows_failures_;
  test.policy.requires_proof = requires_proof_;
  test.policy.fails_on = fails_on_;
  test.environment.event_limit = event_limit_;
  if (event_limit_ && !test.environment.virtual_time) {
    terminal::warn("note: --event-limit has no effect without --bin and --virtual-time\n");
  }
  if (recovery_seconds_) {
    expect_enough_nodes(test.load, "--expect-recovery", "--serving-nodes", serving_nodes_);
    test.policy.expected_recovery = rounded_seconds(*recovery_seconds_);
    test.policy.serving_nodes = serving_nodes_;
  }
  if (!read_seconds_) return;
  if (!can_read_back(test.load.workload)) {
    throw CLI::ValidationError("--expect-reads",
                               fmt::format("the workload {} has no read to repeat. Remove the flag",
                                           to_string(test.load.workload)));
  }
  expect_enough_nodes(test.load, "--expect-reads", "--reading-nodes", reading_nodes_);
  test.policy.expected_reads = rounded_seconds(*read_seconds_);
  test.policy.reading_nodes = reading_nodes_;
}

}  // namespace bruit::cli
