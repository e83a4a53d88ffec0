// HuntCase: one small test of a search.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/aims/aim.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// How the nodes of a test run.
enum class HuntTime : std::uint8_t {
  usual,         // as TestJobs runs them by default
  virtual_time,  // programs, with --virtual-time
  real_threads,  // programs, in real time and without skipping, so that their threads can race
};

// stages.cpp has the table that orders them. The last five strike the run of a pilot.
enum class SearchStage : std::uint8_t {
  probe,  // Only TestOutcome::successes matter.
  random,
  long_random,
  crossing,
  pilot,
  aged_pilot,
  blind,  // of the check without services
  control,  // controls.h
  opening,
  races,  // late segments, racing requests and rests
  aimed,
  setup,
  again
};
inline constexpr std::size_t search_stage_count = static_cast<std::size_t>(SearchStage::again) + 1;
inline bool is_pilot(SearchStage stage) {
  return stage == SearchStage::pilot || stage == SearchStage::aged_pilot;
}
struct StageNames {
  std::string_view key;   // in JSON
  std::string_view text;  // "the long outages"
};
StageNames names_of(SearchStage stage);

struct HuntCase {
  Workload workload = Workload::broadcast;
  std::uint32_t nodes = 1;
  std::uint32_t clients = 1;  // of all nodes together, as many of each
  double rate = 10;           // operations a second
  Duration time_limit = std::chrono::seconds(1);
  Duration latency{};
  std::uint32_t keys = LoadOptions().key_count;  // at a time; of the workloads that have keys
  Duration recovery = quiet_period;              // from the last fault to the last reads
  std::uint64_t seed = 0;
  Scenario scenario{};  // if it lists no operations, `seed`, `rate` and `keys` draw them
  // The node count and the latency are those of a challenge, so shrinking must keep them.
  bool has_fixed_cluster = false;
  bool has_fixed_node_count = false;  // the user chose it, so shrinking must keep it
  HuntTime time = HuntTime::usual;
  Duration warm_up{};
  std::optional<Duration> request_timeout{};
  // Set in a long test (draw_case.h). Such a test has an ideal network, on which a message
  // that is held back does not block the others.
  std::optional<Duration> time_scale{};
  bool has_sockets = false;  // The search's settings have the flag.
  SearchStage stage = SearchStage::random;
  std::vector<Aim> aims{};  // of its first fault and its second, if they strike a pilot
  // If the test has a crash or a broken disk and runs in virtual time, its schedule begins with a
  // sync. That is not part of `scenario`, so that shrinking cannot remove it and arrive at another
  // bug.
  bool syncs_first = false;
  struct Recovery {
    Duration within{};
    std::uint32_t serving_nodes = 0;
    friend bool operator==(const Recovery&, const Recovery&) = default;
  };
  std::optional<Recovery> expected_recovery{};  // for --expect-recovery
  std::optional<Duration> expected_reads{};     // for --expect-reads
  bool do_all_nodes_read = false;               // Otherwise one node suffices for that check.
  // --require-proof, --allow-failures and --fail-on. They follow from the other fields, unless a
  // finding has recorded them.
  struct Policy {
    bool requires_proof = false;
    bool allows_failures = false;
    std::vector<std::string> fails_on{};
    friend bool operator==(const Policy&, const Policy&) = default;
  };
  std::optional<Policy> recorded_policy{};
  // The names of an application's hosts. Its test has only these, the next field, a seed and
  // faults, and its file says the rest.
  std::vector<std::string> hosts{};
  ApplicationFlags application{};
  bool is_cold = false;  // It must run without warm starts.

  bool is_of_application() const { return workload == Workload::application; }
  std::vector<std::string> node_names() const {
    return is_of_application() ? hosts : numbered_nodes(nodes);
  }
  // Whether it needs --schedule.
  bool has_schedule() const { return scenario != Scenario{}; }
  friend bool operator==(const HuntCase&, const HuntCase&) = default;
};

// What somebody who reads the run has to follow.
struct HuntSize {
  std::size_t nodes = 0;
  std::size_t operations = 0;  // expected, if nothing says which
  std::size_t faults = 0;      // without their ends: a partition that heals is one
  // To compare cases by. Guess: a fault is harder to follow than an operation, and a node than
  // both.
  std::size_t weight() const { return 10 * nodes + 3 * faults + operations; }
};
HuntSize size_of(const HuntCase& test);

// "a long test", "a probe of the time scale", and so on.
std::string_view kind_of_test(const HuntCase& test);

// Whether `end` does nothing but end what `begin` began: a restart, after a kill of that node.
bool ends(const Fault& end, const Fault& begin);
// Whether the fault only ends others.
bool is_end(const Fault& fault);

// The lighter a case, the easier it is to follow.
std::size_t weight_of(const HuntCase& test);

// The recovery time after which a node that still lacks a value is wrong, and not merely slow. It
// is Maelstrom's, except after a long outage, from which an exponential backoff needs as long
// again. Servers get more, because they detect failures by timeouts of many seconds.
Duration full_recovery(const HuntCase& test);

// How the test is judged.
HuntCase::Policy policy_of(const HuntCase& test);
// They include that policy, as the flags below do.
TestOptions options_of(const HuntCase& test);

// Whether it knows --key-count.
bool has_keys(Workload workload);

// Its flags of `bruit test`, for users and for findings. They omit the program, --schedule and
// --store. They give options_of(test) to the nanosecond. The inverse is in findings/case_flags.h.
std::vector<std::string> flags_of(const HuntCase& test);
// Its faults and operations, as a file for --schedule has them.
std::string schedule_of(const HuntCase& test);

}  // namespace bruit::workbench
