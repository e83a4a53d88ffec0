// What the directory of a run adds to the check of its history.
#include "bruit/checkers/stored_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "checkers/recorded/history_text.h"

namespace bruit::workbench::stored_run_test {
namespace {

using history_text::done;

class StoredBank : public history_text::HistoryText {
 public:
  StoredBank() {
    std::filesystem::create_directory(path_);
    store("history.edn",
          done("transfer", "{:from 0, :to 1, :amount 5}") + done("read", "nil", "{0 40, 1 55}"));
  }
  ~StoredBank() override { std::filesystem::remove_all(path_); }

 protected:
  void store(const std::string& name, const std::string& text) {
    std::ofstream(path_ + "/" + name) << text;
  }
  Validity checked(const JudgeOptions& options = {}) {
    return validity_of(judge_history_or_run(path_, options).results);
  }
};

TEST_F(StoredBank, TheTotalComesFromTheLogUnlessAFlagGivesIt) {
  EXPECT_EQ(checked(), Validity::valid);
  for (const char* log :
       {"Running test:\n{:db #object[x 0x1f \"x\"]\n :total-amount 100\n :rate 5}",
        "Command line:\nlein run test --total-amount 100\n"}) {
    store("jepsen.log", log);
    EXPECT_EQ(checked(), Validity::invalid) << log;
    EXPECT_EQ(checked({.workload = "", .total_amount = 95}), Validity::valid) << log;
  }
}

TEST_F(StoredBank, AFailureThatIsNotReproducedMakesTheVerdictUnknown) {
  for (const char* results :
       {"{:SI {:valid? false}, :valid? false}", "{:workload {:valid? false}, :valid? false}",
        "{:valid? false}", "{:bank {:error #<Socket closed>, :valid? false}, :valid? false}"}) {
    store("results.edn", results);
    EXPECT_EQ(checked(), Validity::unknown) << results;
  }
}

TEST_F(StoredBank, AFailureThatTheCheckReplacesDoesNotCount) {
  store("results.edn", "{:workload {:valid? false}, :valid? false}");
  EXPECT_EQ(checked({.workload = "", .total_amount = 95}), Validity::valid);
  store("results.edn", "{:stats {:valid? false}, :valid? false}");
  EXPECT_EQ(checked(), Validity::valid);
  store("results.edn", "{:workload {:valid? true}, :crash {:valid? false}, :valid? false}");
  EXPECT_EQ(checked({.workload = "", .total_amount = 95}), Validity::unknown);
  EXPECT_EQ(checked({.workload = "", .workload_only = true}), Validity::valid);
}

}  // namespace
}  // namespace bruit::workbench::stored_run_test
