// The table of checkers, and the agreement of its two callers: a test and the check of a file.
#include "bruit/checkers/table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <sstream>
#include <stdexcept>
#include <string>
#include <utility>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/recorded_history.h"
#include "bruit/workbench/judge/results.h"
#include "places.h"

namespace bruit::workbench::table_test {
namespace {

TEST(CheckerTable, EachNameAndAliasFindsItsOwnRow) {
  std::set<std::string_view> names;
  for (const Checker& checker : all_checkers()) {
    EXPECT_TRUE(names.insert(checker.name).second) << checker.name;
    EXPECT_EQ(find_checker(checker.name), &checker);
    for (const std::string_view alias : checker.aliases) EXPECT_EQ(find_checker(alias), &checker);
  }
  EXPECT_THROW(checker_named("long-fork"), std::invalid_argument);
}

TEST(CheckerTable, EachWorkloadThatRunsHasARowThatExplains) {
  for (const std::string& name : workload_list()) {
    EXPECT_EQ(checker_named(name).origin, Checker::Origin::maelstrom) << name;
    EXPECT_NE(checker_named(name).explain, nullptr) << name;
  }
}

TEST(CheckerTable, TheTypedVerdictIsThatOfTheMap) {
  const History empty;
  const JudgeOptions options;
  for (const Checker& checker : all_checkers()) {
    const CheckResult result = checker.check({empty, options});
    EXPECT_EQ(result.validity, validity_of(result.map)) << checker.name;
  }
}

TEST(CheckerTable, TransactionsInMemoryGetTheResultsOfTheirFile) {
  for (const auto& [run, workload] :
       {std::pair("txn-list-append-correct", Workload::txn_list_append),
        std::pair("txn-list-append-stale", Workload::txn_list_append),
        std::pair("txn-rw-register-aborted-read", Workload::txn_rw_register)}) {
    const std::string path = test_data("workbench/golden-txn/") + run + "/history.edn.gz";
    const CheckResult result = check_history(workload, read_history_file(path));
    const Judgement expected = judge_history_file(path, {.workload = "", .workload_only = true});
    EXPECT_EQ(to_string(result.map), to_string(*expected.results.at("workload"))) << run;
    EXPECT_EQ(result.paragraphs.text(), expected.words) << run;
  }
}

TEST(CheckerTable, AMalformedTransactionInMemoryIsRejected) {
  for (const std::string value : {"3", "[3]", "[[]]", "[[:append 1]]", "[[:r 1 2]]"}) {
    std::istringstream in("{:type :invoke, :process 0, :f :txn, :value " + value + "}");
    EXPECT_THROW(check_history(Workload::txn_list_append, read_history_edn(in, "history")),
                 std::invalid_argument)
        << value;
  }
}

}  // namespace
}  // namespace bruit::workbench::table_test
