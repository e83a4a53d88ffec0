// history.txt: the columns of Jepsen's older stores.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "checkers/recorded/history_text.h"
#include "places.h"

namespace bruit::workbench::history_columns_test {
namespace {

using history_text::done;
using testing::HasSubstr;
using HistoryColumns = history_text::HistoryText;

constexpr const char* write_one = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n";
constexpr const char* read_two = "1\t:invoke\t:read\tnil\n1\t:ok\t:read\t2\n";

TEST_F(HistoryColumns, GiveTheResultOfEdn) {
  const Edn expected = judge(done("write", "1") + done("read", "nil", "2", "1")).results;
  EXPECT_EQ(judge(std::string(write_one) + read_two).results, expected);
  EXPECT_EQ(
      judge(
          "\n0  :invoke :write  1 \r\n0  :ok  :write  1\r\n\r\n1 :invoke :read nil\r1 :ok :read 2")
          .results,
      expected);
}

TEST_F(HistoryColumns, ErrorsAndTheNemesisMayHaveAnyText) {
  const std::string text =
      std::string(":nemesis\t:info\t:start\t#<Cut off n1>]\n") + write_one +
      "2\t:invoke\t:write\t2\n2\t:info\t:write\t2\tindeterminate: \"timed (out\n" +
      "  Detail: 3 retries\n\n\tat a.b(C.java:1)\n" + read_two;
  const Judgement judgement = judge(text);
  EXPECT_EQ(validity_of(judgement.results), Validity::valid);
  ASSERT_EQ(judgement.history->ops.size(), 7U);
  EXPECT_EQ(judgement.history->ops[4].error, Edn("indeterminate: \"timed (out"));
}

TEST_F(HistoryColumns, ADamagedRowIsRefusedWithItsLine) {
  const std::string failure = "2\t:invoke\t:write\t2\n2\t:fail\t:write\t2\toops\n";
  for (const char* row :
       {"1\t:invoke\t:read\n", "1\t:invok\t:read\tnil\n", "1\t:invoke\t:write\t[1\n2]\n",
        "1\t:invoke\t:write\t1,000\n", "1\t:invoke\t:write\t1 000\n", "\t:invoke\t:read\tnil\n",
        "1\t:invoke\t:read\tnil\t1\t:ok\t:read\t2\n"}) {
    EXPECT_THAT(error(failure + row + write_one), HasSubstr(":3: column")) << row;
  }
}

TEST_F(HistoryColumns, HoldEveryWorkloadAcrossTheReadersBuffer) {
  for (const char* run :
       {"golden/3d", "golden-txn/lin-kv-local", "golden-txn/txn-list-append-stale"}) {
    const std::string path = test_data("workbench/") + run + "/history.edn.gz";
    std::ostringstream columns;
    // Jepsen prints a long read in full, as bruit does with any value that is not an ElementList.
    write_history_txt(columns, read_history_file(path, nullptr, {.reads_elements = false}));
    const Judgement expected = judge_history_file(path, {});
    const Judgement found = judge(columns.str());
    EXPECT_EQ(*found.results.at("stats"), *expected.results.at("stats")) << run;
    EXPECT_EQ(validity_of(found.results), validity_of(expected.results)) << run;
  }
}

TEST_F(HistoryColumns, LackTheFinalReadsOfMaelstromsCounters) {
  EXPECT_EQ(verdict("0 :invoke :add 1\n0 :ok :add 1\n0 :invoke :read nil\n0 :ok :read 5\n",
                    {.workload = "", .is_of_maelstrom = true}),
            Validity::unknown);
}

}  // namespace
}  // namespace bruit::workbench::history_columns_test
