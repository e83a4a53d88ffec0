// Commands that are printed run again as they stand, whatever names somebody chose.
#include "bruit/cli/output/command_line.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <algorithm>
#include <cstdlib>

#include "cli/bruit_command.h"

namespace bruit::cli::command_line_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(ShellLine, HasQuotesWhereAShellNeedsThem) {
  EXPECT_EQ(shell_line({"bruit", "sim", "--latency=1.5"}), "bruit sim --latency=1.5");
  EXPECT_EQ(shell_line({"my file", "it's", "", "$HOME"}), "'my file' 'it'\\''s' '' '$HOME'");
}

TEST(WordsOf, AnOptionGiveItAgain) {
  CLI::App app;
  std::vector<std::string> names;
  std::vector<std::string> faults;
  bool strict = false;
  int rate = 0;
  const auto* repeated = app.add_option("-n,--node", names);
  const auto* listed = app.add_option("--faults", faults)->delimiter(',');
  const auto* flag = app.add_flag("--strict", strict);
  const auto* missing = app.add_option("--rate", rate);
  std::vector<std::string> words{"-n", "a", "-n", "b", "--faults", "loss,kill", "--strict"};
  std::reverse(words.begin(), words.end());  // as CLI11 wants it
  app.parse(words);
  EXPECT_THAT(words_of(*repeated), ElementsAre("--node", "a", "--node", "b"));
  EXPECT_THAT(words_of(*listed), ElementsAre("--faults", "loss,kill"));
  EXPECT_THAT(words_of(*flag), ElementsAre("--strict"));
  EXPECT_THAT(words_of(*missing), IsEmpty());
}

// The last line of a file's comment is the command.
std::string command_in(const std::filesystem::path& schedule) {
  const std::string text = read_file(schedule);
  const std::size_t begin = text.find("# bruit sim ") + 2;
  return text.substr(begin, text.find('\n', begin) - begin);
}

int run_by_shell(const std::string& command) {
  const std::string path = std::filesystem::path(program("bruit")).parent_path().string();
  const int status =
      std::system(("PATH='" + path + "':$PATH; " + command + " > /dev/null").c_str());
  return WEXITSTATUS(status);
}

TEST(PrintedCommands, RunAgainWithFilesAndNodesOfAnyName) {
  const TemporaryFolder folder;
  const std::string small = (folder.path() / "it's small.txt").string();
  for (const std::vector<std::string>& nodes :
       {std::vector<std::string>{"--nodes", "a,b,c"}, {"-n", "a", "-n", "b", "-n", "c"}}) {
    std::vector<std::string> words{"sim",    "--challenge", "3c",       "--strategy", "flood",
                                   "--seed", "0",           "--shrink", small};
    words.insert(words.end(), nodes.begin(), nodes.end());
    const Finished finished = run_bruit(words);
    ASSERT_EQ(finished.code, 1) << finished.err;
    EXPECT_EQ(run_by_shell(command_in(small)), 1) << command_in(small);
    const std::size_t failed = finished.out.find("  bruit sim ", finished.out.find("failed:\n"));
    const std::string again = finished.out.substr(failed, finished.out.find('#', failed) - failed);
    EXPECT_EQ(run_by_shell(again), 1) << again;
  }
  EXPECT_EQ(
      run_bruit({"explore", "--strategy", "flood", "--node-count", "2", "--found", small}).code, 1);
  EXPECT_EQ(run_by_shell(command_in(small)), 1) << command_in(small);
}

TEST(PrintedCommands, TakeAScheduleFromStdin) {
  EXPECT_EQ(run_by_shell("printf 'scenario 1\\n0s cut n0 -> n1\\n0s client 0 broadcast\\n' | "
                         "bruit sim --strategy flood --node-count 2 --seed 0 --schedule -"),
            1);
}

}  // namespace
}  // namespace bruit::cli::command_line_test
