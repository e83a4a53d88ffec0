// bruit hunt as people start it: what it says if it finds nothing, what it leaves, what it refuses.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "cli/bruit_command.h"

namespace bruit::cli::hunt_command_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

TEST(HuntCommand, SaysWhatWasTriedAndLeavesNothing) {
  const TemporaryFolder folder;
  const std::filesystem::path store = folder.path() / "not/there";
  const Finished hunted = run_bruit({"hunt", "--strategy", "rounds", "--tests", "200", "--seed",
                                     "1", "--jobs", "2", "--store", store.string()});
  EXPECT_EQ(hunted.code, 0) << hunted.out << hunted.err;
  EXPECT_THAT(hunted.out, ContainsRegex("messages +sent +loss +duplicate +hold +cut +pause\n"));
  EXPECT_THAT(hunted.out, ContainsRegex("\ngather +[0-9]+ +[0-9]+"));
  EXPECT_THAT(hunted.out, Not(HasSubstr("kill  "))) << "which nobody asked for";
  EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
}

TEST(HuntCommand, KeepsTheSmallestRunAlone) {
  BruitCommand hunt("hunt", {"--strategy", "flood"});
  EXPECT_EQ(hunt.finish().code, 1);
  std::size_t runs = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(hunt.store())) {
    if (entry.path().filename() == "results.edn") ++runs;
  }
  EXPECT_EQ(runs, 1U);
}

TEST(HuntCommand, LeavesATestAsItWasFound) {
  BruitCommand shrunk("hunt", {"--strategy", "flood", "--seed", "1"});
  EXPECT_THAT(shrunk.finish().out, HasSubstr("has 2 nodes, 1 operation, 1 fault"));
  BruitCommand hunt("hunt", {"--strategy", "flood", "--seed", "1", "--shrink-for", "0s"});
  EXPECT_THAT(hunt.finish().out, ContainsRegex("has [23] nodes, [0-9]+ operations,"));
}

TEST(HuntCommand, RefusesFlagsOfProgramsForAStrategy) {
  for (const char* flag : {"--strict", "--real-time"}) {
    const Finished hunted = BruitCommand("hunt", {"--strategy", "rounds", flag}).finish();
    EXPECT_EQ(hunted.code, 254) << flag;
    EXPECT_THAT(hunted.err, HasSubstr("it applies only to programs. Add --bin"));
  }
}

TEST(HuntCommand, TakesNoFaultBesideNone) {
  const Finished hunted = run_bruit({"hunt", "--strategy", "rounds", "--kinds", "none,loss"});
  EXPECT_EQ(hunted.code, 254);
  EXPECT_THAT(hunted.err, HasSubstr("--kinds: none excludes the others"));
}

TEST(HuntCommand, NamesAWrongModelBeforeItBegins) {
  BruitCommand hunt("hunt", {"-w", "txn-rw-register", "--bin", program("echo"),
                             "--consistency-models", "strictly"});
  const Finished hunted = hunt.finish();
  EXPECT_EQ(hunted.code, 254);
  EXPECT_THAT(hunted.err, HasSubstr("strictly is not a consistency model"));
  EXPECT_TRUE(std::filesystem::is_empty(hunt.store()));
}

TEST(HuntCommand, EndsSoonIfNoNodeEverStarts) {
  BruitCommand hunt("hunt", {"--bin", "/bin/false", "--for", "10min"});
  const Finished hunted = hunt.finish();
  EXPECT_EQ(hunted.code, 2);
  EXPECT_LT(hunted.took, std::chrono::minutes(2));
  EXPECT_THAT(hunted.out, HasSubstr("before any operation completed. For example: node "));
}

}  // namespace
}  // namespace bruit::cli::hunt_command_test
