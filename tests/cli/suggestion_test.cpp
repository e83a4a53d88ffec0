// Misspelt names.
#include "bruit/text/suggestion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <utility>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli::suggestion_test {
namespace {

using testing::HasSubstr;

TEST(Suggestion, IsTheNameWithTheFewestChanges) {
  const std::vector<std::string> names{"--rate", "--node-count", "--nodes"};
  EXPECT_EQ(nearest_name("--node-cuont", names), "--node-count");
  EXPECT_EQ(nearest_name("--rat", names), "--rate");
  EXPECT_EQ(nearest_name("--sedes", std::vector<std::string>{"--nodes", "--seeds"}), "--seeds")
      << "two letters have changed places";
  EXPECT_EQ(nearest_name("--faults", std::vector<std::string>{"--parts"}), "");
  EXPECT_EQ(nearest_name("--colour", names), "");
  EXPECT_EQ(nearest_name("--node-c", names), "--node-count") << "it begins so";
  EXPECT_EQ(nearest_name("--seed", names), "") << "dashes are no letters";
}

TEST(Suggestion, IsMadeOnTheCommandLine) {
  const Finished option = run_bruit({"test", "--node-cuont", "3"});
  EXPECT_EQ(option.code, 254);
  EXPECT_THAT(option.err, HasSubstr("Did you mean --node-count?"));
  EXPECT_THAT(run_bruit({"tset"}).err, HasSubstr("Did you mean test?"));
  const Finished program = run_bruit({"test", "./node.py"});
  EXPECT_EQ(program.code, 254);
  EXPECT_THAT(program.err, HasSubstr("did you mean --bin ./node.py?"));
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"challenge", "3b", "./node.py"}, {"challenge", "./node.py"}}) {
    const Finished challenge = run_bruit(words);
    EXPECT_EQ(challenge.code, 254);
    EXPECT_THAT(challenge.err, HasSubstr("did you mean --bin ./node.py?"));
  }
  EXPECT_THAT(run_bruit({"sim", "./node.py"}).err, HasSubstr("bruit test --bin ./node.py"));
  EXPECT_THAT(run_bruit({"report", "a/b", "c/d"}).err, testing::Not(HasSubstr("--bin")));
}

TEST(Suggestion, KnowsTheFlagsOfStrategiesToo) {
  for (const char* command : {"test", "hunt", "sim"}) {
    EXPECT_THAT(run_bruit({command, "--stratgy", "tree"}).err,
                HasSubstr("Did you mean --strategy?"));
    EXPECT_THAT(run_bruit({command, "--fllush-interval", "1s"}).err,
                HasSubstr("Did you mean --flush-interval?"));
  }
}

void expect_hints(const std::vector<std::pair<std::vector<std::string>, std::string>>& hints) {
  for (const auto& [words, hint] : hints) {
    const Finished finished = run_bruit(words);
    EXPECT_EQ(finished.code, 254) << hint;
    EXPECT_THAT(finished.err, HasSubstr(hint));
  }
}

TEST(Suggestion, ForTheFlagOfAnotherCommandIsItsSynonymAndNoSimilarWord) {
  expect_hints({{{"hunt", "--nemesis", "partition"}, "Did you mean --kinds?"},
                {{"hunt", "--nemesys=partition"}, "Did you mean --kinds?"},
                {{"explore", "--faults", "cut"}, "Did you mean --kinds?"},
                {{"challenge", "--faults", "cut"}, "Did you mean --nemesis?"},
                {{"test", "--for", "1s"}, "Did you mean --time-limit?"},
                {{"hunt", "--rate", "5"}, "--rate is a flag only of `bruit test`"},
                {{"search"}, "Did you mean hunt?"}});
}

TEST(Suggestion, ForAKeyOfTheApplicationFileIsThatFileUnlessItIsASynonym) {
  expect_hints({{{"hunt", "--check", "pytest"}, "`check` is a key of bruit.toml"},
                {{"test", "--load=pytest"}, "`load` is a key of bruit.toml"},
                {{"test", "--kinds", "kill"}, "Did you mean --nemesis or --faults?"},
                {{"hunt", "--", "pytest"}, "A test suite is the `check` of a bruit.toml"}});
}

TEST(Suggestion, ForAMisspeltFaultIsItsName) {
  expect_hints({{{"hunt", "--strategy", "flood", "--kinds", "races"}, "Did you mean race?"},
                {{"sim", "--faults", "los=0.1"}, "Did you mean loss?"}});
}

TEST(Suggestion, BlamesAnUnknownFlagWithoutItsValue) {
  expect_hints({{{"sim", "--tests", "3"}, "was not expected: --tests\n"}});
}

TEST(Suggestion, ForAnArgumentIsTheFlagOrTheCommandThatTakesIt) {
  const TemporaryFolder folder;
  const std::string project = folder.path().string();
  expect_hints({{{"test", project}, "Run `bruit init` in it"}});
  std::ofstream(folder.path() / "bruit.toml") << "check = \"true\"\n";
  expect_hints({{{"test", project}, "did you mean --app " + project},
                {{"test", "bruit.toml"}, "did you mean --app bruit.toml?"},
                {{"hunt", "--bin", "bruit.toml"}, "did you mean --app bruit.toml?"},
                {{"hunt", "compose.yaml"}, "`bruit init compose.yaml`"},
                {{"hunt", "3c"}, "did you mean --challenge 3c?"},
                {{"test", "3c"}, "`bruit challenge 3c`"},
                {{"test", "echo"}, "did you mean --workload echo?"},
                {{"serve", "8080"}, "Did you mean --port 8080?"},
                {{"serve", "my runs"}, "Did you mean --store 'my runs'?"},
                {{"sim", "tree"}, "did you mean --strategy tree?"}});
}

}  // namespace
}  // namespace bruit::cli::suggestion_test
