// `bruit check`: exit codes, what is printed where, and errors.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "cli/bruit_command.h"
#include "places.h"

namespace bruit::cli::check_command_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

Finished check(std::vector<std::string> words) {
  words.insert(words.begin(), "check");
  return run_bruit(words);
}

std::string recorded(const std::string& run) {
  return test_data("workbench/golden-txn/" + run) + "/history.edn.gz";
}

TEST(CheckCommand, AValidHistory) {
  const Finished finished = check({"-w", "txn-list-append", recorded("txn-list-append-correct")});
  EXPECT_EQ(finished.code, 0) << finished.err;
  EXPECT_THAT(finished.out, HasSubstr(":workload {:valid? true}"));
  EXPECT_THAT(finished.out, StartsWith("{:stats {:valid? true,"));
  EXPECT_EQ(finished.err, "The history is valid.\n");
}

TEST(CheckCommand, AnInvalidOneIsExplained) {
  const Finished finished = check({"-w", "txn-list-append", recorded("txn-list-append-stale")});
  EXPECT_EQ(finished.code, 1);
  EXPECT_THAT(finished.out, HasSubstr(":anomaly-types"));
  // Nothing is called lost that only an old state lacks.
  EXPECT_THAT(finished.err,
              StartsWith("The consistency model strong-snapshot-isolation is violated"));
  EXPECT_THAT(finished.err, HasSubstr("though T2 had appended it and was acknowledged"));
}

TEST(CheckCommand, ALogIsExplained) {
  const Finished valid = check({"-w", "kafka", recorded("kafka-correct")});
  EXPECT_EQ(valid.code, 0) << valid.err;
  EXPECT_EQ(valid.err, "The history is valid.\n");
  const Finished lost = check({"-w", "kafka", recorded("kafka-lost")});
  EXPECT_EQ(lost.code, 1);
  EXPECT_THAT(lost.out, HasSubstr(":lost-write {:count 14"));
  EXPECT_THAT(lost.err, HasSubstr("put message 5 of key \"8\" at offset 4.\n"));
  EXPECT_THAT(lost.err, HasSubstr("returned the later message at offset 15"));
}

TEST(CheckCommand, ADamagedLogHasItsPlace) {
  const TemporaryFolder folder;
  const auto path = folder.path() / "history.edn";
  const std::string head =
      "{:index 0, :time 0, :type :invoke, :process 0, :f :poll, :value [[:poll]]}\n";
  const auto said = [&](const std::string& line) {
    std::ofstream(path) << head << line << "\n";
    const Finished finished = check({"-w", "kafka", path.string()});
    EXPECT_EQ(finished.code, 254);
    return finished.err;
  };
  EXPECT_THAT(said("{:index 1, :time 1, :type :ok, :process 0, :f :poll, :value [[:poll {]]}"),
              HasSubstr(":2: column 70: expected a value, found ']'"));
  EXPECT_THAT(
      said("{:index 1, :time 1, :type :ok, :process 0, :f :poll, :value [[:poll {\"a\" 3}]]}"),
      HasSubstr("the operation at index 1: expected a vector of [offset value], found 3"));
}

TEST(CheckCommand, OneWithoutAVerdict) {
  const Finished finished = check({"-w", "txn-list-append", recorded("txn-list-append-future")});
  EXPECT_EQ(finished.code, 2);
  EXPECT_THAT(finished.err, HasSubstr("returned an element that no transaction appended"));
}

TEST(CheckCommand, AgainstOtherModels) {
  EXPECT_EQ(check({"-w", "txn-list-append", recorded("txn-list-append-stale"),
                   "--consistency-models", "serializable"})
                .code,
            0);
  EXPECT_EQ(check({"-w", "txn-rw-register", recorded("txn-rw-register-write-skew"),
                   "--consistency-models", "snapshot-isolation"})
                .code,
            check({"-w", "txn-rw-register", recorded("txn-rw-register-write-skew"),
                   "--consistency-models", "PL-SI"})
                .code);
}

TEST(CheckCommand, SaysOfAModelThatItForbidsNothing) {
  const Finished finished = check({"-w", "txn-list-append", recorded("txn-list-append-stale"),
                                   "--consistency-models", "linearizable,serializable,PRAM"});
  EXPECT_EQ(finished.code, 2);
  EXPECT_THAT(finished.err, HasSubstr("note: Nothing that linearizable and PRAM forbid is "
                                      "checked, as in Maelstrom"));
}

TEST(CheckCommand, AsJson) {
  const Finished finished =
      check({"-w", "txn-rw-register", recorded("txn-rw-register-aborted-read"), "--json"});
  EXPECT_EQ(finished.code, 1);
  const auto results = boost::json::parse(finished.out).as_object();
  EXPECT_EQ(results.at("valid"), false);
  EXPECT_EQ(results.at("workload").as_object().at("anomaly-types").as_array().at(0), "G1a");
}

TEST(CheckCommand, EveryKindOfCycleUnlessEllesVerdictIsWanted) {
  std::vector<std::string> words = {"-w", "txn-rw-register", recorded("real-ex-6c")};
  const Finished finished = check(words);
  words.emplace_back("--no-complete");
  EXPECT_THAT(check(words).err, HasSubstr("--complete looks for every kind"));
  EXPECT_EQ(finished.code, 1);
  EXPECT_EQ(finished.err.find("--complete"), std::string::npos);
}

TEST(CheckCommand, AnotherWorkload) {
  EXPECT_EQ(check({"-w", "g-counter", recorded("g-counter-correct")}).code, 0);
  EXPECT_EQ(check({"-w", "g-counter", recorded("g-counter-lost")}).code, 1);
  EXPECT_EQ(check({"-w", "lin-kv", recorded("lin-kv-local")}).code, 1);
}

TEST(CheckCommand, AvailabilityIsHeldAgainstAGoal) {
  const std::string file = recorded("g-counter-correct");
  EXPECT_EQ(check({"-w", "g-counter", file, "--availability", "0.5"}).code, 0);
  EXPECT_THAT(check({"-w", "g-counter", file, "--availability", "most"}).err,
              HasSubstr("--availability: most is neither `total` nor a fraction from 0 to 1"));
}

TEST(CheckCommand, AHistoryOfATestOfOurs) {
  BruitCommand run("test", {"--strategy", "tree", "--node-count", "3", "--rate", "20",
                            "--time-limit", "2", "--seed", "1"});
  ASSERT_EQ(run.finish().code, 0);
  const Finished finished = check({"-w", "broadcast", (run.run_folder() / "history.edn").string()});
  EXPECT_EQ(finished.code, 0) << finished.err;
}

TEST(CheckCommand, DamagedFilesAreErrorsWithLineAndColumn) {
  const TemporaryFolder folder;
  const std::string path = (folder.path() / "history.edn").string();
  std::ofstream(path) << "{:index 0, :time 1, :type :invoke, :process 0, :f :txn, :value []}\n"
                      << "{:index 1, :time 2, :type :ok, :process 0, :f :txn, :value [[:r 1 2]}\n";
  const Finished txn = check({"-w", "txn-list-append", path});
  EXPECT_EQ(txn.code, 254);
  EXPECT_THAT(txn.err,
              HasSubstr(path + ":2: column 67: expected the result of a list read: nil or a "
                               "vector, found '2'"));
  EXPECT_EQ(txn.out, "");
  const Finished broadcast = check({"-w", "broadcast", path});
  EXPECT_EQ(broadcast.code, 254);
  EXPECT_THAT(broadcast.err, HasSubstr(path + ":"));
  EXPECT_EQ(check({"-w", "echo", (folder.path() / "nothing.edn").string()}).code, 254);
}

TEST(CheckCommand, BadArgumentsAreErrors) {
  const std::string file = recorded("txn-list-append-correct");
  const Finished workload = check({"-w", "txn", file});
  EXPECT_EQ(workload.code, 254);
  EXPECT_THAT(workload.err, HasSubstr("txn is not a workload"));
  const Finished model =
      check({"-w", "txn-list-append", file, "--consistency-models", "serialisable"});
  EXPECT_EQ(model.code, 254);
  EXPECT_THAT(model.err, HasSubstr("serialisable is not a consistency model; expected "));
  EXPECT_EQ(check({"-w", "echo", file, "--complete"}).code, 254);
  EXPECT_EQ(check({file}).code, 0);
}

TEST(CheckCommand, AHistoryOfAnotherWorkloadIsAnError) {
  const Finished finished = check({"-w", "echo", recorded("g-counter-lost")});
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err, HasSubstr("does not belong to the workload echo"));
}

TEST(CheckCommand, AnOlderStoreOfJepsenHasOnlyColumns) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "history.txt")
      << "0\t:invoke\t:cas\t[\"a\" 1]\n0\t:ok\t:cas\t[\"a\" 1]\n";
  const Finished empty = check({folder.path().string()});
  EXPECT_EQ(empty.code, 1);
  EXPECT_THAT(empty.err, HasSubstr("--initial-value '\"a\"'"));
  EXPECT_EQ(check({folder.path().string(), "--initial-value", "\"a\""}).code, 0);
  EXPECT_EQ(check({folder.path().string(), "-w", "register", "--initial-value", "a"}).code, 0);
  EXPECT_EQ(check({folder.path().string(), "--initial-value", "[1"}).code, 254);
}

TEST(CheckCommand, OnlyTheDirectoryOfMaelstromAllowsAStaleCounter) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "history.edn")
      << "{:process 0 :type :invoke :f :add :value 1} {:process 0 :type :ok :f :add :value 1}"
      << "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 0}";
  std::ofstream(folder.path() / "results.edn") << "{:counter {:valid? false}, :valid? false}";
  EXPECT_EQ(check({folder.path().string()}).code, 1);
  std::ofstream(folder.path() / "results.edn") << "{:net {:valid? true}, :valid? true}";
  EXPECT_EQ(check({folder.path().string(), "--no-complete"}).code, 0);
  EXPECT_EQ(check({folder.path().string()}).code, 2) << "the run has no final read";
}

TEST(CheckCommand, AStoredFailureThatItDoesNotFindIsNamed) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "history.txt") << "0 :invoke :acquire nil\n0 :ok :acquire nil\n";
  std::ofstream(folder.path() / "results.edn") << "{:fence {:valid? false}, :valid? false}";
  const Finished finished = check({folder.path().string()});
  EXPECT_EQ(finished.code, 2);
  EXPECT_THAT(finished.err, HasSubstr("the run has stored a failure in :fence,"));
}

TEST(CheckCommand, ABankTakesItsRulesFromFlags) {
  const TemporaryFolder folder;
  const std::string path = (folder.path() / "bank.edn").string();
  std::ofstream(path)
      << "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value {0 -1, 1 11}}";
  EXPECT_EQ(check({path, "-w", "bank"}).code, 1);
  EXPECT_EQ(check({path, "-w", "bank", "--negative-balances"}).code, 0);
  EXPECT_EQ(check({path, "-w", "bank", "--negative-balances", "--total-amount", "010"}).code, 0);
  EXPECT_EQ(check({path, "-w", "bank", "--negative-balances", "--total-amount", "8"}).code, 1);
}

TEST(CheckCommand, OutputThatDoesNotFitIsAnError) {
  const std::string command = program("bruit") + " check -w txn-list-append " +
                              recorded("txn-list-append-correct") + " > /dev/full 2> /dev/null";
  EXPECT_EQ(WEXITSTATUS(std::system(command.c_str())), 255);
}

TEST(CheckCommand, RenamesOperations) {
  const TemporaryFolder folder;
  const std::string path = (folder.path() / "history.txt").string();
  std::ofstream(path) << "0 :invoke :set [1 2]\n0 :ok :set [1 2]\n"
                         "0 :invoke :fetch nil\n0 :ok :fetch [1 2]\n";
  EXPECT_EQ(check({"--pairs-are-values", "--rename", "set=write,:fetch=:read", path}).code, 0);
  EXPECT_EQ(
      check({"--rename", "set=write", "--rename=fetch=read", path, "--pairs-are-values"}).code, 0);
  for (const char* wrong : {"set", "set=", "=read", "a=b=c", "set=write,set=read"}) {
    const Finished finished = check({path, "--rename", wrong});
    EXPECT_EQ(finished.code, 254);
    EXPECT_THAT(finished.err, HasSubstr("--rename: ")) << wrong;
  }
}

}  // namespace
}  // namespace bruit::cli::check_command_test
