// `bruit check` and `bruit explain` on the directory of a Maelstrom run, which has no trace.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "cli/bruit_command.h"

namespace bruit::cli::stored_run_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class StoredRun : public testing::Test {
 protected:
  void write(const std::string& name, const std::string& text) {
    std::ofstream(folder_.path() / name) << text;
  }
  Finished run(const std::string& command) { return run_bruit({command, folder_.path().string()}); }
  void write_lost_update() {
    write("history.edn",
          "{:type :invoke, :process 0, :f :txn, :value [[:r 1 nil] [:w 1 1]]}\n"
          "{:type :ok, :process 0, :f :txn, :value [[:r 1 nil] [:w 1 1]]}\n"
          "{:type :invoke, :process 1, :f :txn, :value [[:r 1 nil] [:w 1 2]]}\n"
          "{:type :ok, :process 1, :f :txn, :value [[:r 1 nil] [:w 1 2]]}\n");
  }

  TemporaryFolder folder_;
};

TEST_F(StoredRun, ALostValueIsExplainedWithoutATrace) {
  write("history.edn",
        "{:type :invoke, :process 0, :f :broadcast, :value 7}\n"
        "{:type :ok, :process 0, :f :broadcast, :value 7}\n"
        "{:type :invoke, :process 1, :f :read, :value nil}\n"
        "{:type :ok, :process 1, :f :read, :value []}\n");
  write("results.edn", "{:workload {:valid? false}, :valid? false}");
  EXPECT_THAT(run("explain").out, AllOf(HasSubstr("INVALID, because of :workload"),
                                        HasSubstr("value 7: LOST"), Not(HasSubstr("on time"))));
  EXPECT_EQ(run("check").code, 1);
}

TEST_F(StoredRun, TheModelComesFromTheLoggedCommandLine) {
  write_lost_update();
  for (const std::string flag : {"--consistency-models read-committed",
                                 "--consistency-models=\"read-committed, read-uncommitted\""}) {
    write("jepsen.log",
          "INFO jepsen.core: Command line:\r\nlein run test -w txn-rw-register " + flag + "\r\n");
    EXPECT_THAT(run("explain").out,
                AllOf(HasSubstr("against read-committed"), HasSubstr("no anomaly")));
    EXPECT_EQ(run("check").code, 0);
  }
}

TEST_F(StoredRun, AModelThatIsNotRecordedIsCalledTheDefault) {
  write_lost_update();
  EXPECT_THAT(run("explain").out, HasSubstr("the run does not record its model"));
  EXPECT_EQ(run("check").code, 1);
}

TEST_F(StoredRun, UnreadableResultsDoNotPreventACheck) {
  write_lost_update();
  write("results.edn", "{:pattern #\"a\"}");
  const Finished finished = run("check");
  EXPECT_EQ(finished.code, 1);
  EXPECT_THAT(finished.err, HasSubstr("The stored results are ignored"));
}

TEST_F(StoredRun, AResultsFileBeyondTheLimitIsIgnored) {
  write_lost_update();
  write("results.edn", "{}");
  std::filesystem::resize_file(folder_.path() / "results.edn", (256U << 20U) + 1);
  const Finished finished = run("explain");
  EXPECT_EQ(finished.code, 0);
  EXPECT_THAT(finished.out, HasSubstr("results.edn: the file exceeds the size limit of 256 MiB"));
}

}  // namespace
}  // namespace bruit::cli::stored_run_test
