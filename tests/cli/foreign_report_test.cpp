// `bruit report` and `bruit explain` take what `bruit check` takes, and give the same reason.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "bruit/checkers/history/compressed_output.h"
#include "cli/bruit_command.h"

namespace bruit::cli::foreign_report_test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr const char* stale_read = R"(
{:process 3, :type :invoke, :f :write, :value 8}
{:process 3, :type :ok, :f :write, :value 8}
{:process 3, :type :invoke, :f :write, :value 9}
{:process 3, :type :ok, :f :write, :value 9}
{:process 4, :type :invoke, :f :read, :value nil}
{:process 4, :type :ok, :f :read, :value 8}
)";
constexpr const char* reason = "read returned 8, but the register can only have held 9";

class ForeignReport : public testing::Test {
 protected:
  std::string path(const std::string& name) const { return (folder_.path() / name).string(); }
  std::string write(const std::string& name, const std::string& text) const {
    fs::create_directories(fs::path(path(name)).parent_path());
    std::ofstream(path(name)) << text;
    return path(name);
  }
  static Finished run(const std::string& command, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), command);
    return run_bruit(arguments);
  }
  std::string page_of(const std::vector<std::string>& arguments, const std::string& page) const {
    const Finished finished = run("report", arguments);
    EXPECT_EQ(finished.code, 0) << finished.err;
    EXPECT_THAT(finished.out, testing::EndsWith(page + "\n"));
    std::string text = read_file(path(page));
    fs::remove(path(page));
    return text;
  }
  void expect_reason(const std::vector<std::string>& arguments, const std::string& page,
                     const std::string& expected = reason) const {
    EXPECT_THAT(run("check", arguments).err, HasSubstr(expected));
    EXPECT_THAT(run("explain", arguments).out, HasSubstr(expected));
    EXPECT_TRUE(page_of(arguments, page).contains(expected)) << page;
  }

 private:
  TemporaryFolder folder_;
};

TEST_F(ForeignReport, TakesTheDirectoryOfAJepsenRunAndItsNameInTheStore) {
  write("store/db/1/history.edn", stale_read);
  write("store/db/1/results.edn", "{:linear {:valid? false}, :valid? false}");
  expect_reason({path("store/db/1")}, "store/db/1/report.html");
  expect_reason({"db/1", "--store", path("store")}, "store/db/1/report.html");
  EXPECT_TRUE(page_of({path("store/db/1")}, "store/db/1/report.html").contains("<title>lin-kv"));
}

TEST_F(ForeignReport, IgnoresUnreadableResults) {
  write("run/history.edn", stale_read);
  write("run/results.edn", "{:error #object[java.lang.Exception");
  expect_reason({path("run")}, "run/report.html");
  expect_reason({path("run")}, "run/report.html", "The stored results are ignored");
}

TEST_F(ForeignReport, TakesAHistoryInEachForm) {
  expect_reason({write("a.edn", stale_read)}, "a.html");
  // The field "event" does not make a history a trace.
  expect_reason({write("b.jsonl", R"({"process":3,"type":"invoke","f":"write","value":9,"event":"x"}
{"process":3,"type":"ok","f":"write","value":9}
{"process":4,"type":"invoke","f":"read","value":null}
{"process":4,"type":"ok","f":"read","value":8}
)")},
                "b.html");
  {
    std::ofstream file(path("c.edn.gz"));
    workbench::GzipOutput packed(file);
    packed.stream() << stale_read;
    packed.finish();
  }
  expect_reason({path("c.edn.gz")}, "c.html");
}

TEST_F(ForeignReport, TakesTheFlagsOfACheck) {
  const std::string history = write("h.edn", R"(
{:process 0, :type :invoke, :f :write, :value 9}
{:process 0, :type :ok, :f :write, :value 9}
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value nil}
)");
  EXPECT_THAT(run("explain", {history, "--no-complete"}).out, Not(HasSubstr("not linearizable")));
  expect_reason({history, "-w", "lin-kv"}, "h.html", "read returned nil");
  for (const char* command : {"report", "explain"}) {
    const Finished finished = run(command, {history, "-w", "echo"});
    EXPECT_EQ(finished.code, 254);
    EXPECT_THAT(finished.err, HasSubstr("does not belong to the workload echo"));
  }
}

TEST_F(ForeignReport, TakesTransactionsWithoutAnF) {
  const std::string history = write("t.edn", R"(
{:process 0, :type :invoke, :value [[:append 1 1]]}
{:process 0, :type :fail, :value [[:append 1 1]]}
{:process 1, :type :invoke, :value [[:r 1 nil]]}
{:process 1, :type :ok, :value [[:r 1 [1]]]}
)");
  expect_reason({history, "-w", "txn-list-append"}, "t.html", "must not be visible");
}

TEST_F(ForeignReport, StatesBothVerdictsIfTheyDiffer) {
  write("run/history.edn", stale_read);
  write("run/results.edn", "{:valid? true}");
  const std::string both = "The stored verdict is valid. The verdict of bruit's check is INVALID";
  EXPECT_THAT(run("explain", {path("run")}).out, AllOf(HasSubstr(both), HasSubstr(reason)));
  EXPECT_TRUE(page_of({path("run")}, "run/report.html").contains(both));
  write("run/results.edn", "{:valid? false}");
  EXPECT_THAT(run("explain", {path("run")}).out, Not(HasSubstr("differ")));
}

TEST_F(ForeignReport, SaysThatARunOfAnUnknownWorkloadWasNotChecked) {
  write("run/history.edn", "{:process 0, :type :invoke, :f :juggle, :value 1}");
  write("run/results.edn", "{:valid? false}");
  EXPECT_THAT(run("explain", {path("run")}).out,
              AllOf(HasSubstr("stored verdict is INVALID"), HasSubstr("did not check")));
  EXPECT_TRUE(page_of({path("run")}, "run/report.html").contains("did not check"));
}

TEST_F(ForeignReport, StillTakesATraceButNotWithTheFlagsOfACheck) {
  const std::string trace =
      write("x.jsonl", R"({"at":0,"event":"start","workload":"broadcast","nodes":["n0"]})"
                       "\n");
  EXPECT_TRUE(page_of({trace}, "x.html").contains("\"has_trace\":true"));
  const Finished finished = run("report", {trace, "--complete"});
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err, HasSubstr("--complete: needs a history"));
}

TEST_F(ForeignReport, WritesThePageElsewhereButNeverOverItsInput) {
  const std::string history = write("h.edn", stale_read);
  EXPECT_TRUE(page_of({history, "-o", path("page.html")}, "page.html").contains(reason));
  fs::create_symlink(path("nowhere"), path("link"));
  for (const std::string& output : {history, path("link")}) {
    EXPECT_EQ(run("report", {history, "-o", output}).code, 254);
  }
  EXPECT_EQ(read_file(history), stale_read);
}

TEST_F(ForeignReport, ReplacesOnlyItsOwnPageUnlessThatFileIsNamed) {
  const std::string history = write("h.edn", stale_read);
  const std::string page = write("h.html", "<!doctype html>mine");
  EXPECT_EQ(run("report", {history}).code, 254);
  EXPECT_EQ(read_file(page), "<!doctype html>mine");
  EXPECT_EQ(run("report", {history, "-o", page}).code, 0);
  EXPECT_EQ(run("report", {history}).code, 0);
}

}  // namespace
}  // namespace bruit::cli::foreign_report_test
