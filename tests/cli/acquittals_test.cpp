// Histories that `bruit check` must not call valid without a word, and one that it must accept.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli::acquittals_test {
namespace {

using testing::HasSubstr;

// `more` has further fields of both entries.
std::string call(const char* f, const char* argument, const char* result, const char* more = "") {
  return fmt::format(
      "{{:process 0 :type :invoke :f :{0} :value {1} {3}}}\n"
      "{{:process 0 :type :ok :f :{0} :value {2} {3}}}\n",
      f, argument, result, more);
}

Finished check(const std::string& history, std::vector<std::string> flags = {}) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "history.edn") << history;
  flags.insert(flags.begin(), {"check", folder.path() / "history.edn"});
  return run_bruit(flags);
}

TEST(Acquittals, AListThatIsReadAsNilAndThenWithElementsIsAnInternalAnomaly) {
  const auto history = [](const char* reads) {
    return call("txn", "[[:append 1 1]]", "[[:append 1 1]]") +
           "{:process 1 :type :invoke :f :txn :value [[:append 2 7]]}\n" +
           call("txn", "[[:r 2 nil] [:r 1 nil] [:r 2 nil]]", reads) +
           "{:process 1 :type :ok :f :txn :value [[:append 2 7]]}\n";
  };
  const std::string changed = history("[[:r 2 nil] [:r 1 [1]] [:r 2 [7]]]");
  const Finished complete = check(changed, {"--consistency-models", "read-atomic"});
  EXPECT_EQ(complete.code, 1) << complete.err;
  EXPECT_THAT(complete.out, HasSubstr(":internal"));
  EXPECT_THAT(check(changed, {"--consistency-models", "read-atomic", "--no-complete"}).err,
              HasSubstr("--complete reports it as :internal"));
  EXPECT_EQ(check(history("[[:r 2 nil] [:r 1 [1]] [:r 2 []]]"),
                  {"--consistency-models", "read-atomic", "--complete"})
                .code,
            0);
}

TEST(Acquittals, AnOperationThatCompletesWithAnotherKeyIsRefused) {
  const std::string written = call("write", "[1 5]", "[1 5]");
  const std::string read = call("read", "[1 nil]", "[1 5]");
  for (const std::string& history :
       {written + call("read", "[1 nil]", "[2 5]"), call("write", "[1 5]", "[2 5]") + read,
        written + call("cas", "[1 [5 6]]", "[2 [5 6]]"),
        call("add", "[1 5]", "[2 5]") + call("read", "[1 nil]", "[1 #{5}]")}) {
    const Finished checked = check(history);
    EXPECT_EQ(checked.code, 254) << history;
    EXPECT_THAT(checked.err, HasSubstr("invoked with the key 1, but completed with the key 2"));
  }
}

TEST(Acquittals, AStaleReadIsNamedInAHistoryWithoutTimes) {
  const Finished checked =
      check(call("add", "1", "1") + call("read", "nil", "[]") + call("read", "nil", "[1]"),
            {"-w", "set-full"});
  EXPECT_EQ(checked.code, 0);
  EXPECT_THAT(checked.err, HasSubstr("1 value was missing from a stale read"));
}

TEST(Acquittals, ARegisterAcceptsGetAndPutAndAValidHistoryIsCalledValid) {
  const std::string puts =
      call("put", "1", "1", ":key \"a\"") + call("put", "2", "2", ":key \"b\"");
  const Finished valid = check(puts + call("get", "nil", "1", ":key \"a\""), {"-w", "register"});
  EXPECT_EQ(valid.code, 0) << valid.err;
  EXPECT_THAT(valid.err, HasSubstr("The history is valid."));
  const Finished wrong = check(puts + call("get", "nil", "2", ":key \"a\""), {"-w", "register"});
  EXPECT_EQ(wrong.code, 1) << wrong.err;
  EXPECT_THAT(wrong.err, testing::Not(HasSubstr("is valid")));
}

}  // namespace
}  // namespace bruit::cli::acquittals_test
