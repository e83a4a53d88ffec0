// Recorded runs of the real Maelstrom judged from their histories: what these decide is the same,
// value for value.
#include "bruit/checkers/recorded_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>

#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/workbench/judge/results.h"
#include "places.h"

namespace bruit::workbench::recorded_history_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

struct Run {
  const char* folder;  // below tests/workbench
  const char* workload;
  // Whether the workload's own map is decided: of lin-kv only the verdict is.
  bool has_same_map;
};

void PrintTo(const Run& run, std::ostream* out) { *out << run.folder; }

std::string file_of(const Run& run, const char* name) {
  return test_data("workbench/") + run.folder + "/" + name;
}

Edn recorded_results(const Run& run) {
  const auto in = open_input(file_of(run, "results.edn.gz"));
  return parse_edn(std::string(std::istreambuf_iterator<char>(*in), {}));
}

const Edn& section(const Edn& results, std::string_view key) {
  const Edn* const found = results.at(key);
  if (found == nullptr) throw std::runtime_error("there is no :" + std::string(key));
  return *found;
}

class RecordedHistory : public testing::TestWithParam<Run> {};

TEST_P(RecordedHistory, IsJudgedAsItWas) {
  const Edn results = recorded_results(GetParam());
  JudgeOptions options;
  options.workload = GetParam().workload;
  const Judgement judgement = judge_history_file(file_of(GetParam(), "history.edn.gz"), options);
  EXPECT_EQ(to_string(section(judgement.results, "stats")), to_string(section(results, "stats")));
  EXPECT_EQ(to_string(section(judgement.results, "availability")),
            to_string(section(results, "availability")));
  const Edn& ours = section(judgement.results, "workload");
  const Edn& theirs = section(results, "workload");
  EXPECT_EQ(validity_of(ours), validity_of(theirs));
  EXPECT_EQ(validity_of(judgement.results), validity_of(results));
  if (GetParam().has_same_map) {
    EXPECT_EQ(to_string(ours), to_string(theirs));
  }
}

INSTANTIATE_TEST_SUITE_P(
    Runs, RecordedHistory,
    testing::Values(Run{"golden/3a", "broadcast", true}, Run{"golden/3b", "broadcast", true},
                    Run{"golden/3b-partition-lost", "broadcast", true},
                    Run{"golden/3c-partition", "broadcast", true},
                    Run{"golden/3d", "broadcast", true},
                    Run{"golden/3d-overload-fail-info", "broadcast", true},
                    Run{"golden/3e-partition", "broadcast", true},
                    Run{"golden-txn/g-counter-correct", "g-counter", true},
                    Run{"golden-txn/g-counter-lost", "g-counter", true},
                    Run{"golden-txn/real-program-a-4", "g-counter", true},
                    Run{"golden-txn/real-err11kept", "g-counter", true},
                    Run{"golden-txn/lin-kv-correct", "lin-kv", false},
                    Run{"golden-txn/lin-kv-local", "lin-kv", false},
                    Run{"golden-txn/lin-kv-lost-cas", "lin-kv", false},
                    Run{"golden-txn/txn-list-append-correct", "txn-list-append", true},
                    Run{"golden-txn/txn-list-append-stale", "txn-list-append", false},
                    Run{"golden-txn/txn-rw-register-aborted-read", "txn-rw-register", true}),
    [](const auto& run) {
      std::string name = run.param.folder;
      std::replace_if(
          name.begin(), name.end(), [](char c) { return c == '/' || c == '-'; }, '_');
      return name;
    });

class JudgedText : public testing::Test {
 protected:
  JudgedText()
      : path_(testing::TempDir() + "/judged-" +
              testing::UnitTest::GetInstance()->current_test_info()->name() + ".edn") {}
  ~JudgedText() override { std::filesystem::remove(path_); }

  Judgement judge(const std::string& workload, const std::string& text, JudgeOptions options = {}) {
    std::ofstream(path_) << text;
    options.workload = workload;
    return judge_history_file(path_, options);
  }
  Validity validity(const std::string& workload, const std::string& text) {
    return validity_of(judge(workload, text).results);
  }

  std::string path_;
};

TEST_F(JudgedText, OfTheSmallWorkloads) {
  const std::string unique =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :generate, :value nil}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :generate, :value 5}\n"
      "{:index 2, :time 3, :type :invoke, :process 0, :f :generate, :value nil}\n";
  EXPECT_EQ(validity("unique-ids",
                     unique + "{:index 3, :time 4, :type :ok, :process 0, :f :generate, :value 6}"),
            Validity::valid);
  EXPECT_EQ(validity("unique-ids",
                     unique + "{:index 3, :time 4, :type :ok, :process 0, :f :generate, :value 5}"),
            Validity::invalid);
  const std::string echo =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :echo, :value \"a\"}\n";
  EXPECT_EQ(validity("echo", echo + "{:index 1, :time 2, :type :ok, :process 0, :f :echo, :value "
                                    "{:type \"echo_ok\", :echo \"a\"}}"),
            Validity::valid);
  EXPECT_EQ(validity("echo", echo + "{:index 1, :time 2, :type :ok, :process 0, :f :echo, :value "
                                    "{:type \"echo_ok\", :echo \"b\"}}"),
            Validity::invalid);
  const std::string set =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :add, :value 1}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :add, :value 1}\n"
      "{:index 2, :time 3, :type :invoke, :process 0, :f :read, :value nil}\n";
  EXPECT_EQ(
      validity("g-set", set + "{:index 3, :time 4, :type :ok, :process 0, :f :read, :value [1]}"),
      Validity::valid);
  EXPECT_EQ(
      validity("g-set", set + "{:index 3, :time 4, :type :ok, :process 0, :f :read, :value []}"),
      Validity::invalid);
  const std::string counter =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :add, :value -1}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :add, :value -1}\n"
      "{:index 2, :time 3, :type :invoke, :process 0, :f :read, :value nil, :final? true}\n";
  EXPECT_EQ(validity("pn-counter", counter + "{:index 3, :time 4, :type :ok, :process 0, :f :read, "
                                             ":value -1, :final? true}"),
            Validity::valid);
  EXPECT_EQ(validity("pn-counter", counter + "{:index 3, :time 4, :type :ok, :process 0, :f :read, "
                                             ":value 1, :final? true}"),
            Validity::invalid);
}

TEST_F(JudgedText, WhereNothingIsToBeJudgedThereIsNoVerdict) {
  const auto error_of = [&](const std::string& workload, const std::string& text) {
    try {
      return "valid? " + to_string(to_edn(validity(workload, text)));
    } catch (const HistoryError& error) {
      return std::string(error.what());
    }
  };
  const std::string nemesis =
      "{:index 0, :time 1, :type :info, :process :nemesis, :f :start, :value nil}\n";
  for (const std::string& workload : workload_list()) {
    EXPECT_THAT(error_of(workload, ""), HasSubstr("there is nothing to check")) << workload;
    EXPECT_THAT(error_of(workload, nemesis), HasSubstr("there is nothing to check")) << workload;
  }
  const std::string generate =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :generate, :value nil}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :generate, :value 5}\n";
  for (const char* workload : {"broadcast", "echo", "g-counter", "lin-kv", "kafka"}) {
    EXPECT_THAT(error_of(workload, generate), HasSubstr("does not belong to the workload"))
        << workload;
  }
  // `read` is of both.
  const std::string registers =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :read, :value [0 nil]}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :read, :value [0 nil]}\n"
      "{:index 2, :time 3, :type :invoke, :process 0, :f :write, :value [0 1]}\n";
  EXPECT_THAT(error_of("broadcast", registers), HasSubstr("does not belong to the workload"));
  const std::string set =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :read, :value nil}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :read, :value [1]}\n";
  EXPECT_THAT(error_of("g-counter", set), HasSubstr("expected :read to have an integer"));
}

TEST_F(JudgedText, SaysThatACounterWithoutLastReadsWasNotCompared) {
  const std::string add =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :add, :value 1}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :add, :value 1}\n";
  EXPECT_THAT(judge("g-counter", add).words, HasSubstr("no sum was compared"));
}

TEST_F(JudgedText, HasWordsOnlyForTransactionsThatAreWrong) {
  const std::string txns =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :txn, :value [[:append 1 1]]}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :txn, :value [[:append 1 1]]}\n"
      "{:index 2, :time 3, :type :invoke, :process 0, :f :txn, :value [[:r 1 nil]]}\n";
  EXPECT_EQ(judge("txn-list-append", txns + "{:index 3, :time 4, :type :ok, :process 0, :f :txn, "
                                            ":value [[:r 1 [1]]]}")
                .words,
            "");
  const std::string stale =
      txns + "{:index 3, :time 4, :type :ok, :process 0, :f :txn, :value [[:r 1 nil]]}";
  EXPECT_THAT(judge("txn-list-append", stale).words,
              HasSubstr("T1 read key 1 as nil, without 1, though T2 had appended it and was "
                        "acknowledged"));
  JudgeOptions weak;
  weak.models = "serializable";
  EXPECT_EQ(validity_of(judge("txn-list-append", stale, weak).results), Validity::valid);
}

TEST_F(JudgedText, ATransactionThatNeverEndedMayHaveHappened) {
  const std::string read =
      "{:type :invoke, :process 1, :value [[:r 1 nil]]}\n"
      "{:type :ok, :process 1, :value [[:r 1 [1]]]}\n";
  const std::string append = "{:type :invoke, :process 0, :value [[:append 1 1]]}\n";
  const Judgement before = judge("txn-list-append", append + read);
  EXPECT_EQ(validity_of(before.results), Validity::valid) << before.words;
  EXPECT_EQ(*before.results.at("stats", "info-count"), Edn(0));
  // But not before it began.
  EXPECT_EQ(validity("txn-list-append", read + append), Validity::invalid);
}

TEST_F(JudgedText, SaysOfTransactionsAndLogsTooThatTooFewSucceeded) {
  const std::string txns =
      "{:type :invoke, :process 0, :value [[:append 1 1]]}\n"
      "{:type :ok, :process 0, :value [[:append 1 1]]}\n"
      "{:type :invoke, :process 0, :value [[:r 1 nil]]}\n";
  JudgeOptions total;
  total.availability = TotalAvailability{};
  const Judgement half =
      judge("txn-list-append", txns + "{:type :fail, :process 0, :value [[:r 1 nil]]}", total);
  EXPECT_EQ(validity_of(half.results), Validity::invalid);
  EXPECT_EQ(half.words,
            "50 % of the operations succeeded; --availability requires all.\n"
            "No successful transaction has a read, so no value was compared.\n");

  const std::string none =
      "{:type :invoke, :process 0, :value [[:w 1 1]]}\n"
      "{:type :info, :process 0, :value [[:w 1 1]], :error :net-timeout}\n";
  EXPECT_THAT(
      judge("txn-rw-register", none).words,
      StartsWith("No `txn` succeeded in 1 attempt. First example: process 0 (index 1) "
                 "sent the request, and received no reply.\n\nNo transaction depends on another"));

  const std::string log =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :send, :value [[:send \"1\" 5]]}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :send, :value [[:send \"1\" [0 5]]]}\n"
      "{:index 2, :time 3, :type :invoke, :process 0, :f :poll, :value [[:poll]]}\n"
      "{:index 3, :time 4, :type :fail, :process 0, :f :poll, :value [[:poll]]}\n";
  const std::string words = judge("kafka", log, total).words;
  EXPECT_THAT(words, StartsWith("No `poll` succeeded in 1 attempt."));
  EXPECT_THAT(words, HasSubstr("no client had polled it by the end"));
  EXPECT_THAT(words, HasSubstr("\n\n50 % of the operations succeeded"));
}

TEST_F(JudgedText, ANoteNamesTheFlagIfOnlyTheStatsFail) {
  const auto names_flag = testing::Contains(HasSubstr("--workload-only"));
  const std::string failed_cas =
      "{:type :invoke, :process 0, :f :cas, :value [1 2]}\n"
      "{:type :fail, :process 0, :f :cas, :value [1 2]}\n";
  const std::string wrong_read =
      "{:type :invoke, :process 0, :f :read, :value nil}\n"
      "{:type :ok, :process 0, :f :read, :value 3}\n";
  EXPECT_THAT(judge("lin-kv", failed_cas).notes, names_flag);
  EXPECT_THAT(judge("lin-kv", failed_cas + wrong_read).notes, testing::Not(names_flag));
  EXPECT_THAT(judge("lin-kv", failed_cas, {.workload = "", .workload_only = true}).notes,
              testing::Not(names_flag));
}

TEST_F(JudgedText, OptionsThatDoNotFitAreErrors) {
  JudgeOptions models;
  models.models = "serializable";
  EXPECT_THROW(judge("echo", "", models), std::invalid_argument);
  models.models = "serialisable";
  EXPECT_THROW(judge("txn-list-append", "", models), std::invalid_argument);
  EXPECT_THROW(judge("no-such-workload", ""), std::invalid_argument);
}

TEST_F(JudgedText, AHistoryOfAnotherWorkloadIsAnError) {
  const std::string reads =
      "{:index 0, :time 1, :type :invoke, :process 0, :f :read, :value nil}\n"
      "{:index 1, :time 2, :type :ok, :process 0, :f :read, :value [1]}\n";
  for (const char* workload : {"echo", "unique-ids", "kafka"}) {
    EXPECT_THROW(judge(workload, reads), HistoryError) << workload;
  }
}

TEST_F(JudgedText, DamagedFilesOfEveryWorkloadAreErrorsThatNameThem) {
  for (const std::string& workload : workload_list()) {
    for (const char* text : {"{:index 0", "7", "{:index 0, :type :ok, :process 0, :f ]"}) {
      try {
        judge(workload, text);
        ADD_FAILURE() << workload << " took " << text;
      } catch (const HistoryError& error) {
        EXPECT_THAT(error.what(), HasSubstr(path_ + ":1: ")) << workload << ": " << text;
      }
    }
  }
}

}  // namespace
}  // namespace bruit::workbench::recorded_history_test
