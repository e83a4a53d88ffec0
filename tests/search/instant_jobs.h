// Tests of a search whose program is a function of the test, so that no process runs.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <string>

#include "bruit/search/draw_case.h"
#include "bruit/search/hunt.h"

namespace bruit::workbench::hunt_test {

using Kind = TestOutcome::Kind;

// What it lists, or additions of 0, 1, 2, ..., one each millisecond.
inline std::vector<TimedOperation> asked_in(const HuntCase& test) {
  if (test.scenario.operations) return *test.scenario.operations;
  std::vector<TimedOperation> load;
  for (std::uint32_t i = 0; i < size_of(test).operations; ++i) {
    load.push_back({std::chrono::milliseconds(i),
                    i % test.clients,
                    {Verb::add, {static_cast<std::int32_t>(i)}}});
  }
  return load;
}

inline void add_finding(TestRecord& record, std::string_view kind, Severity severity,
                        std::string text = "why") {
  record.verdict.findings.push_back({.kind = std::string(kind),
                                     .severity = severity,
                                     .text = {std::move(text)},
                                     .may_be_slowness = true});
}

inline void rule_out_slowness(TestRecord& record) {
  for (Verdict::Finding& finding : record.verdict.findings) finding.may_be_slowness = false;
}

inline void need_real_time(TestRecord& record, std::string why) {
  add_finding(record, finding_kinds::needs_real_time, Severity::doubt);
  record.repeatability.why_real_time = std::move(why);
}

// Tests end in the order in which they were started, unless a member says otherwise.
class InstantJobs final : public TestJobs {
 public:
  explicit InstantJobs(std::function<Kind(const HuntCase&)> program)
      : program_(std::move(program)) {}

  std::size_t width(HuntTime /*time*/) const override { return places; }
  std::size_t undisturbed_width(HuntTime /*time*/) const override {
    return std::min(cores, places);
  }
  std::size_t running() const { return running_.size(); }
  void start(const HuntCase& test, std::uint64_t ticket) override {
    const auto others = std::ranges::count_if(
        running_, [&](const Done& each) { return times_.at(each.ticket) == test.time; });
    EXPECT_LT(static_cast<std::size_t>(others), places);
    times_[ticket] = test.time;
    TestRecord record{
        .seen = {.link_effects = {1, 1, 1, 1, 1, 1}, .clients = {.load = asked_in(test)}}};
    const Kind kind = program_(test);
    if (kind == Kind::failed)
      add_finding(record, violation ? violation(test) : "bug", Severity::violation);
    if (kind == Kind::undecided) {
      add_finding(record, never_begin ? finding_kinds::start_timeout : "doubt", Severity::doubt,
                  "");
      record.verdict.findings.back().ended_test = never_begin;
    }
    if (amend) amend(test, record);
    running_.push_back({ticket, std::move(record), "kept"});
    ++started;
  }
  std::optional<Done> wait(std::chrono::milliseconds) override {
    if (running_.empty()) return std::nullopt;
    if (waits_in_vain > 0) {
      --waits_in_vain;
      return std::nullopt;
    }
    auto next = ends_last_first ? running_.end() - 1 : running_.begin();
    while (next != running_.end() && times_.at(next->ticket) == never_ends) ++next;
    if (next == running_.end()) return std::nullopt;
    Done done = std::move(*next);
    running_.erase(next);
    return done;
  }
  void cancel() override { running_.clear(); }
  std::vector<std::string> command(const HuntCase&, const std::filesystem::path&,
                                   bool /*is_finding*/) const override {
    return {};
  }

  std::function<std::string(const HuntCase&)> violation;  // its kind
  std::function<void(const HuntCase&, TestRecord&)> amend;
  std::size_t places = 20;
  std::size_t cores = 20;
  bool ends_last_first = false;
  std::optional<HuntTime> never_ends;
  bool never_begin = false;
  std::uint64_t started = 0;
  std::uint64_t waits_in_vain = 0;  // before the first test ends

 private:
  std::function<Kind(const HuntCase&)> program_;
  std::deque<Done> running_;
  std::map<std::uint64_t, HuntTime> times_;  // by ticket
};

inline HuntPlan plan() {
  return {.workload = Workload::broadcast,
          .faults = hunted_kinds_of_nodes(),
          .nodes_most = 3,
          .seed = 1};
}

inline HuntPlan virtual_plan() {
  HuntPlan result = plan();
  result.virtual_time = true;
  return result;
}

inline HuntLimits until(const InstantJobs& jobs, std::uint64_t runs) {
  return {.search_is_over = [&jobs, runs] { return jobs.started >= runs; }, .stop = {}};
}

inline bool is_probe(const HuntCase& test) { return test.stage == SearchStage::probe; }

template <typename Struct>
bool has(const HuntCase& test) {
  const auto& faults = test.scenario.faults;
  return std::any_of(faults.begin(), faults.end(), [](const TimedFault& timed) {
    return std::holds_alternative<Struct>(timed.fault);
  });
}

inline HuntLimits counted(std::uint64_t tests) {
  HuntLimits limits{.search_is_over = [] { return false; }, .stop = {}};
  limits.tests_max = tests;
  return limits;
}

}  // namespace bruit::workbench::hunt_test
