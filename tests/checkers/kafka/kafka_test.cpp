// The checker of logs on histories that no recorded run has: written by hand, from what
// jepsen/tests/kafka.clj (0.3.7) and elle/txn.clj (0.2.2) make of them.
#include "bruit/checkers/kafka/kafka.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/kafka/kafka_words.h"

namespace bruit::workbench::kafka::kafka_test {
namespace {

using testing::HasSubstr;

// Operations one after the other: what is asked, how it ends, and with which value.
class Written {
 public:
  Written& op(const std::string& f, const std::string& asked, const std::string& type,
              const std::string& value) {
    line("invoke", f, asked);
    line(type, f, value);
    return *this;
  }
  Written& line(const std::string& type, const std::string& f, const std::string& value,
                int process = 0) {
    text_ += "{:index " + std::to_string(index_) + ", :time " + std::to_string(1000 * index_) +
             ", :type :" + type + ", :process " + std::to_string(process) + ", :f :" + f +
             ", :value " + value + "}\n";
    ++index_;
    return *this;
  }
  History history() const {
    std::istringstream in(text_);
    return read_history_edn(in, "history.edn");
  }

 private:
  std::string text_;
  int index_ = 0;
};

TEST(Kafka, NilIsAsGoodAsAnEmptyListOfMessages) {
  // What a node in Go makes of a slice that is nil.
  const History history = Written()
                              .op("send", "[[:send \"1\" 1]]", "ok", "[[:send \"1\" [0 1]]]")
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" nil}]]")
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[0 1]]}]]")
                              .history();
  const KafkaCheck check = check_kafka(history);
  EXPECT_EQ(check.result.validity, Validity::valid) << to_string(to_edn(check));
}

// Three messages, and a client that is not shown the second. `polls`: as its transaction has them.
History skipping(const std::string& polls, const std::string& assigned_by) {
  return Written()
      .op("send", "[[:send \"1\" 1]]", "ok", "[[:send \"1\" [0 1]]]")
      .op("send", "[[:send \"1\" 2]]", "ok", "[[:send \"1\" [1 2]]]")
      .op("send", "[[:send \"1\" 3]]", "ok", "[[:send \"1\" [2 3]]]")
      .op(assigned_by, "[\"1\"]", "ok", "[\"1\"]")
      .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[0 1]]}]]")
      .op("txn", "[[:poll] [:poll] [:poll]]", "ok", polls)
      .line("invoke", "poll", "[[:poll]]", 1)
      .line("ok", "poll", "[[:poll {\"1\" [[0 1] [1 2] [2 3]]}]]", 1)
      .history();
}

TEST(Kafka, APollWithoutNewsHidesNoSkipOfItsTransaction) {
  const auto errors = [](const std::string& polls) {
    return check_kafka(skipping(polls, "assign")).result.error_types();
  };
  using testing::Contains;
  EXPECT_THAT(errors("[[:poll {\"1\" [[2 3]]}]]"), Contains("poll-skip"));
  EXPECT_THAT(errors("[[:poll {\"1\" []}] [:poll {\"1\" [[2 3]]}]]"), Contains("poll-skip"));
  EXPECT_THAT(errors("[[:poll {\"1\" [[0 1]]}] [:poll {\"1\" []}] [:poll {\"1\" [[2 3]]}]]"),
              Contains("int-poll-skip"));
}

TEST(Kafka, WhoSubscribesMaySkip) {
  const std::string polls = "[[:poll {\"1\" [[2 3]]}]]";
  EXPECT_EQ(check_kafka(skipping(polls, "assign")).result.validity, Validity::invalid);
  const KafkaCheck check = check_kafka(skipping(polls, "subscribe"));
  EXPECT_EQ(check.result.validity, Validity::valid) << to_string(to_edn(check));
  EXPECT_THAT(check.result.error_types(), testing::ElementsAre("poll-skip"));
}

TEST(Kafka, PollsThatListAKeyAndNeverAMessageHaveNoVerdict) {
  const History history = Written()
                              .op("send", "[[:send \"1\" 1]]", "ok", "[[:send \"1\" [0 1]]]")
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" []}]]")
                              .history();
  const KafkaCheck check = check_kafka(history);
  EXPECT_EQ(to_string(to_edn(check)),
            "{:valid? :unknown, :error {:via [{:type java.lang.IndexOutOfBoundsException}]}}");
  // What is wrong is told all the same.
  EXPECT_THAT(in_words(check), HasSubstr("Polls return key \"1\", but never with a message."));
  EXPECT_THAT(in_words(check), HasSubstr("(unseen, found once)"));
}

TEST(Kafka, WhereNothingSucceedsThereIsNothingToJudgeAndThatIsInvalid) {
  const History history = Written()
                              .op("send", "[[:send \"1\" 1]]", "fail", "[[:send \"1\" 1]]")
                              .op("poll", "[[:poll]]", "fail", "[[:poll]]")
                              .op("crash", "nil", "info", "nil")
                              .history();
  const KafkaCheck check = check_kafka(history);
  EXPECT_EQ(to_string(to_edn(check)),
            "{:valid? false, :worst-realtime-lag {:time 0.0, :lag 0.0}, :bad-error-types "
            "(:empty-transaction-graph), :error-types (:empty-transaction-graph), :info-txn-causes "
            "(), :empty-transaction-graph {:count 1, :errs true}}");
  EXPECT_THAT(in_words(check), HasSubstr("no send and no poll succeeded before another one began"));
}

TEST(Kafka, AHistoryWithoutClientsIsValid) {
  EXPECT_EQ(check_kafka({}).result.validity, Validity::valid);
}

TEST(Kafka, OfAMessageThatWasPolledBeforeItWasSentEveryKindIsTold) {
  const History history = Written()
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[0 1]]}]]")
                              .op("send", "[[:send \"1\" 1]]", "ok", "[[:send \"1\" [0 1]]]")
                              .history();
  const KafkaCheck check = check_kafka(history);
  const Edn edn = to_edn(check);
  EXPECT_EQ(to_string(*edn.at("error-types")), "(:G1c-realtime :strong-PL-2-cycle-exists)");
  EXPECT_EQ(to_string(*edn.at("bad-error-types")), "(:G1c-realtime :strong-PL-2-cycle-exists)");
  EXPECT_EQ(to_string(*edn.at("strong-PL-2-cycle-exists")),
            "{:count 1, :errs [{:type :strong-PL-2-cycle-exists, :not :strong-read-committed, "
            ":subgraph [:union :ww :wwp :wr :wrp :realtime], :scc-size 2, :scc #{1 3}}]}");
  EXPECT_THAT(in_words(check), HasSubstr("returned message 1 of key \"1\" before its send began"));
}

TEST(Kafka, WhatOnlyTheLastPollOfAllSawHasBeenSeen) {
  // Its send has an unknown outcome, and nobody had touched the key before.
  const History history = Written()
                              .op("send", "[[:send \"2\" 1]]", "ok", "[[:send \"2\" [0 1]]]")
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"2\" [[0 1]]}]]")
                              .op("send", "[[:send \"1\" 1]]", "info", "[[:send \"1\" 1]]")
                              .line("invoke", "poll", "[[:poll]]", 1)
                              .line("ok", "poll", "[[:poll {\"1\" [[0 1]]}]]", 1)
                              .history();
  EXPECT_EQ(check_kafka(history).result.validity, Validity::valid);
}

TEST(Kafka, ASendThatNeverEndedMayHaveHappened) {
  const History history = Written()
                              .line("invoke", "send", "[[:send \"1\" 1]]", 5)
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[0 1]]}]]")
                              .history();
  EXPECT_EQ(check_kafka(history).result.validity, Validity::valid);
}

// A client that tried again: nobody failed to do anything.
TEST(Kafka, WhereAMessageWasSentTwiceThereIsNoVerdict) {
  const History history = Written()
                              .op("send", "[[:send \"1\" 5]]", "fail", "[[:send \"1\" 5]]")
                              .op("send", "[[:send \"1\" 5]]", "ok", "[[:send \"1\" [0 5]]]")
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[0 5]]}]]")
                              .history();
  const KafkaCheck check = check_kafka(history);
  EXPECT_EQ(check.result.validity, Validity::unknown);
  EXPECT_EQ(in_words(check),
            "The history cannot be checked: message 5 of key \"1\" was sent more than once, so "
            "polls do not identify its sender.\n");
}

TEST(Kafka, WordsHaveTheOffsetsThatAPollHad) {
  const History history =
      Written()
          .op("send", "[[:send \"1\" 1]]", "ok", "[[:send \"1\" [0 1]]]")
          .op("send", "[[:send \"1\" 2]]", "ok", "[[:send \"1\" [1 2]]]")
          .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[0 1] [1 2] [2 2]]}]]")
          .history();
  const std::string words = in_words(check_kafka(history));
  EXPECT_THAT(
      words,
      HasSubstr(
          "returned from key \"1\" message 1 (offset 0), immediately followed by 2 (offset 1)"));
  EXPECT_THAT(
      words,
      HasSubstr(
          "returned from key \"1\" message 2 (offset 1), immediately followed by 2 (offset 2)"));
}

TEST(Kafka, APollThatFailedMayHaveHadWhatIsMissing) {
  // The client got 2 and went on, but could not commit.
  const History history = Written()
                              .op("send", "[[:send \"1\" 1]]", "ok", "[[:send \"1\" [0 1]]]")
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[0 1]]}]]")
                              .op("send", "[[:send \"1\" 2]]", "ok", "[[:send \"1\" [1 2]]]")
                              .op("poll", "[[:poll]]", "fail", "[[:poll]]")
                              .op("send", "[[:send \"1\" 3]]", "ok", "[[:send \"1\" [2 3]]]")
                              .op("poll", "[[:poll]]", "ok", "[[:poll {\"1\" [[2 3]]}]]")
                              .history();
  EXPECT_THAT(in_words(check_kafka(history)),
              HasSubstr("Between them the log has 2 (offset 1).\n  The poll at index 7 (process 0, "
                        "0.000 s) failed in between. If only its commit failed, that poll received "
                        "the skipped messages."));
}

}  // namespace
}  // namespace bruit::workbench::kafka::kafka_test
