// Nodes that break the rules end the test at once, with a message that says which node did what and
// what was expected. The nodes are the scripts in bad_nodes/; those that are only found out by
// waiting are in tests/realtime/.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "cli/bruit_command.h"

namespace bruit::cli::bad_nodes_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr int bad_arguments = 254;
constexpr int broke_off = 255;

struct BadNode {
  std::string script;
  std::vector<std::string> said;  // on stderr
};

void PrintTo(const BadNode& node, std::ostream* out) { *out << node.script; }

struct EachBadNode : testing::TestWithParam<BadNode> {};

TEST_P(EachBadNode, EndsTheTestAtOnceWithAReason) {
  // The command waits neither for the load, nor for the recovery, nor for a client's timeout.
  BruitCommand command(
      "test", {"--bin", bad_node(GetParam().script), "--node-count", "2", "--time-limit", "1h",
               "--recovery", "1h", "--client-timeout", "1h"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, broke_off);
  EXPECT_THAT(finished.err, Not(HasSubstr("did not reply to `init` within")));
  for (const auto& text : GetParam().said) EXPECT_THAT(finished.err, HasSubstr(text));
  EXPECT_THAT(finished.err, Not(HasSubstr("Everything looks good")));
  // The reason is in the results as well, and they are whole.
  const auto results = command.results();
  EXPECT_FALSE(results.at("valid").as_bool());
  EXPECT_THAT(std::string(results.at_pointer("/early-end/reason").as_string()),
              HasSubstr(GetParam().said.front().substr(0, 7)));
  EXPECT_TRUE(std::filesystem::exists(command.run_folder() / "history.edn"));
  EXPECT_TRUE(std::filesystem::exists(command.store() / "latest" / "results.edn"));
}

INSTANTIATE_TEST_SUITE_P(
    Nodes, EachBadNode,
    testing::Values(
        BadNode{"exits-at-once",
                {"node n", "exited with status 3 during the test. A node must run",
                 "its last line on stderr:\n    cannot open the database"}},
        BadNode{"ends-mid-line",
                {"node n", "exited with status 3 during the test",
                 "its last line on stderr:\n    cannot open the database"}},
        BadNode{"prints-usage",
                {"node n", "printed a line that is not a message: not JSON",
                 "the line: usage: prints-usage [--help]"}},
        BadNode{"dies-mid-run",
                {"node n", "was killed by signal 11 (Segmentation fault) during the test",
                 "about to fall"}},
        BadNode{"prints-text",
                {"node n", "printed a line that is not a message: not JSON",
                 "the line: starting node n", "expected: {\"src\": \"n", "write logs to stderr",
                 "(it wrote nothing to stderr)"}},
        BadNode{"joins-lines",
                {"node n", "not JSON: extra data at byte ",
                 "do not let threads print at the same time"}},
        BadNode{"prints-no-message",
                {"node n", "field \"hello\" is not allowed next to src, dest and body",
                 "the line: {\"hello\":\"world\"}"}},
        BadNode{"prints-bytes",
                {"node n", "printed a line that is not a message: byte 1 (0xff) is not UTF-8",
                 "the line: \\xff\\xfe\\x00\\x01\"\n"}},
        BadNode{"adds-a-key",
                {"node n", "field \"time\" is not allowed next to src, dest and body"}},
        BadNode{"writes-to-nobody",
                {"node n", "sent a message to \"n99\", which does not exist; expected ",
                 "a node (n0 and n1)"}},
        BadNode{"writes-to-no-client",
                {"node n", "sent a message to \"c99999\", which does not exist"}},
        BadNode{"misspells-a-client",
                {"node n", "sent a message to \"c00\", which does not exist"}},
        BadNode{"closes-stdout",
                {"node n", "closed its stdout. A node must keep stdout open", "goodbye"}},
        BadNode{"refuses-init",
                {"node n", "replied to `init` with {\"type\":\"error\"",
                 "expected body {\"type\": \"init_ok\"",
                 "its last line on stderr:\n    the database is locked"}},
        BadNode{"misnumbers-init",
                {"node n", "replied to `init` with {\"type\":\"init_ok\",\"in_reply_to\":7}",
                 "expected body {\"type\": \"init_ok\", \"in_reply_to\": 1}"}},
        BadNode{"floods-stderr", {"node n", "exited with status 1", "last words"}}),
    [](const auto& tested) {
      std::string name = tested.param.script;
      std::replace(name.begin(), name.end(), '-', '_');
      return name;
    });

// Maelstrom finds it when it ends the nodes.
TEST(BadNode, ThatEndsWithItsLastAnswerIsNoticed) {
  const TemporaryFolder folder;
  const std::string schedule = (folder.path() / "schedule").string();
  std::ofstream(schedule) << "scenario 1\n0s client 0 broadcast\n";
  BruitCommand command("test", {"--bin", bad_node("ends-after-its-last-read"), "--node-count", "1",
                                "--time-limit", "1", "--schedule", schedule, "--skip-waiting"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, broke_off);
  EXPECT_THAT(finished.err, HasSubstr("node n0 exited with status 4 during the test"));
  EXPECT_EQ(command.results().at_pointer("/workload/stable-count"), 1) << "it had answered";
}

TEST(Program, ThatDoesNotExistIsNamed) {
  const Finished finished = BruitCommand("test", {"--bin", "/no/such/node"}).finish();
  EXPECT_EQ(finished.code, bad_arguments);
  EXPECT_EQ(finished.err,
            "bruit: --bin /no/such/node: No such file or directory; expected the path of a "
            "program\n");
  EXPECT_EQ(finished.out, "");
}

TEST(Program, ThatIsNotExecutableIsNamed) {
  const TemporaryFolder folder;
  const auto path = folder.path() / "node";
  std::ofstream(path) << "#!/bin/sh\n";
  const Finished finished = BruitCommand("test", {"--bin", path.string()}).finish();
  EXPECT_EQ(finished.code, bad_arguments);
  EXPECT_THAT(finished.err, AllOf(HasSubstr(path.string()), HasSubstr("not executable")));
}

TEST(Program, ThatIsAFolderIsNamed) {
  const Finished finished = BruitCommand("test", {"--bin", "/tmp"}).finish();
  EXPECT_EQ(finished.code, bad_arguments);
  EXPECT_THAT(finished.err, HasSubstr("--bin /tmp: not a file"));
}

// A test of a script with this text, which cannot be started.
std::string error_of_script(const std::string& text) {
  const TemporaryFolder folder;
  const auto path = folder.path() / "node";
  std::ofstream(path) << text;
  std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  const Finished finished = BruitCommand("test", {"--bin", path.string()}).finish();
  EXPECT_EQ(finished.code, broke_off);
  EXPECT_THAT(finished.err, HasSubstr("cannot execute " + path.string()));
  return finished.err;
}

TEST(Program, WithoutItsInterpreterIsNamed) {
  EXPECT_THAT(error_of_script("#!/no/such/interpreter\n"), HasSubstr("#!/no/such/interpreter"));
}

TEST(Program, WithLinesOfWindowsIsToldSo) {
  EXPECT_THAT(error_of_script("#!/bin/sh\r\ncat\r\n"),
              HasSubstr("#!/bin/sh\\x0d; lines must not end with a carriage return"));
}

TEST(Program, OfAChallengeIsCheckedToo) {
  const Finished finished = BruitCommand("challenge", {"3a", "--bin", "/no/such/node"}).finish();
  EXPECT_EQ(finished.code, bad_arguments);
  EXPECT_THAT(finished.err, HasSubstr("--bin /no/such/node"));
}

TEST(Challenge, ThatABadNodeBreaksOffSaysSoAndTriesNoOther) {
  const Finished finished =
      BruitCommand("challenge", {"all", "--bin", bad_node("exits-at-once")}).finish();
  EXPECT_EQ(finished.code, broke_off);
  EXPECT_THAT(finished.err, HasSubstr("exited with status 3"));
  EXPECT_THAT(finished.out, HasSubstr("\n3a "));
  EXPECT_THAT(finished.out, Not(HasSubstr("\n3b")));
}

TEST(Challenge, SaysAtOnceThatItsResultsCannotBeWritten) {
  const Finished finished = BruitCommand("challenge", {"3a", "--json", "/no/such/file"}).finish();
  EXPECT_EQ(finished.code, broke_off);
  EXPECT_EQ(finished.err,
            "bruit: --json /no/such/file: cannot be written: No such file or directory\n");
}

TEST(Store, ThatCannotBeWrittenIsNamed) {
  maelstrom::Child child("bruit",
                         {"test", "--bin", program("broadcast-3a"), "--store", "/dev/null/store"});
  EXPECT_EQ(child.wait(), broke_off);
  EXPECT_THAT(child.errors(), HasSubstr("/dev/null/store"));
}

TEST(Arguments, ThatAreWrongAreNamedWithWhatWasExpected) {
  const struct {
    std::vector<std::string> arguments;
    std::string expected;
  } cases[] = {
      {{"--", "x"}, "did you mean --bin "},
      {{"--bin", "x", "--workload", "kafak"}, "kafak is not a workload"},
      {{"--bin", "x", "--consistency-models", "strict"}, "strict is not a consistency model"},
      {{"--bin", "x", "--key-count", "51"}, "--key-count"},
      {{"--bin", "x", "--node-count", "0"},
       "--node-count: \"0\" is not a whole number from 1 to 1000000\n"},
      {{"--bin", "x", "--node-count", "5.5"}, "\"5.5\" is not a whole number"},
      {{"--bin", "x", "--seed", "-1"}, "--seed: \"-1\" is not a whole number of at least 0\n"},
      {{"--bin", "x", "--seed", "18446744073709551616"}, "is not a whole number"},
      {{"--bin", "x", "--time-limit", "0"}, "--time-limit: \"0\" is not a number above 0 and"},
      {{"--bin", "x", "--time-limit", "nan"}, "--time-limit: \"nan\" is not a duration"},
      {{"--bin", "x", "--rate", "many"}, "--rate: \"many\" is not a number from 0 to"},
      {{"--bin", "x", "--rate", "inf"}, "--rate: \"inf\" is not a number"},
      {{"--bin", "x", "--latency", "-1"}, "--latency: \"-1\" is not a number from 0 to 3600000\n"},
      {{"--bin", "x", "--latency-dist", "normal"}, "--latency-dist"},
      {{"--bin", "x", "--topology", "ring"}, "--topology"},
      {{"--bin", "x", "--nemesis", "fire"}, "--nemesis"},
      {{"--bin", "x", "--concurrency", "4m"}, "4m is not a valid number of clients"},
      {{"--bin", "x", "--concurrency", "0"}, "0 is not a valid number of clients"},
      {{"--bin", "x", "--availability", "1.5"}, "neither `total` nor a fraction"},
      {{"--bin", "x", "--no-such-flag"}, "--no-such-flag"},
  };
  for (const auto& bad : cases) {
    const Finished finished = BruitCommand("test", bad.arguments).finish();
    EXPECT_EQ(finished.code, bad_arguments) << bad.expected;
    EXPECT_THAT(finished.err, HasSubstr(bad.expected));
  }
}

}  // namespace
}  // namespace bruit::cli::bad_nodes_test
