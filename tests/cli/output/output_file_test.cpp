// Where results go: only one kind of them to stdout, and nothing else beside it.
#include "bruit/cli/output/output_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/bruit_command.h"

namespace bruit::cli::output_file_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

using Words = std::vector<std::string>;

const std::vector<Words> commands_with_files{
    {"test", "--strategy", "rounds", "--time-limit", "1", "--seed", "1", "--no-report"},
    {"challenge", "3a", "--sim", "--seed", "1", "--no-report"},
    {"hunt", "--strategy", "rounds", "--seed", "1", "--tests", "20"}};

Words with(Words words, const TemporaryFolder& store, const Words& more) {
  words.insert(words.end(), {"--store", store.path().string()});
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

TEST(OutputFiles, AreAloneOnStdout) {
  const TemporaryFolder store;
  for (const Words& command : commands_with_files) {
    const Finished xml = run_bruit(with(command, store, {"--junit", "-"}));
    EXPECT_EQ(xml.code, 0) << xml.err;
    EXPECT_THAT(xml.out, StartsWith("<?xml")) << command.front();
    const Finished json = run_bruit(with(command, store, {"--json", "-"}));
    EXPECT_THAT(json.out, testing::AnyOf(StartsWith("{"), StartsWith("["))) << command.front();
    EXPECT_NO_THROW(boost::json::parse(json.out));
  }
  EXPECT_THAT(run_bruit({"sim", "--seed", "1", "--time-limit", "1", "--write-schedule", "-"}).out,
              testing::EndsWith("scenario 10\n"));
}

TEST(OutputFiles, OfTwoKindsDoNotShareStdout) {
  const TemporaryFolder store;
  for (const Words& command : commands_with_files) {
    const Finished both = run_bruit(with(command, store, {"--json", "-", "--junit", "-"}));
    EXPECT_EQ(both.code, 254) << command.front();
    EXPECT_THAT(both.err, HasSubstr("--json and --junit: only one of them can go to stdout"));
    EXPECT_EQ(both.out, "");
  }
  EXPECT_EQ(run_bruit({"sim", "--seed", "0", "--trace", "-", "--csv", "-"}).code, 254);
  EXPECT_EQ(run_bruit({"explore", "--found", "-", "--json", "-"}).code, 254);
}

TEST(JunitFile, SaysOnceWhyATestBrokeOff) {
  const TemporaryFolder store;
  const Finished finished = run_bruit({"test", "-w", "echo", "--bin", "/bin/false", "--junit", "-",
                                       "--no-report", "--store", store.path().string()});
  EXPECT_EQ(finished.code, 255);
  std::size_t said = 0;
  const std::string why = "exited with status 1";
  for (std::size_t at = 0; (at = finished.out.find(why, at)) != std::string::npos; ++at) ++said;
  EXPECT_EQ(said, 2U) << "as the message and in the text: " << finished.out;
}

TEST(OutputFiles, AreNotTheSame) {
  const TemporaryFolder folder;
  const std::string file = (folder.path() / "all").string();
  const Finished finished = run_bruit({"sim", "--seed", "1", "--csv", file, "--json", file});
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err, HasSubstr("--csv and --json both write to " + file));
  EXPECT_EQ(run_bruit({"sim", "--seed", "1", "--csv", "/dev/null", "--json", "/dev/null"}).code, 0);
}

}  // namespace
}  // namespace bruit::cli::output_file_test
