#include "bruit/workbench/nodes/applications/failed_tests.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// Under `go test -v`, this includes the tests that have logged a line and then passed.
constexpr std::size_t tracked_tests_max = 2000;
constexpr std::string_view decimal_digits = "0123456789";

// The rest of the text after the first of these prefixes that it has.
std::optional<std::string_view> rest_after(std::string_view text,
                                           std::initializer_list<std::string_view> prefixes) {
  for (const std::string_view prefix : prefixes) {
    if (text.starts_with(prefix)) return trim(text.substr(prefix.size()));
  }
  return std::nullopt;
}

std::string_view without_leading_number(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(decimal_digits), text.size()));
}

// Removes an ending such as "(0.01s)" or "(1.5ms)".
std::string_view without_duration(std::string_view text) {
  const std::size_t open = text.rfind(" (");
  const bool has_duration = open != std::string_view::npos && text.ends_with("s)") &&
                            text.find_first_of(decimal_digits, open) == open + 2;
  return has_duration ? text.substr(0, open) : text;
}

// Those of unittest, of JUnit 4 and of `go test`.
bool is_total_of_failures(std::string_view text) {
  return text == "FAIL" || rest_after(text, {"FAILED (", "FAILURES!", "FAIL\t"});
}

// The name in a line of Surefire, of Gradle or of Vitest.
std::optional<std::string_view> name_in_line_of_build(std::string_view text) {
  if (text.ends_with("<<< FAILURE!") || text.ends_with("<<< ERROR!")) {
    if (text.contains("Tests run:")) return std::nullopt;
    return trim(text.substr(0, text.find("Time elapsed")));
  }
  const bool is_failure = text.ends_with(" FAILED") || text.starts_with("FAIL ");
  return is_failure && text.contains(" > ") ? std::optional(text) : std::nullopt;
}

// "[chromium] > shop.spec.js:3:1 > keeps the order", whose arrows are U+203A, loses the position
// and the ruler that follows.
std::optional<std::string> name_of_playwright_test(std::string_view text) {
  constexpr std::string_view arrow = " \u203a ";
  text = trim(text.substr(0, text.find(" \u2500")));
  for (std::size_t end = 0; (end = text.find(arrow, end + 1)) != std::string_view::npos;) {
    const std::size_t position = text.find_last_not_of(":0123456789", end - 1) + 1;
    if (position < end && text[position] == ':') {
      return std::string(text.substr(0, position)).append(text.substr(end));
    }
  }
  return std::nullopt;
}

}  // namespace

bool FailedTests::add_line(std::string_view line, bool is_error) {
  const std::string_view text = trim(line);
  indentation_ = line.find_first_not_of(' ');
  const bool names_test = begin_test(text);
  if (!names_test && text.find("_test.go:") < text.find(' ') && !text.starts_with('/')) {
    add_log_of_go(text);
  } else if (!names_test && current_) {
    tests_[*current_].source.add_line(line);
    add_detail(tests_[*current_], text, is_error);
  }
  previous_ = text;
  return names_test;
}

FailedTests::Test& FailedTests::begin(std::string_view name, std::string_view headline,
                                      Awaited awaited, bool may_continue) {
  const std::string shown = excerpt(name);
  auto test = may_continue ? std::ranges::find(tests_, shown, &Test::name) : tests_.end();
  if (test == tests_.end()) {
    if (tests_.size() == tracked_tests_max) tests_.pop_back();
    test = tests_.insert(tests_.end(), Test{.name = shown, .awaited = awaited});
  }
  if (test->headline.empty()) test->headline = excerpt(headline);
  current_ = static_cast<std::size_t>(test - tests_.begin());
  return *test;
}

bool FailedTests::begin_test(std::string_view text) {
  if (begin_test_of_go(text) || begin_test_of_pytest(text) || begin_test_of_rust(text) ||
      begin_nested_test(text) || begin_numbered_test(text)) {
    return true;
  }
  const auto of_unittest = rest_after(text, {"FAIL: ", "ERROR: "});
  if (of_unittest && previous_.starts_with("=====")) {
    begin(*of_unittest, text, Awaited::error);
  } else if (const auto of_jest = rest_after(text, {"\u25cf "}); of_jest && of_jest != "Console") {
    begin(*of_jest, *of_jest, Awaited::next_line, /*may_continue=*/true);
  } else if (const auto name = name_in_line_of_build(text)) {
    begin(*name, *name, Awaited::next_line);
  } else if (tests_.empty() && text.starts_with("FAIL") && !is_total_of_failures(text)) {
    begin({}, text, Awaited::error);
  } else {
    return false;
  }
  return true;
}

// With --nocapture, only the list at the end names a test that has failed without a panic.
bool FailedTests::begin_test_of_rust(std::string_view text) {
  is_in_rust_list_ = (is_in_rust_list_ || previous_ == "failures:") && indentation_ == 4;
  const auto thread = rest_after(text, {"thread '"});
  if (is_in_rust_list_) {
    begin(text, text, Awaited::nothing, /*may_continue=*/true).awaited = Awaited::nothing;
  } else if (const auto rest = rest_after(text, {"---- "}); rest && text.ends_with(" ----")) {
    const std::string_view name = rest->substr(0, rest->find(" stdout"));
    begin(name, name, Awaited::error);
  } else if (thread && text.contains(" panicked at ") && text.ends_with(':')) {
    const std::string_view name = thread->substr(0, thread->find('\''));
    begin(name, name, Awaited::error, /*may_continue=*/true).awaited = Awaited::next_line;
  } else {
    return false;
  }
  return true;
}

// Tests of TAP and of node:test may have the same name in different groups. The summary of
// node:test omits the groups, but keeps the order, and newer releases print the errors only there.
bool FailedTests::begin_nested_test(std::string_view text) {
  if (const auto group = rest_after(text, {"\u25b6 ", "# Subtest: "})) {
    groups_.erase(groups_.lower_bound(indentation_), groups_.end());
    groups_[indentation_] = excerpt(*group);
  }
  if (text == "\u2716 failing tests:") is_in_node_summary_ = true;
  const auto of_tap = rest_after(text, {"not ok"});
  const auto of_node = rest_after(text, {"\u2716 "});
  if (of_tap ? text.contains("# TODO") : !of_node || of_node == "failing tests:") return false;
  const std::string_view headline = of_tap ? text : without_duration(text);
  if (of_node && is_in_node_summary_ && indentation_ == 0) {
    const auto listed = std::ranges::find_if(tests_, [&](const Test& test) {
      return !test.is_summarised && test.headline == excerpt(headline);
    });
    if (listed != tests_.end()) {
      listed->is_summarised = true;
      listed->source = {};
      current_ = static_cast<std::size_t>(listed - tests_.begin());
      return true;
    }
  }
  const std::string_view own =
      of_tap ? without_leading_number(*of_tap) : without_duration(*of_node);
  std::string name;
  for (const auto& [indentation, group] : groups_) {
    if (indentation < indentation_) name += group + " > ";
  }
  const bool is_group = groups_.contains(indentation_) && groups_[indentation_] == excerpt(own);
  begin(name.append(own), headline, Awaited::error).is_group = of_node && is_group;
  return true;
}

bool FailedTests::begin_test_of_go(std::string_view text) {
  if (const auto name = rest_after(text, {"=== RUN", "=== CONT", "=== NAME"})) running_ = *name;
  const auto rest = rest_after(text, {"--- FAIL:"});
  if (!rest) return false;
  const std::string name(without_duration(*rest));
  for (Test& other : tests_) other.is_group = other.is_group || name.starts_with(other.name + "/");
  begin(name, text, Awaited::error, /*may_continue=*/true).has_failed = true;
  running_.clear();
  return true;
}

// `go test -v` prints the log of a test before it tells whether the test has failed.
void FailedTests::add_log_of_go(std::string_view text) {
  if (!running_.empty()) {
    Test& running = begin(running_, {}, Awaited::error, /*may_continue=*/true);
    running.has_failed = !running.headline.empty();
  }
  if (!current_) return;
  Test& test = tests_[*current_];
  if (!test.last_log.empty() && test.log_shapes.size() < reported_max) {
    test.log_shapes.insert(shape_of_message(test.last_log));
  }
  (test.reason.empty() ? test.reason : test.last_log) = excerpt(text);
  test.awaited = Awaited::nothing;
}

// The summary at the end has the file of each test. With --tb=no or --tb=line, it has all there is.
bool FailedTests::begin_test_of_pytest(std::string_view text) {
  if (text.starts_with('=') && text.ends_with('=') && text.contains(" ")) {
    is_in_pytest_report_ = text.contains("= FAILURES =") || text.contains("= ERRORS =");
  }
  const std::size_t first = text.find_first_not_of("_ ");
  if (is_in_pytest_report_ && text.starts_with('_') && text.ends_with('_') && first < text.size()) {
    std::string_view name = trim(text.substr(text.find(' ') + 1));
    name = rest_after(name, {"ERROR at setup of ", "ERROR at teardown of "}).value_or(name);
    begin(name.substr(0, name.rfind(' ')), {}, Awaited::pytest_error);
    return false;  // The quote begins with the assertion.
  }
  const auto summary = rest_after(text, {"FAILED ", "ERROR "});
  if (!summary || summary->find("::") > summary->find(' ') || !text.contains("::")) return false;
  const bool has_parameters = summary->find('[') < summary->find(' ');
  const std::string_view id =
      summary->substr(0, summary->find(" - ", has_parameters ? summary->find(']') : 0));
  std::string name(id.substr(id.find("::") + 2));
  for (std::size_t at = 0; (at = name.find("::")) < name.find('[');) name.replace(at, 2, ".");
  Test& test = begin(name, {}, Awaited::nothing, /*may_continue=*/true);
  test.name = excerpt(id);
  if (test.reason.empty()) test.headline = excerpt(text);
  return true;
}

// A script may number its own steps, so a runner must have announced a list of failures.
bool FailedTests::begin_numbered_test(std::string_view text) {
  const std::string_view rest = without_leading_number(text);
  const bool has_number = rest.size() < text.size();
  if (text == "Failures:" || (has_number && rest == " failing") ||
      (text.starts_with("There w") && text.contains(" failure"))) {
    is_in_numbered_list_ = true;
  }
  const auto name = has_number ? rest_after(rest, {") "}) : std::nullopt;
  if (name == "Failure:" || name == "Error:" || text == "Failure:") {
    begin({}, {}, Awaited::name);
    return true;
  }
  if (const auto of_playwright = name ? name_of_playwright_test(*name) : std::nullopt) {
    begin(*of_playwright, *of_playwright, Awaited::next_line);
    return true;
  }
  if (!name || !is_in_numbered_list_) return false;
  begin(*name, *name, Awaited::next_line);
  return true;
}

void FailedTests::add_detail(Test& test, std::string_view text, bool is_error) {
  const auto take = [&](std::string_view reason) {
    test.reason = excerpt(reason);
    test.awaited = Awaited::nothing;
  };
  if (text == "failureType: 'subtestsFailed'") {
    test.is_group = true;
    test.awaited = Awaited::nothing;
  } else if (const auto of_testify = rest_after(text, {"Error: ", "Messages: "});
             of_testify && text.contains(" \t")) {
    std::string& log = test.last_log.empty() ? test.reason : test.last_log;
    log = excerpt(log + " " + std::string(*of_testify));
  } else if (test.awaited == Awaited::name) {
    // Minitest adds the file and the line to the name of a failed test, or else a colon.
    test.name = test.headline =
        excerpt(text.substr(0, std::min(text.rfind(" ["), text.size() - 1)));
    test.awaited = Awaited::next_line;
  } else if (test.awaited == Awaited::next_line) {
    // Mocha prints the name of a test below that of its group.
    const bool is_of_name =
        text.ends_with(':') && !text.contains("Error") && !is_error && !text.contains("Exception");
    if (!is_of_name) return take(text);
    test.name = test.headline = excerpt(test.name + " " + std::string(text));
  } else if (test.awaited == Awaited::pytest_error) {
    if (const auto reason = rest_after(text, {"E   "})) take(*reason);
  } else if (test.awaited == Awaited::error && text.starts_with("error: |")) {
    test.awaited = Awaited::reason_of_tap;
  } else if (test.awaited == Awaited::reason_of_tap ||
             (test.awaited == Awaited::error &&
              (is_error || rest_after(text, {"error: ", "panic:"})))) {
    take(text);
  }
}

std::vector<CommandFailure> FailedTests::failures() const {
  const auto is_named = [](const Test& test) { return test.has_failed && !test.name.empty(); };
  const bool has_names = std::ranges::any_of(tests_, is_named);
  std::vector<CommandFailure> failures;
  for (const Test& test : tests_) {
    const bool is_covered = test.is_group && test.reason.empty();
    if (!test.has_failed || is_covered || (has_names && !is_named(test))) continue;
    std::set<std::string> shapes = test.log_shapes;
    shapes.insert(shape_of_message(test.last_log));
    std::string source = test.source.text() + fmt::to_string(fmt::join(shapes, "\n"));
    if (failures.size() == reported_max) {
      failures.back().origin.source +=
          fmt::format("\n{}\n{}\n{}", test.name, shape_of_message(test.reason), source);
      continue;
    }
    const bool has_both = !test.headline.empty() && !test.reason.empty();
    failures.push_back({.message = test.headline + (has_both ? " - " : "") + test.reason,
                        .origin = {.test = test.name, .source = std::move(source)}});
  }
  return failures;
}

}  // namespace bruit::workbench
