// Histories as other tools write them: notations, encodings, missing fields, limits, and what the
// verdict says about operations that it did not check.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <zlib.h>

#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <string>
#include <utility>

#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/recorded_history.h"
#include "bruit/workbench/judge/results.h"
#include "checkers/recorded/history_text.h"
#include "places.h"

namespace bruit::workbench::foreign_history_test {
namespace {

using history_text::done;
using history_text::entry;
using testing::HasSubstr;

class ForeignHistory : public history_text::HistoryText {
 protected:
  const std::string stale_ = done("write", "1") + done("write", "2") + done("read", "nil", "1");
};

TEST_F(ForeignHistory, ASingleRegisterNeedsNoIndexTimeOrWorkload) {
  EXPECT_EQ(verdict(done("write", "3") + done("cas", "[3 1]") + done("read", "nil", "1")),
            Validity::valid);
  const Judgement stale = judge(stale_);
  EXPECT_EQ(validity_of(stale.results), Validity::invalid);
  EXPECT_THAT(stale.words, HasSubstr("A read returned 1"));
  EXPECT_THAT(stale.notes.at(0), HasSubstr("lin-kv"));
}

TEST_F(ForeignHistory, AByteOrderMarkAndLineEndsGiveTheSameResult) {
  const std::string text = "; a comment\n" + stale_;
  std::string with_cr = text;
  for (char& c : with_cr) c = c == '\n' ? '\r' : c;
  const Edn expected = judge(text).results;
  for (const std::string& variant : {"\xef\xbb\xbf" + text, with_cr}) {
    EXPECT_EQ(judge(variant).results, expected);
  }
  for (const std::string& wide : {std::string("\xff\xfe{\0", 4), std::string("{\0:\0", 4)}) {
    EXPECT_THAT(error(wide), HasSubstr("line 1 is not UTF-8"));
  }
}

TEST_F(ForeignHistory, Latin1IsRefusedEvenWhereNoCheckerLooks) {
  for (const char* line : {"; caf\xe9\n", "{:process 0 :type :invoke :f :read :note \"caf\xe9\"}",
                           "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"a\":\"\xe9\"}"}) {
    EXPECT_THAT(error(stale_ + line), testing::ContainsRegex(":7: .*0xe9 is not UTF-8")) << line;
  }
}

TEST_F(ForeignHistory, ACharacterMayLieAcrossTwoReadsOfTheFile) {
  std::string euros;
  while (euros.size() < (std::size_t{3} << 20U)) euros += "€";
  for (const char* comment : {";", "; ", ";  "}) {
    EXPECT_EQ(verdict(comment + euros + "\n" + stale_), Validity::invalid);
  }
}

TEST_F(ForeignHistory, JsonAndJsonLinesAreReadLikeEdn) {
  const Edn expected =
      judge(done("write", R"(["a/b" 1])") + done("read", R"(["a/b" nil])", R"(["a/b" 2])")).results;
  std::string lines;
  std::string array;
  for (const char* object :
       {R"({"type":"invoke","process":0,"f":"write","value":["a\/b",1]})",
        R"({"value": ["a/b", 1], "f": "write", "process": "0", "type": "ok"})",
        R"({"type":"invoke","process":0,"f":"read","value":["a/b",null]})",
        R"({"type":"ok","process":0,"f":"read","value":["a/b",2],"x y":{}})"}) {
    lines += std::string(object) + "\r\n";
    array += (array.empty() ? "[" : ",\n") + std::string(object);
  }
  EXPECT_EQ(judge(lines).results, expected);
  EXPECT_EQ(judge(array + "]").results, expected);
  EXPECT_THAT(error(R"({"type":"ok","value":None})"),
              HasSubstr(":1: column 22: expected a JSON value, found 'None'"));
}

TEST_F(ForeignHistory, JsonServesKafkaEchoAndFinalReads) {
  const auto pair = [](const std::string& f, const std::string& value, const std::string& result) {
    const std::string head = R"({"process":0,"f":")" + f + R"(","type":)";
    return head + R"("invoke","value":)" + value + "}" + head + R"("ok","value":)" + result + "}";
  };
  EXPECT_EQ(verdict(pair("send", R"([["send","k",1]])", R"([["send","k",[0,1]]])") +
                    pair("poll", R"([["poll"]])", R"([["poll",{"k":[[0,1]]}]])")),
            Validity::valid);
  EXPECT_EQ(verdict(pair("echo", R"("a")", R"({"echo":"a"})")), Validity::valid);
  EXPECT_EQ(verdict(pair("add", "2", "2") + pair("read", "null", R"(1,"final":true)")),
            Validity::invalid);
}

TEST_F(ForeignHistory, AReadNeedsNoPlaceholder) {
  EXPECT_EQ(verdict(done("txn", "[[:append 1 5]]") + done("txn", "[[:r 1]]", "[[:r 1 [5]]]")),
            Validity::valid);
  EXPECT_EQ(verdict(done("txn", "[[:w 1 5]]") + done("txn", "[[:r 1]]", "[[:r 1 5]]")),
            Validity::valid);
  EXPECT_EQ(verdict(done("write", "1") + "{:type :invoke :process 0 :f :read :index -1 :time nil}" +
                    entry("ok", "0", "read", "1")),
            Validity::valid);
}

TEST_F(ForeignHistory, TheWorkloadIsInferredOnlyWithoutDoubt) {
  for (const auto& [text, name] : std::initializer_list<std::pair<std::string, std::string>>{
           {done("add", "1") + done("read", "nil, :final? true", "[1]"), "g-set"},
           {done("add", "1") + done("read", "nil, :final? true", "1"), "g-counter"},
           {done("add", "-1") + done("read", "nil, :final? true", "-1"), "pn-counter"},
           {done("add", "1") + done("read", "nil", "#{1}"), "set"},
           {done("read", "nil", "[]") + done("add", "1") + done("read", "nil", "[1]"), "set-full"},
           {done("add", "-1") + done("read", "nil", "-1"), "counter"},
           {done("add", "[7 1]") + done("read", "[7 nil]", "[7 1]"), "counter"},
           {done("transfer", "{:from 0, :to 1, :amount 1}"), "bank"},
           {done("acquire", "nil"), "mutex"},
           {done("enqueue", "1"), "queue"},
           {done("broadcast", "1"), "broadcast"},
           {done("generate", "nil", "1"), "unique-ids"}}) {
    EXPECT_THAT(judge(text).notes.at(0), HasSubstr("is " + name + ","));
  }
  for (const std::string& text : {done("add", "1"), done("txn", "[[:r 1 nil]]"),
                                  done("write", "1") + done("broadcast", "1")}) {
    EXPECT_THAT(error(text), HasSubstr("cannot infer the workload")) << text;
  }
}

TEST_F(ForeignHistory, WorkloadOnlyIgnoresTheStatistics) {
  const std::string text = done("write", "1") + entry("invoke", "0", "cas", "[4 2]") +
                           entry("fail", "0", "cas", "[4 2]");
  EXPECT_EQ(verdict(text), Validity::invalid);
  EXPECT_EQ(verdict(text, {.workload = "", .workload_only = true}), Validity::valid);
  EXPECT_EQ(verdict(stale_, {.workload = "", .workload_only = true}), Validity::invalid);
}

TEST_F(ForeignHistory, UnknownOperationsAreCountedAndNamed) {
  const Judgement judgement = judge(done("write", "1") + done("peek", "nil", "7"));
  EXPECT_EQ(validity_of(judgement.results), Validity::unknown);
  EXPECT_EQ(*judgement.results.at("coverage", "checked-count"), Edn(1));
  EXPECT_EQ(*judgement.results.at("coverage", "unchecked-count"), Edn(1));
  EXPECT_THAT(judgement.words, HasSubstr("1 `peek` operation was not checked"));
}

TEST_F(ForeignHistory, NamedClientsAreChecked) {
  const std::string writes = done("write", "1") + done("write", "2");
  EXPECT_EQ(verdict(writes + done("read", "nil", "1", ":reader")), Validity::invalid);
  EXPECT_EQ(
      verdict(writes + done("read", "nil", "2", "\"c1\"") + entry("info", ":chaos", "kill", "nil")),
      Validity::valid);
  EXPECT_EQ(verdict(writes + done("read", "nil", "1", ":nemesis")), Validity::unknown);
  EXPECT_EQ(verdict(done("txn", "[[:append 1 5]]") + done("txn", "[[:r 1 nil]]", "", ":reader")),
            Validity::invalid);
}

TEST_F(ForeignHistory, CompleteChecksCounterReadsAgainstBounds) {
  const std::string add = done("add", "2");
  const std::string final_read = done("read", "nil, :final? true", "2, :final? true");
  EXPECT_EQ(verdict(add + done("read", "nil", "7") + final_read), Validity::valid);
  EXPECT_EQ(complete(add + done("read", "nil", "7") + final_read), Validity::invalid);
  EXPECT_EQ(complete(add + done("read", "nil", "0") + final_read), Validity::valid);
  EXPECT_EQ(complete(add + done("read", "nil", "0")), Validity::invalid);
  EXPECT_EQ(complete(add + entry("invoke", "1", "add", "5") + done("read", "nil", "7")),
            Validity::valid);
  EXPECT_EQ(complete(add + entry("invoke", "1", "add", "5") + done("read", "nil", "7") +
                     entry("fail", "1", "add", "5")),
            Validity::invalid);
}

TEST_F(ForeignHistory, CompleteFindsWhatMaelstromIgnores) {
  const std::string write = done("txn", "[[:w 1 10]]");
  for (const std::string& text :
       {done("write", "1") + done("read", "nil"),
        done("add", "1") + done("read", "nil, :final? true", "[1 9]"),
        write + done("txn", "[[:r 1 nil]]", "[[:r 1 99]]"),
        write + done("txn", "[[:w 1 20]]") + done("txn", "[[:r 1 nil]]", "[[:r 1 10]]"),
        // A fractured read of a concurrent transaction.
        done("txn", "[[:w 1 1] [:w 2 1]]") + entry("invoke", "1", "txn", "[[:w 1 2] [:w 2 2]]") +
            done("txn", "[[:r 1 nil] [:r 2 nil]]", "[[:r 1 2] [:r 2 1]]") +
            entry("ok", "1", "txn", "[[:w 1 2] [:w 2 2]]")}) {
    EXPECT_EQ(verdict(text), Validity::valid) << text;
    EXPECT_EQ(complete(text), Validity::invalid) << text;
  }
}

TEST_F(ForeignHistory, CompleteAllowsStaleRegistersWhereTheModelDoes) {
  const std::string text = done("txn", "[[:w 1 10]]") + done("txn", "[[:w 1 20]]") +
                           done("txn", "[[:r 1 nil]]", "[[:r 1 10]]");
  EXPECT_EQ(verdict(text, {.workload = "", .models = "serializable", .complete = true}),
            Validity::valid);
  EXPECT_EQ(
      to_string(*judge(text, {.workload = "", .complete = true}).results.at("workload", "not")),
      "#{:strong-snapshot-isolation}");
}

TEST_F(ForeignHistory, CompleteIsUnknownIfNothingWasCompared) {
  EXPECT_EQ(complete(done("add", "2"), "g-counter"), Validity::unknown);
  EXPECT_EQ(complete(done("write", "2")), Validity::unknown);
  EXPECT_EQ(complete(done("generate", "nil", "1")), Validity::unknown);
  EXPECT_EQ(complete(done("txn", "[[:w 1 1]]") + done("txn", "[[:w 1 2]]")), Validity::unknown);
}

TEST(CompleteCheck, AcceptsCorrectRuns) {
  for (const char* run : {"golden/3b", "golden-txn/g-counter-correct", "golden-txn/kafka-correct",
                          "golden-txn/lin-kv-correct", "golden-txn/txn-list-append-correct"}) {
    const Judgement judgement = judge_history_file(
        test_data("workbench/") + run + "/history.edn.gz", {.workload = "", .complete = true});
    EXPECT_EQ(validity_of(judgement.results), Validity::valid) << run << ": " << judgement.words;
  }
}

TEST_F(ForeignHistory, UnseenMessagesNeedFinalPollsThatRecordResults) {
  const std::string sent = done("send", R"([[:send "3" 1]])", R"([[:send "3" [0 1]]])");
  const std::string old =
      sent + done("assign", "[3], :seek-to-beginning? true") + done("poll", "[[:poll]]");
  const Judgement judgement = judge(old);
  EXPECT_EQ(validity_of(judgement.results), Validity::valid);
  EXPECT_THAT(judgement.notes.back(), HasSubstr("Maelstrom 0.2.3"));
  EXPECT_EQ(complete(old), Validity::unknown);
  EXPECT_EQ(verdict(sent + done("assign", R"(["3"], :seek-to-beginning? true)") +
                    done("poll", "[[:poll]]", "[[:poll {}]]")),
            Validity::invalid);
}

TEST_F(ForeignHistory, NestingHasALimitAboveThatOfMessages) {
  const auto nested = [](std::size_t depth) {
    return done("generate", "nil", std::string(depth, '[') + std::string(depth, ']'));
  };
  EXPECT_EQ(verdict(nested(1000) + nested(300)), Validity::valid);
  EXPECT_THAT(error(nested(100'000)), HasSubstr("limit of 1100 levels"));
}

TEST_F(ForeignHistory, AFileBeyondTheSizeLimitIsRefusedBeforeItIsRead) {
  std::ofstream(path_) << stale_;
  std::filesystem::resize_file(path_, input_size_max + 1);
  EXPECT_THAT([&] { read_history_file(path_); },
              testing::ThrowsMessage<HistoryError>(
                  HasSubstr(path_ + ": the file exceeds the size limit of 4 GiB")));
}

TEST_F(ForeignHistory, TheSizeLimitCountsDecompressedBytes) {
  constexpr std::size_t size = std::size_t{2} << 20U;
  const std::string blanks(size, ' ');
  gzFile file = gzopen(path_.c_str(), "wb");
  gzwrite(file, blanks.data(), static_cast<unsigned>(size));
  gzclose(file);
  EXPECT_TRUE(read_input(path_, size) == blanks);
  EXPECT_THAT([&] { open_input(path_, size / 2); },
              testing::ThrowsMessage<InputError>(HasSubstr("size limit of 1 MiB")));
}

}  // namespace
}  // namespace bruit::workbench::foreign_history_test
