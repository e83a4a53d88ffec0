// The verdict on a test of an application whose record a test has written by hand.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/application/file/application_file.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/judge/application_rules.h"
#include "bruit/workbench/workloads/steps.h"

namespace bruit::workbench::application_test {

using namespace std::chrono_literals;

inline constexpr std::uint32_t api = 1;
inline constexpr std::uint32_t db = 2;

inline Application application_with(std::string_view keys, std::string_view api_keys = "") {
  return application::parse_application(
      std::string(keys) + "\nsetup = 's'\nload = 'l'\ncheck = 'c'\n[services]\ndb = 'd'\n" +
      "api = { command = 'a'" + std::string(api_keys) + " }\n");
}

inline CommandRun passed(Duration at) {
  return {.began = Time(at),
          .ended = Time(at + 1s),
          .has_passed = true,
          .ending = "exited with status 0"};
}

inline CommandRun failed(Duration at, const std::string& message) {
  const std::string quote = message.empty() ? "" : "\n    " + message;
  return {.began = Time(at),
          .ended = Time(at + 1s),
          .ending = "exited with status 1",
          .message = message,
          .quote = quote,
          .short_quote = quote};
}

// The load runs from 0 s to 1 s, and the check from 20 s to 21 s. Both pass at first.
struct Judged {
  struct Line {
    Duration at;
    std::uint32_t host;
    std::string text;
  };

  std::string keys = "version = 2";
  std::string api_keys{};
  std::string faults{};  // the lines of a schedule
  ApplicationFlags flags{};
  Duration latency = application_latency;
  Policy policy{};
  ApplicationRecord record{.ended = Time(21s), .load = passed(0s), .checks = {passed(20s)}};
  Observations seen{};
  std::vector<Line> log{};
  std::optional<EarlyEnd> early_end{};

  void fail_check(const std::string& message) {
    record.checks = {failed(20s, message), failed(30s, message), failed(80s, message)};
  }

  ServiceExits& add_exit(std::uint32_t host, const CommandRun& run) {
    ServiceExits& exits = record.exits.emplace_back(ServiceExits{host, 1, run});
    (run.has_passed ? exits.first_clean : exits.first_failure) = run;
    return exits;
  }

  Verdict verdict() const {
    Application application = application_with(keys, api_keys);
    application.flags = flags;
    TestOptions options;
    options.load.workload = Workload::application;
    options.load.nodes = application.host_names();
    options.environment.latency = latency;
    options.environment.application = std::make_shared<const Application>(std::move(application));
    options.faults.scenario = std::make_shared<const Scenario>(
        parse_scenario("scenario 9\n" + faults,
                       {options.load.nodes, 1, application_time_max, options.load.workload}));
    settle_application_test(options);
    FaultStory story(options);
    story.on_load(Time());
    auto line = log.begin();
    const auto log_until = [&](Duration end) {
      for (; line != log.end() && line->at < end; ++line) {
        story.on_log_line(line->host, {LogSource::server}, line->text, Time(line->at));
      }
    };
    for (const auto& [at, fault] : options.faults.scenario->faults) {
      log_until(at);
      story.on_fault(fault, Time(at));
    }
    log_until(Duration::max());
    const ApplicationEvidence own{record, story, seen};
    const History history;
    const CheckerResults checked;
    return with_story(judge({.options = options,
                             .history = history,
                             .checked = checked,
                             .early_end = early_end,
                             .application = &own},
                            policy));
  }

  // The texts of the findings, by their kinds.
  std::map<std::string, std::string> all(Severity severity) const {
    std::map<std::string, std::string> texts;
    for (const Verdict::Finding& finding : verdict().findings) {
      if (finding.severity != severity) continue;
      for (const std::string& sentence : finding.text) texts[finding.kind] += sentence + "\n";
    }
    return texts;
  }
  std::map<std::string, std::string> violations() const { return all(Severity::violation); }
  std::map<std::string, std::string> doubts() const { return all(Severity::doubt); }
  std::map<std::string, std::string> warnings() const { return all(Severity::warning); }
  std::map<std::string, std::string> notes() const { return all(Severity::note); }
};

}  // namespace bruit::workbench::application_test
