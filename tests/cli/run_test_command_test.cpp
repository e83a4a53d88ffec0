// The request that a search sends to its child must be the test that its printed command runs.
#include "bruit/cli/run_test_command.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "bruit/cli/flags/socket_flags.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/flags/verdict_flags.h"
#include "bruit/search/draw_case.h"
#include "bruit/search/jobs/program_settings.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::cli::run_test_command_test {
namespace {

using workbench::HuntCase;
using workbench::ProgramSettings;
using workbench::TestOptions;

// `words` have no --schedule.
TestOptions options_of_command(std::vector<std::string> words) {
  CLI::App app;
  TestFlags flags;
  workbench::SandboxRequest sandbox;
  VerdictFlags verdict;
  flags.add_to(app);
  add_socket_flags(app, sandbox, {});
  verdict.add_to(app);
  app.add_option("--bin");
  std::ranges::reverse(words);
  words.pop_back();  // "test"
  app.parse(words);
  TestOptions options = flags.options();
  sandbox.apply_to(options);
  verdict.apply_to(options);
  return options;
}

TestOptions options_of_child(const HuntCase& test, const ProgramSettings& settings) {
  workbench::TestRequest request = request_for(test, settings);
  request.store = "store";
  return options_of_request(workbench::parse_test_request(to_json(request)));
}

void expect_same_test(const HuntCase& test, const ProgramSettings& settings) {
  const std::vector<std::string> words = command_for(test, settings, {});
  SCOPED_TRACE(testing::PrintToString(words));
  const TestOptions typed = options_of_command(words);
  const TestOptions sent = options_of_child(test, settings);
  EXPECT_EQ(sent.seed, typed.seed);
  EXPECT_TRUE(sent.load == typed.load);
  EXPECT_TRUE(sent.policy == typed.policy);
  EXPECT_TRUE(sent.environment == typed.environment);
  EXPECT_EQ(sent.faults.scenario ? to_text(*sent.faults.scenario, sent.load.nodes) : "",
            test.has_schedule() ? schedule_of(test) : "");
}

TEST(RunTest, GetsTheTestThatThePrintedCommandRuns) {
  constexpr std::uint64_t tests_of_each = 30;
  const ProgramSettings strict{
      .path = "node",
      .sandbox = {.check_repeat = true, .date = workbench::parse_date("2027-03-01")},
      .consistency_models = "read-committed",
      .needs_total_availability = true,
      .strict = true,
      .fails_on = {"duplicate"},
      .skips_waiting = true,
      .event_limit = 5000};
  for (const std::string& name : workbench::workload_list()) {
    const workbench::HuntPlan plan{
        .workload = workbench::parse_workload(name).value(),
        .faults = workbench::hunted_kinds_of_nodes(),
        .seed = 3,
        .virtual_time = true,
        .time_scale = workbench::TimeScale{.unit = std::chrono::milliseconds(1001)},
        .has_directories = true};
    for (std::uint64_t number = 0; number < tests_of_each; ++number) {
      expect_same_test(
          draw_case(plan, number),
          number % 2 == 0 ? strict : ProgramSettings{.path = "node", .complete = false});
    }
  }
}

TEST(RunTest, AgreesWithTheCommandOnEveryKindOfTimeAndOnAServer) {
  using workbench::HuntTime;
  HuntCase test{.rate = 1.0 / 3,
                .time_limit = std::chrono::milliseconds(1001),
                .latency = std::chrono::nanoseconds(1'234'567),
                .seed = ~std::uint64_t{0},
                .warm_up = std::chrono::milliseconds(1003)};
  for (const HuntTime time : {HuntTime::usual, HuntTime::real_threads, HuntTime::virtual_time}) {
    test.time = time;
    expect_same_test(test,
                     {.path = "node", .sandbox = {.check_repeat = true}, .skips_waiting = true});
  }
  expect_same_test(test, {.path = "node",
                          .sandbox = {.server = "caf\xe9 \"$PORT\"",
                                      .shares_files = true,
                                      .subnet = "10.0.0.0/24",
                                      .keeps_payloads = true}});
}

TEST(RunTest, RefusesAFaultThatAProgramCannotHave) {
  const HuntCase edited{.scenario = {.faults = {{{}, workbench::Leave{0}}}, .operations = {}}};
  EXPECT_THAT([&] { options_of_child(edited, {.path = "node"}); },
              testing::ThrowsMessage<CLI::ValidationError>(testing::HasSubstr("are fixed")));
}

TEST(RunTest, RefusesALineThatIsNotARequest) {
  for (const char* line : {"", "[]", "{}", R"({"path":"node","store":"s","options":1})"}) {
    EXPECT_THROW(workbench::parse_test_request(line), std::invalid_argument) << line;
  }
}

}  // namespace
}  // namespace bruit::cli::run_test_command_test
