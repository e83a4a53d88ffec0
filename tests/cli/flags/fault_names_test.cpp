// --nemesis, --faults and --kinds accept each other's names, or say why they cannot.
#include "bruit/cli/flags/fault_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <CLI/Error.hpp>
#include <string>
#include <vector>

#include "bruit/cli/flags/explore_flags.h"
#include "bruit/search/planning/planning.h"
#include "cli/bruit_command.h"

namespace bruit::cli::fault_names_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using workbench::FaultKind;
using Words = std::vector<std::string>;

template <typename Parse>
std::string refusal_of(const Parse& parse) {
  try {
    parse();
  } catch (const CLI::ValidationError& error) {
    return error.what();
  }
  return {};
}

std::string schedule_of(const std::string& flag, const std::string& faults) {
  const Finished finished = run_bruit({"sim", "--node-count", "3", "--journal", "--time-limit",
                                       "30", "--seed", "1", flag, faults, "--write-schedule", "-"});
  EXPECT_EQ(finished.code, 0) << flag << " " << faults << ": " << finished.err;
  return finished.out;
}

std::vector<FaultKind> hunted(const Words& words, bool has_virtual_time) {
  return kinds_named(parse_hunted_faults(words), has_virtual_time);
}

TEST(FaultNames, EveryFlagTakesEveryNameOrNamesACommandThatDoes) {
  const auto is_accepted_or_explained =
      testing::AnyOf(testing::IsEmpty(), testing::ContainsRegex("does not generate .*Use bruit "));
  for (const workbench::FaultRow& row : workbench::fault_rows()) {
    for (const std::string_view name : {row.name, row.synonym}) {
      if (name.empty()) continue;
      const Words words{std::string(name)};
      EXPECT_THAT(refusal_of([&] { parse_random_faults("--faults", words); }),
                  is_accepted_or_explained);
      EXPECT_THAT(refusal_of([&] { hunted(words, true); }), is_accepted_or_explained);
      EXPECT_THAT(refusal_of([&] { parse_kinds(words, 1); }), is_accepted_or_explained);
    }
  }
}

TEST(FaultNames, ASearchInjectsTheNearestKindThatItHas) {
  EXPECT_THAT(hunted(Words{"Double", " pause", "partition", "oneway", "stall"}, true),
              ElementsAre(FaultKind::duplicate, FaultKind::pause, FaultKind::partition,
                          FaultKind::partition, FaultKind::hold));
  EXPECT_THAT(refusal_of([] { hunted(Words{"churn"}, true); }),
              HasSubstr("needs the members of rounds. Use bruit sim --faults churn"));
  EXPECT_THAT(refusal_of([] { hunted(Words{"loss=0.1"}, true); }),
              HasSubstr("a search draws the values of its faults. Write loss"));
  EXPECT_EQ(parse_kinds({"churn"}, 1)[0].kinds,
            parse_kinds({"join+leave+move+remove"}, 1)[0].kinds);
}

TEST(FaultNames, ASetOmitsWhatNeedsVirtualTimeFromASearchWithoutIt) {
  EXPECT_THAT(hunted(Words{"all", "disk"}, true),
              testing::UnorderedElementsAreArray(workbench::hunted_kinds_of_nodes()));
  EXPECT_THAT(hunted(Words{"all"}, true), testing::Not(testing::Contains(FaultKind::torn_write)));
  EXPECT_THAT(hunted(Words{"chaos"}, false),
              ElementsAre(FaultKind::loss, FaultKind::duplicate, FaultKind::partition,
                          FaultKind::pause, FaultKind::kill, FaultKind::reorder));
}

TEST(FaultNames, NemesisKeepsJepsensDistributionAndTakesTheOtherFaults) {
  for (const char* faults : {"loss=0.1,oneway", "chaos,duplicate=0", "clock", "congestion"}) {
    EXPECT_EQ(schedule_of("--nemesis", faults), schedule_of("--faults", faults)) << faults;
  }
  EXPECT_NE(schedule_of("--nemesis", "kill"), schedule_of("--faults", "kill"));
  EXPECT_EQ(schedule_of("--faults", "hold"), schedule_of("--faults", "reorder"));
  EXPECT_THAT(schedule_of("--faults", "loss=0,chaos"), testing::Not(HasSubstr(" loss ")));
}

TEST(FaultNames, AValueOfOneFlagHoldsForAGroupOfTheOtherButNotForAnotherValue) {
  const Finished finished = run_bruit(
      {"sim", "--seed", "1", "--time-limit", "5", "--nemesis", "loss=0", "--faults", "chaos"});
  EXPECT_THAT(finished.out, HasSubstr("2 % duplicated"));
  EXPECT_THAT(finished.out, testing::Not(HasSubstr("of messages lost")));
  EXPECT_THAT(finished.out, testing::Not(HasSubstr("disk faults"))) << "there are no journals";
  EXPECT_THAT(run_bruit({"sim", "--nemesis", "loss=0.5", "--faults", "loss"}).err,
              HasSubstr("loss is given twice, with different values"));
}

TEST(FaultNames, ATestThatEndsBeforeItsFaultSaysSo) {
  const auto notes_with = [](const std::string& interval) {
    const TemporaryFolder store;
    return run_bruit({"test", "--time-limit", "2", "--seed", "1", "--faults", "oneway,pause",
                      "--nemesis-interval", interval, "--no-report", "--strategy", "rounds",
                      "--store", store.path().string()})
        .err;
  };
  EXPECT_THAT(notes_with("1000"), HasSubstr("note: this test has no fault pause or oneway"));
  EXPECT_THAT(notes_with("0.5"), testing::Not(HasSubstr("has no fault")));
}

TEST(FaultNames, NemesisRefusesWhatTheNodesCannotHave) {
  const Finished finished = run_bruit({"test", "--bin", "/bin/cat", "--nemesis", "drift"});
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err, HasSubstr("--nemesis: clock faults cannot be injected"));
}

}  // namespace
}  // namespace bruit::cli::fault_names_test
