#include "bruit/cli/output/junit.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "bruit/basics/utf8.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/run_report.h"

namespace bruit::cli {
namespace {

// XML 1.0 allows neither invalid UTF-8 nor U+FFFE and U+FFFF, even as character references.
std::string with_xml_characters_only(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const std::string_view character = text.substr(0, workbench::utf8_length(text.front()));
    const bool is_utf8 = !workbench::find_invalid_utf8(character);
    const bool is_allowed = is_utf8 && character != "\xEF\xBF\xBE" && character != "\xEF\xBF\xBF";
    result += is_allowed ? character : "?";
    text.remove_prefix(is_utf8 ? character.size() : 1);
  }
  return result;
}

std::string escaped(std::string_view text) {
  std::string xml;
  for (const char letter : with_xml_characters_only(text)) {
    switch (letter) {
      case '&':
        xml += "&amp;";
        break;
      case '<':
        xml += "&lt;";
        break;
      case '>':
        xml += "&gt;";
        break;
      case '"':
        xml += "&quot;";
        break;
      case '\n':
        xml += "&#10;";
        break;
      case '\t':
        xml += "&#9;";
        break;
      default:
        xml += static_cast<unsigned char>(letter) < 0x20 ? '?' : letter;
    }
  }
  return xml;
}

std::size_t count(std::span<const JunitCase> cases, JunitCase::Outcome outcome) {
  return static_cast<std::size_t>(std::count_if(
      cases.begin(), cases.end(), [&](const JunitCase& one) { return one.outcome == outcome; }));
}

}  // namespace

std::string junit_xml(std::string_view suite, std::span<const JunitCase> cases) {
  double seconds = 0;
  for (const JunitCase& one : cases) seconds += one.seconds;
  std::string xml = fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
      "<testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" time=\"{:.3f}\">\n",
      escaped(suite), cases.size(), count(cases, JunitCase::Outcome::failed),
      count(cases, JunitCase::Outcome::unknown), seconds);
  for (const JunitCase& one : cases) {
    xml += fmt::format("<testcase classname=\"{}\" name=\"{}\" time=\"{:.3f}\"", escaped(suite),
                       escaped(one.name), one.seconds);
    std::string inner;
    if (one.outcome != JunitCase::Outcome::passed) {
      inner = fmt::format("<{0} message=\"{1}\">{2}</{0}>",
                          one.outcome == JunitCase::Outcome::failed ? "failure" : "error",
                          escaped(std::string_view(one.why).substr(0, one.why.find('\n'))),
                          escaped(one.why));
    }
    if (!one.output.empty()) inner += "<system-out>" + escaped(one.output) + "</system-out>";
    xml += inner.empty() ? "/>\n" : ">" + inner + "</testcase>\n";
  }
  return xml + "</testsuite>\n</testsuites>\n";
}

JunitCase junit_case(std::string name, const workbench::TestRun& run, bool passed) {
  JunitCase result{.name = std::move(name), .seconds = 0, .outcome = {}, .why = {}};
  result.seconds = std::chrono::duration<double>(run.timing.ended - run.timing.launched).count();
  if (run.results.at("application") != nullptr) result.output = run.verdict.details();
  if (passed) return result;
  const int code = exit_code_of(run);
  result.outcome = code == exit_invalid || code == exit_valid ? JunitCase::Outcome::failed
                                                              : JunitCase::Outcome::unknown;
  const workbench::Verdict& verdict = run.verdict;
  std::vector<std::string> reasons = verdict.reasons();
  if (reasons.empty()) reasons = verdict.missed;
  for (const std::string& reason : reasons) result.why += reason + "\n";
  if (result.why.empty()) result.why = verdict.line() + "\n";
  result.why += run.folder.string();
  return result;
}

JunitCase junit_case_of_interrupt() {
  return {.name = "the remaining tests",
          .seconds = 0,
          .outcome = JunitCase::Outcome::unknown,
          .why = "The command was interrupted."};
}

}  // namespace bruit::cli
