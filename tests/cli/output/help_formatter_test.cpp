// Help texts in a terminal of any width.
#include "bruit/cli/output/help_formatter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <sstream>

#include "cli/bruit_command.h"

namespace bruit::cli::help_formatter_test {
namespace {

using testing::HasSubstr;

TEST(Wrapped, BreaksBetweenWordsAndWhereTheTextDoes) {
  EXPECT_EQ(wrapped("one two three\nfour", 22, 2), "  one two three\n  four\n");
  EXPECT_EQ(wrapped("one two three four five six", 24, 4),
            "    one two three four\n    five six\n");
}

TEST(Wrapped, BreaksALongListBehindACommaAndLeavesOtherWordsWhole) {
  EXPECT_EQ(wrapped("{constant,uniform,exponential}", 20, 0), "{constant,uniform,\nexponential}\n");
  EXPECT_EQ(wrapped(std::string(30, 'x') + " y", 20, 0), std::string(30, 'x') + "\ny\n");
}

TEST(Help, InANarrowTerminalHasDescriptionsBelowTheNames) {
  CLI::App app;
  app.formatter(std::make_shared<HelpFormatter>(28));
  int longest = 0;
  app.add_option("--retry-longest", longest, "The wait doubles, up to this")
      ->type_name("DURATION")
      ->default_str("2s");
  EXPECT_THAT(app.help(), HasSubstr("  --retry-longest DURATION\n"
                                    "    The wait doubles, up to\n    this. Default: 2s\n"));
}

TEST(Help, OfEachCommandFitsInto80Columns) {
  const std::string all = run_bruit({"--help"}).out;
  for (const char* command :
       {"node", "test", "challenge", "sim", "explore", "hunt", "sweep", "serve", "report",
        "explain", "check", "journal", "completion", "manual"}) {
    EXPECT_THAT(all, HasSubstr("  " + std::string(command) + " "));
    std::istringstream help(run_bruit({command, "--help"}).out);
    for (std::string line; std::getline(help, line);) {
      EXPECT_LE(line.size(), 80U) << command << ": " << line;
    }
  }
}

TEST(Help, HasTheFlagsOfAGroupBelowItsName) {
  EXPECT_THAT(run_bruit({"test", "--help"}).out,
              HasSubstr("\nBuilt-in strategies:\n  --strategy NAME"));
}

TEST(Help, ShortFormHasExamplesAndOnlyTheCommonFlags) {
  for (const std::string command :
       {"node", "test", "challenge", "sim", "explore", "hunt", "sweep", "serve", "report",
        "explain", "check", "journal", "completion", "manual"}) {
    const std::string help = run_bruit({command, "-h"}).out;
    EXPECT_THAT(help, HasSubstr("\nExamples:\n  # ")) << command;
    EXPECT_LE(std::count(help.begin(), help.end(), '\n'), 70) << command;
  }
  const std::string help = run_bruit({"test", "-h"}).out;
  EXPECT_THAT(help, HasSubstr("\nCommon flags:\n  -w, --workload NAME"));
  EXPECT_THAT(help, testing::Not(HasSubstr("--ssh-private-key")));
  EXPECT_THAT(run_bruit({"test", "--help"}).out, HasSubstr("--ssh-private-key"));
}

}  // namespace
}  // namespace bruit::cli::help_formatter_test
