// What scripts and CI systems read of `bruit test`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "bruit/cli/output/junit.h"
#include "bruit/workbench/runs/store_estimate.h"
#include "cli/bruit_command.h"

namespace bruit::cli::maelstrom_scripts_test {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

TEST(MaelstromScripts, FindTheResultMapAndTheClosingLineOnStdoutAndInTheLog) {
  BruitCommand command(
      "test", {"--strategy", "rounds", "--time-limit", "5", "--no-report", "--password", "secret"});
  const Finished finished = command.finish();
  const std::string log = command.file("jepsen.log");
  for (const std::string& text : {finished.out, log}) {
    EXPECT_THAT(text, HasSubstr(command.file("results.edn")));
    EXPECT_THAT(text, EndsWith("\nEverything looks good! ヽ(‘ー`)ノ\n"));
  }
  EXPECT_THAT(finished.out, StartsWith("verdict  "));
  EXPECT_THAT(finished.err, HasSubstr("The test is valid."));
  EXPECT_THAT(log, HasSubstr("jepsen.core: Command line:\nbruit test "));
  EXPECT_THAT(log, HasSubstr("--time-limit 5 --no-report --password hidden"));
}

TEST(MaelstromScripts, NeverFindGoodNewsOfAnInvalidRun) {
  BruitCommand command(
      "test", {"--strategy", "flood", "--faults", "loss=1", "--time-limit", "5", "--no-report"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 1);
  for (const std::string& text : {finished.out, command.file("jepsen.log")}) {
    EXPECT_THAT(text, HasSubstr("\nAnalysis invalid!"));
    EXPECT_THAT(text, Not(HasSubstr("looks good")));
  }
}

TEST(MaelstromScripts, GetPureJsonWhenTheyAskForIt) {
  BruitCommand command("test",
                       {"--strategy", "rounds", "--time-limit", "5", "--no-report", "--json", "-"});
  EXPECT_EQ(boost::json::parse(command.finish().out).at("valid"), true);
}

TEST(MaelstromScripts, GetOnlyCharactersThatXmlAllows) {
  const std::vector<JunitCase> cases{{.name = "caf\xE9 é",
                                      .seconds = 0,
                                      .outcome = JunitCase::Outcome::failed,
                                      .why = "a\xEF\xBF\xBF-\xEF\xBF\xBE-\xED\xA0\x80z"}};
  const std::string xml = junit_xml("suite", cases);
  EXPECT_THAT(xml, HasSubstr("name=\"caf? é\""));
  EXPECT_THAT(xml, HasSubstr("message=\"a?-?-???z\""));
}

TEST(StoreSize, IsAnnouncedBeforeALargeRun) {
  const auto note_for = [](const char* seconds) {
    return BruitCommand("test",
                        {"--bin", "/no/such/node", "--rate", "100", "--time-limit", seconds})
        .finish()
        .err;
  };
  EXPECT_THAT(note_for("200"), testing::ContainsRegex("about 2[0-9][0-9] MB.*lower --time-limit"));
  EXPECT_THAT(note_for("20"), Not(HasSubstr("MB")));
}

TEST(StoreSize, EstimateIsCloseToTheWrittenHistory) {
  BruitCommand command("test", {"--strategy", "rounds", "--rate", "100", "--time-limit", "15",
                                "--no-report", "--no-trace"});
  ASSERT_EQ(command.finish().code, 0);
  workbench::TestOptions options;
  options.load.rate = 100;
  options.load.time_limit = std::chrono::seconds(15);
  const auto written =
      static_cast<double>(command.file("history.edn").size() + command.file("history.txt").size());
  EXPECT_NEAR(workbench::estimate_store_size(options).history_bytes, written, written / 4);
}

}  // namespace
}  // namespace bruit::cli::maelstrom_scripts_test
