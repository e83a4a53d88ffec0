// What a verdict quotes of a command's output.
#include "bruit/workbench/nodes/applications/command_output.h"

#include <gtest/gtest.h>

#include <chrono>
#include <initializer_list>
#include <string>

namespace bruit::workbench::command_output_test {
namespace {

using namespace std::chrono_literals;
using core::Time;

std::string numbers(int first, int last) {
  std::string text;
  for (; first <= last; ++first) text += "\n    " + std::to_string(first);
  return text;
}

void add_numbers(CommandOutput& output, int last) {
  for (int number = 1; number <= last; ++number) output.add_line(std::to_string(number));
}

TEST(CommandOutput, TheQuoteHasTheLinesAfterTheNameOfAFailedTest) {
  for (const auto& [last, rest] :
       {std::pair(100, numbers(1, 9) + "\n    ..." + numbers(81, 100)), {29, numbers(1, 29)}}) {
    CommandOutput output;
    add_numbers(output, 50);
    output.add_line("not ok");
    add_numbers(output, last);
    EXPECT_EQ(output.quote(), "\n    not ok" + rest);
    EXPECT_EQ(output.message(), "not ok");
  }
}

TEST(CommandOutput, AShortQuoteMarksItsCut) {
  for (const auto& [last, quote] :
       {std::pair(8, numbers(1, 8)), {9, "\n    ..." + numbers(2, 9)}}) {
    CommandOutput output;
    add_numbers(output, last);
    EXPECT_EQ(output.short_quote(), quote);
  }
}

TEST(CommandOutput, AShortQuoteSkipsTheFramesBeforeAnError) {
  CommandOutput output;
  output.add_line("FAIL: it");
  output.add_line("=====");
  add_numbers(output, 15);
  output.add_line("KeyError: 7");
  add_numbers(output, 9);
  EXPECT_EQ(output.short_quote(),
            "\n    FAIL: it\n    ..." + numbers(14, 15) + "\n    KeyError: 7" + numbers(1, 3));
}

TEST(CommandOutput, AnExceptionOfAnyNameIsTheMessage) {
  CommandOutput output;
  for (const char* line : {"Traceback (most recent call last):", "  File a.py", "shop.SoldOut: ant",
                           "Ran 1 test", "FAILED (errors=1)"}) {
    output.add_line(line);
  }
  EXPECT_EQ(output.message(), "shop.SoldOut: ant");
}

std::string message_of(std::initializer_list<const char*> lines) {
  CommandOutput output;
  for (const char* line : lines) output.add_line(line);
  return output.message();
}

TEST(CommandOutput, TheNameOfAFailedTestGetsItsReason) {
  EXPECT_EQ(message_of({"FAIL: test_a", "-----", "Traceback (most recent call last):", "  File a",
                        "AssertionError: no mail", "FAIL: test_b", "AssertionError: other"}),
            "FAIL: test_a - AssertionError: no mail");
  EXPECT_EQ(message_of({"--- FAIL: TestA (0.00s)", "    --- FAIL: TestA/s (0.00s)",
                        "        a_test.go:3: no mail", "FAIL"}),
            "--- FAIL: TestA/s (0.00s) - a_test.go:3: no mail");
  EXPECT_EQ(message_of({"=== RUN   TestA", "    a_test.go:3: no mail", "--- FAIL: TestA"}),
            "--- FAIL: TestA - a_test.go:3: no mail");
  EXPECT_EQ(message_of({"not ok 1 - a", "  ---", "  error: 'no mail'", "  code: 'ERR_ASSERTION'"}),
            "not ok 1 - a - error: 'no mail'");
  EXPECT_EQ(message_of({"not ok 1 - a", "  error: |-", "    no mail", "    + actual - expected"}),
            "not ok 1 - a - no mail");
  EXPECT_EQ(message_of({"FAIL ./a.test.js", "  \u25cf Console", "    started", "  \u25cf orders",
                        "", "    expect(received).toBe(expected)", "    Expected: 2"}),
            "orders - expect(received).toBe(expected)");
}

TEST(CommandOutput, AMessageGetsNoReasonOfAnotherTest) {
  EXPECT_EQ(message_of({"E   assert 1 == 2", "KeyError: 7"}), "assert 1 == 2");
  EXPECT_EQ(message_of({"TimeoutError: will retry", "FAIL: a"}), "FAIL: a");
  EXPECT_EQ(message_of({"    a_test.go:3: started", "--- PASS: TestA", "--- FAIL: TestB"}),
            "--- FAIL: TestB");
}

TEST(CommandOutput, TheLastWordsOfAServiceAreItsFatalErrorAndNoHandledOne) {
  CommandOutput output;
  output.add_service_line("TimeoutError: will retry", Time(1s));
  output.add_service_line("TypeError: no socket", Time(30s));
  output.add_service_line("Caused by: IOException: closed", Time(30s));
  output.add_service_line("Node.js v18", Time(30s));
  EXPECT_EQ(output.last_words(Time(30s)), "TypeError: no socket");
  output.add_service_line("giving up", Time(40s));
  EXPECT_EQ(output.last_words(Time(40s)), "giving up");
  EXPECT_EQ(output.last_words(Time(60s)), "");
}

}  // namespace
}  // namespace bruit::workbench::command_output_test
