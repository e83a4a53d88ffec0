// The layouts are those that the real runners have printed for tests of our own.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "bruit/workbench/nodes/applications/command_output.h"
#include "bruit/workbench/record/failure_key.h"

namespace bruit::workbench::failed_tests_test {
namespace {

using testing::HasSubstr;

struct Runner {
  const char* name;
  const char* reason;  // a part of the message
  // {0} is the name of the test, {1} the number of a line, and {2} the failing code or its words.
  const char* output;
};

constexpr Runner runners[] = {
    {"unittest", "AssertionError: 2 != 1", R"(F
======================================================================
FAIL: {0} (__main__.Shop.{0})
----------------------------------------------------------------------
Traceback (most recent call last):
  File "/w/test_shop.py", line {1}, in {0}
    helper(self, {2})
  File "/w/test_shop.py", line 3, in helper
    t.assertEqual(a,
AssertionError: 2 != 1

----------------------------------------------------------------------
Ran 1 test in 0.00{1}s

FAILED (failures=1))"},
    {"Playwright", "expect(received).toBe(expected)", R"(Running 2 tests using 1 worker
  ✘  1 [chromium] › shop.spec.js:{1}:1 › {0} (61ms)
  1) [chromium] › shop.spec.js:{1}:1 › {0} ──────────────────

    Error: expect(received).toBe(expected) // Object.is equality

    > {1} |   expect({2}).toBe(200)
        |                    ^
        at /w/shop.spec.js:{1}:26
  1 failed
    [chromium] › shop.spec.js:{1}:1 › {0} ───────────────────
  1 passed (1.9s))"},
    {"pytest", "assert 2 == 1", R"(=========== FAILURES ===========
______________________________ {0} ______________________________

    def {0}():
>       assert {2} == 1
E       assert 2 == 1

test_shop.py:{1}: AssertionError
=========================== short test summary info ============================
FAILED test_shop.py::{0} - assert 2 == 1
============================== 1 failed in 0.0{1}s ===============================)"},
    {"pytest --tb=short", "assert 2 == 1", R"(=========== FAILURES ===========
______________________________ {0} ______________________________
test_shop.py:{1}: in {0}
    assert {2} == 1
E   assert 2 == 1
=========================== short test summary info ============================
FAILED test_shop.py::{0} - assert 2 == 1)"},
    {"pytest --tb=no", "assert", R"(=========== short test summary info ===========
FAILED test_shop.py::{0} - assert '{2}' == 1
1 failed in 0.0{1}s)"},
    {"JUnit 4", "AssertionError", R"(.E
Time: 0.0{1}
There was 1 failure:
1) {0}(ShopTest)
java.lang.AssertionError: {2} expected:<1> but was:<2>
	at ShopTest.{0}(ShopTest.java:{1})

FAILURES!!!
Tests run: 1,  Failures: 1)"},
    {"Minitest", "ShopTest#", R"(Finished in 0.000{1}s, 3191.4164 runs/s, 1595.7082 assertions/s.

  1) Failure:
ShopTest#{0} [shop_test.rb:{1}]:
{2}.
Expected: 1
  Actual: 2

2 runs, 1 assertions, 1 failures, 0 errors, 0 skips)"},
    {"Rust", "assertion failed", R"(test {0} ... FAILED

failures:

---- {0} stdout ----

thread '{0}' (123{1}) panicked at shop.rs:{1}:41:
assertion failed: {2} == 1

failures:
    {0}

test result: FAILED. 0 passed; 1 failed; 0 ignored; 0 measured; 0 filtered out)"},
    {"testify", "Not equal:",
     "--- FAIL: TestShop (0.0{1}s)\n    --- FAIL: TestShop/{0} (0.00s)\n"
     "        shop_test.go:{1}: \n            \tError Trace:\t/w/shop_test.go:{1}\n"
     "            \tError:      \tNot equal: \n            \t            \texpected: 1\n"
     "            \tTest:       \tTestShop/{0}\n            \tMessages:   \t{2}\nFAIL"},
    {"go test -v", "started", R"(=== RUN   TestOther
    shop_test.go:1: passed
--- PASS: TestOther (0.00s)
=== RUN   {0}
    shop_test.go:2: started
    shop_test.go:{1}: {2} is lost
--- FAIL: {0} (0.0{1}s)
FAIL)"},
    {"node:test", "AssertionError", R"(▶ shop
  ✖ {0} (1.{1}ms)
    AssertionError [ERR_ASSERTION]: {2}
        at TestContext.<anonymous> (file:///w/shop.test.mjs:{1}:39)
✖ shop (2.{1}ms)
ℹ fail 1

✖ failing tests:

test at shop.test.mjs:{1}:1
✖ {0} (1.{1}ms)
  AssertionError [ERR_ASSERTION]: {2})"},
    {"TAP", "is lost", R"(    not ok {1} - {0}
      failureType: 'testCodeFailure'
      error: |-
        {2} is lost
not ok 1 - shop
  failureType: 'subtestsFailed'
  error: '1 subtest failed')"}};

CommandOutput output_of(const std::string& text) {
  CommandOutput output;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) output.add_line(line);
  return output;
}

std::string identity_in(const CommandOutput& output) {
  return identity_of(
      key_of({.kind = "check-failed", .message = output.message(), .origin = output.origin()}));
}

TEST(FailedTests, DifferInTheirNamesAndTheirCodeButNotInTheNumbersOfTheirLines) {
  for (const Runner& runner : runners) {
    SCOPED_TRACE(runner.name);
    const auto run = [&](const char* test, int line, const char* code) {
      return output_of(fmt::format(fmt::runtime(runner.output), test, line, code));
    };
    const CommandOutput known = run("test_order_1", 12, "orders");
    EXPECT_THAT(known.message(), HasSubstr(runner.reason));
    EXPECT_TRUE(known.further_failures().empty());
    EXPECT_EQ(identity_in(known), identity_in(run("test_order_1", 404, "orders")));
    EXPECT_NE(identity_in(known), identity_in(run("test_order_2", 12, "orders")));
    EXPECT_NE(identity_in(known), identity_in(run("test_order_1", 12, "logins")));
  }
}

TEST(FailedTests, EachHasTheSameOriginAfterAnotherOne) {
  for (const Runner& runner : runners) {
    SCOPED_TRACE(runner.name);
    const auto text_of = [&](const char* test) {
      return fmt::format(fmt::runtime(runner.output), test, 1, "orders") + "\n";
    };
    const CommandOutput both = output_of(text_of("test_a") + text_of("test_b"));
    ASSERT_EQ(both.further_failures().size(), 1U);
    EXPECT_EQ(both.origin(), output_of(text_of("test_a")).origin());
    EXPECT_EQ(both.further_failures().front().origin, output_of(text_of("test_b")).origin());
  }
}

TEST(FailedTests, DifferInTheGroupsAndTheEntriesThatOnlySomeRunnersPrint) {
  const char* const outputs[] = {
      "▶ {0}\n  ✖ is kept (1ms)\n✖ {0} (2ms)\n✖ failing tests:\n✖ is kept (1ms)\n  Error: lost",
      "# Subtest: {0}\n    # Subtest: is kept\n    not ok 1 - is kept\n      error: 'lost'",
      ("✖ a (1ms)\n  AssertionError [ERR_ASSERTION]: The expression evaluated to a falsy value:\n"
       "    assert.ok({0})"),
      "--- FAIL: TestA\n    a_test.go:1: begins\n    a_test.go:2: no {0}\n    a_test.go:3: ends",
      "test {0} ... Error: 1\nFAILED\nfailures:\n    {0}\ntest result: FAILED. 0 passed",
      "ERROR test_a.py::test_a[x - {0}] - OSError",
      "\x1b[31mFAILED\x1b[0m test_a.py::\x1b[1mtest_{0}\x1b[0m - assert 2 == 1\n1 failed"};
  for (const char* const text : outputs) {
    const CommandOutput known = output_of(fmt::format(fmt::runtime(text), "orders"));
    EXPECT_TRUE(known.further_failures().empty()) << text;
    EXPECT_NE(known.origin(), output_of(fmt::format(fmt::runtime(text), "logins")).origin())
        << text;
  }
}

TEST(FailedTests, TheLinesOfARecipeOrOfAScriptOfNodeDifferWhateverTheyPrint) {
  for (const char* const text :
       {"node:assert:125\n  throw new AssertionError(obj);\n  ^\nAssertionError: no\n  at "
        "/c.mjs:{}:8",
        "make: *** [Makefile:{}: check] Error 22", "error: Recipe `check` failed on line {} with 1",
        "--- FAIL: TestA\nmake[1]: *** [Makefile:{}: a] Error 1\nmake: *** [Makefile:9: b] Error "
        "2"}) {
    const auto identity = [&](int line) {
      return identity_in(output_of(fmt::format(fmt::runtime(text), line)));
    };
    EXPECT_NE(identity(2), identity(3)) << text;
  }
}

TEST(FailedTests, ThoseOfAnUnknownRunnerDifferInAnyLineButNotInTheirNumbers) {
  const auto run = [](const char* test, int count) {
    return output_of(fmt::format("{} has gone wrong\nError: not equal\n{} examples", test, count));
  };
  const auto key = [](const CommandOutput& output) {
    return key_of({.kind = "check-failed", .message = output.message(), .origin = output.origin()});
  };
  EXPECT_EQ(identity_in(run("orders", 2)), identity_in(run("orders", 3)));
  EXPECT_NE(identity_in(run("orders", 2)), identity_in(run("logins", 2)));
  EXPECT_TRUE(key(run("orders", 2)).is_like(key(run("logins", 2)))) << "as a control needs it";
}

TEST(FailedTests, TheStruckServiceCountsUnlessTheCheckHasUsedItsOwnWords) {
  const auto differ = [](const char* message) {
    const auto key = [&](const char* service) {
      return key_of(
          {.kind = {}, .message = message, .command = "sh verify.sh", .struck_service = service});
    };
    return key("orders") != key("payments");
  };
  EXPECT_TRUE(differ(""));
  EXPECT_TRUE(differ("curl: (22) The requested URL returned error: 404"));
  EXPECT_TRUE(differ("make: *** [Makefile:2: check] Error 1"));
  EXPECT_FALSE(differ("an order is lost"));
}

TEST(FailedTests, TheLastReportedOneStandsForAllFurtherOnes) {
  std::string text;
  for (std::size_t test = 0; test < FailedTests::reported_max; ++test) {
    text += fmt::format("--- FAIL: Test{}\n", test);
  }
  const std::vector more = output_of(text + "--- FAIL: TestNew").further_failures();
  ASSERT_EQ(more.size(), FailedTests::reported_max - 1);
  EXPECT_NE(more.back().origin, output_of(text).further_failures().back().origin);
}

TEST(FailedTests, AScriptHasTheCodeOfItsLastTracebackWithoutThatOfLibraries) {
  const CommandOutput output = output_of(R"(1) placing orders
Traceback (most recent call last):
  File "check.py", line 2, in <module>
    retry()
TimeoutError: will retry
Traceback (most recent call last):
  File "check.py", line 9, in <module>
    assert fetch()
  File "/usr/lib/python3.11/http/client.py", line 1374, in getresponse
    response.begin()
AssertionError)");
  EXPECT_EQ(output.origin(), (FailureOrigin{.source = "assert fetch()\n"}));
}

}  // namespace
}  // namespace bruit::workbench::failed_tests_test
