// The command and the finding of a test must repeat it to the nanosecond.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <CLI/CLI.hpp>
#include <ranges>
#include <string>
#include <vector>

#include "bruit/cli/flags/test_flags.h"
#include "bruit/search/findings/case_flags.h"
#include "bruit/search/jobs/program_settings.h"

namespace bruit::cli::printed_test_test {
namespace {

using workbench::Duration;
using workbench::HuntCase;

Duration any_time(Duration least, Duration most) {
  return Duration(
      *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(least.count(), most.count())));
}

HuntCase any_test() {
  using namespace std::chrono_literals;
  HuntCase test{.workload = workbench::Workload::kafka, .nodes = 3, .clients = 6};
  test.rate = *rc::gen::inRange(1, 1000) / static_cast<double>(*rc::gen::inRange(1, 1000));
  test.time_limit = any_time(1us, 24h);
  test.latency = any_time(0s, 1h);
  test.keys = *rc::gen::inRange<std::uint32_t>(1, 50);
  test.recovery = any_time(0s, 24h);
  test.seed = *rc::gen::arbitrary<std::uint64_t>();
  test.warm_up = any_time(0s, 24h);
  test.request_timeout = any_time(1ms, 1h);
  if (*rc::gen::arbitrary<bool>()) test.scenario.operations.emplace();
  return test;
}

void assert_same_load(const workbench::TestOptions& read, const workbench::TestOptions& run) {
  RC_ASSERT(read.load.rate == run.load.rate);
  RC_ASSERT(read.load.time_limit == run.load.time_limit);
  RC_ASSERT(read.load.key_count == run.load.key_count);
  RC_ASSERT(read.load.recovery == run.load.recovery);
  RC_ASSERT(read.load.warm_up == run.load.warm_up);
  RC_ASSERT(read.load.request_timeout == run.load.request_timeout);
  RC_ASSERT(read.environment.latency == run.environment.latency);
  RC_ASSERT(read.seed == run.seed);
}

RC_GTEST_PROP(PrintedTest, ItsCommandHasTheOptionsThatRan, ()) {
  const HuntCase test = any_test();
  std::vector<std::string> words = flags_of(test);
  std::erase(words, "--require-proof");  // Another class has the flags of the verdict.
  std::erase(words, "--allow-failures");
  CLI::App app;
  TestFlags flags;
  flags.add_to(app);
  app.parse(std::vector(std::from_range, std::views::reverse(words)));
  assert_same_load(flags.options({}), request_for(test, {}).options);
}

RC_GTEST_PROP(PrintedTest, ItsFindingHasTheOptionsThatRan, ()) {
  const HuntCase test = any_test();
  HuntCase read = workbench::parse_case_flags(recorded_flags_of(test), {});
  read.scenario = test.scenario;
  assert_same_load(request_for(read, {}).options, request_for(test, {}).options);
}

}  // namespace
}  // namespace bruit::cli::printed_test_test
