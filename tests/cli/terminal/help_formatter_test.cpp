// Help texts in a terminal of any width.
#include "bruit/terminal/help_formatter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <sstream>

#include "bruit/terminal/screen.h"
#include "cli/bruit_command.h"

namespace bruit::cli::help_formatter_test {
namespace {

using terminal::HelpFormatter;
using terminal::wrapped;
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

TEST(Wrapped, LeavesACommandInBackticksWhole) {
  EXPECT_EQ(wrapped("run `bruit test --app x` now", 12, 0), "run\n`bruit test --app x`\nnow\n");
}

TEST(Fitted, WrapsAllButCommandsAndOnlyForATerminal) {
  const std::string text = "one two three\n  an item\n\n  bruit test --seed 1\n  docker pull a\n";
  EXPECT_EQ(terminal::fitted(text, {.columns = 8}), text);
  EXPECT_EQ(terminal::fitted(text, {.is_terminal = true, .columns = 8}),
            "one two\nthree\n  an\n    item\n\n  bruit test --seed 1\n  docker pull a\n");
}

TEST(Fitted, LeavesALineWholeWhoseMarginTakesMostOfTheScreen) {
  const std::string text = "         ^^^ ^^^\n            \n";
  EXPECT_EQ(terminal::fitted(text, {.is_terminal = true, .columns = 8}), text);
}

TEST(Help, ContinuesALongExampleAfterABackslashAndNeverInQuotes) {
  const terminal::HelpGuide guide{.commands = {{"tool", "", "tool --first --exec 'a b c' last\n"}}};
  CLI::App app("Does it", "tool");
  app.formatter(std::make_shared<HelpFormatter>(guide, 26));
  EXPECT_THAT(app.help(), HasSubstr("\n  tool --first --exec \\\n    'a b c' last\n"));
}

TEST(Help, InANarrowTerminalHasDescriptionsBelowTheNames) {
  const terminal::HelpGuide guide;
  CLI::App app;
  app.formatter(std::make_shared<HelpFormatter>(guide, 28));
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

TEST(Help, NamesTheFlagsOfStrategiesAndLeavesTheirDescriptionsToSim) {
  const std::string help = run_bruit({"help", "hunt"}).out;
  EXPECT_THAT(help, HasSubstr("as in `bruit sim --help`:\n  --strategy NAME\n  --max-latency"));
  EXPECT_THAT(help, testing::Not(HasSubstr("Excludes")));
  EXPECT_THAT(run_bruit({"sim", "--help"}).out, HasSubstr("--fan-out N                 Limit"));
}

TEST(Help, ShortFormHasExamplesAndOnlyTheCommonFlags) {
  EXPECT_LE(std::ranges::count(run_bruit({"-h"}).out, '\n'), 24);
  for (const std::string command :
       {"init", "replay", "doctor", "node", "test", "challenge", "sim", "explore", "hunt", "sweep",
        "serve", "report", "explain", "check", "journal", "completion", "manual"}) {
    const std::string help = run_bruit({command, "-h"}).out;
    EXPECT_THAT(help, HasSubstr("\nExamples:\n  ")) << command;
    EXPECT_LE(std::ranges::count(help, '\n'), 24) << command;
  }
  const std::string help = run_bruit({"test", "-h"}).out;
  EXPECT_THAT(help, HasSubstr("\nCommon flags:\n  -w,--workload NAME"));
  EXPECT_THAT(help, testing::Not(HasSubstr("--ssh-private-key")));
  EXPECT_THAT(run_bruit({"test", "--help"}).out, HasSubstr("--ssh-private-key"));
}

TEST(Help, ThatOfHuntHasTheFlagsOfNodesApartFromThoseOfApplications) {
  EXPECT_THAT(run_bruit({"hunt", "-h"}).out,
              HasSubstr("\nNodes and servers, common flags:\n  --bin "));
  const std::string help = run_bruit({"hunt", "--help"}).out;
  const std::size_t nodes = help.find("\nNodes and servers:\n");
  EXPECT_LT(help.find("\n  --fail-on "), nodes);
  EXPECT_GT(help.find("\n  --real-time "), nodes);
}

}  // namespace
}  // namespace bruit::cli::help_formatter_test
