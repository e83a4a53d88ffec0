// classify(): what the record of a test means for a search, a rerun or a replay. It judges nothing
// itself, and no other code decides the outcome of a test.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/hunt_case.h"
#include "bruit/search/summary/remarks.h"
#include "bruit/workbench/record/failure_key.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

// What shrinking needs to know about the violations of a test.
struct FailureTraits {
  // More time to recover could not have prevented them, as with a crash or too high a sum.
  bool rules_out_slowness = false;
  // When the operations that they name were invoked, and when the last of those ended.
  std::set<Duration> named_operations{};
  Duration named_end{};
  // When the first was complete, if the verdict tells that. Later events cannot matter.
  std::optional<Duration> failed_at{};
};

// A violation that SearchPolicy ignores.
struct IgnoredFailure {
  std::string kind;
  std::string identity{};  // as identity_of() gives it
  std::string gist{};      // of an application: its command and its message
  std::string fault{};     // of an application: the first, as in "kill db"
};

struct TestOutcome {
  enum class Kind : std::uint8_t {
    passed,
    failed,     // the history is wrong, or a node broke the rules or died
    undecided,  // too little was done or read to tell
  };
  // The reasons for Kind::undecided that change the course of a search.
  enum class Doubt : std::uint8_t {
    other,
    runaway,      // It exceeded its budget of events, or was stopped while its messages multiplied.
    unread_data,  // Its last reads failed, and it had no HuntCase::expected_reads.
    // TestJobs::interrupt() has ended it, and nothing suggests that it would not have ended anyway.
    merely_stopped,
  };

  Kind kind = Kind::undecided;
  Doubt doubt = Doubt::other;
  // The nodes did not get as far as the first operation. It is then undecided even if it has
  // `failures`, because the command may just be wrong.
  bool never_began = false;
  std::string why{};  // what is wrong, and in more lines who and when; or empty
  FailureKeys failures{};
  FailureTraits traits{};
  std::vector<IgnoredFailure> ignored{};  // its violations that are not among `failures`
  std::vector<Remark> remarks{};
  std::string why_real_time{};     // why virtual time does not suit the program; empty if it does
  std::filesystem::path folder{};  // of its files, if they are worth keeping
  TestRecord record{};
  std::string log{};  // of a finding: the quote of the logs that `why` has

  bool has_violation() const { return !failures.empty(); }
  bool has_failure_of_kind(std::string_view name) const;
  bool shows_one_of(const FailureKeys& wanted) const;
  bool is_runaway() const { return doubt == Doubt::runaway; }
  bool has_unread_data() const { return doubt == Doubt::unread_data; }
  bool was_merely_stopped() const { return doubt == Doubt::merely_stopped; }
  bool has_ended_early() const { return record.verdict.early_end() != nullptr; }
  bool is_repeatable() const { return record.repeatability.is_repeatable; }
  // Why an attempt of the check may have hidden a failure from the next; or an empty string.
  std::string doubt_of_check() const;
  // The first sentence of its finding of this kind, or an empty string.
  std::string text_of(std::string_view kind_of_finding) const;
};

// What a search passes over.
struct SearchPolicy {
  std::vector<std::string> ignored{};  // kinds of violation, and identities of failures
  // Those of the latest pilot. A link that is so busy without faults has no storm.
  std::vector<LinkRate> usual_rates{};
  FailureKeys usual_errors{};  // The pilots had these replies with a status from 500 up.
};

// TestOutcome::why of a test that TestJobs::interrupt() has ended.
inline constexpr std::string_view still_running =
    "the test was still running when the search ended";

// A test whose violations are all ignored has passed, or is undecided if one of them ended it.
// `folder` has its files.
TestOutcome classify(TestRecord record, const std::filesystem::path& folder, const HuntCase& test,
                     const SearchPolicy& policy);

// The outcome without the violations and warnings that are like `innocent`. `note` says why, unless
// it is empty.
TestOutcome excuse(TestOutcome outcome, const FailureKeys& innocent, const std::string& note,
                   const HuntCase& test, const SearchPolicy& policy);

// TestOutcome::why of a failure, without the log lines that are `usual`.
std::string describe_failure(const TestOutcome& outcome, const HuntCase& test,
                             const LineKinds* usual = nullptr);

// Whether each violation is a failure of `setup`, the load or the check, or of a service's first
// start.
bool has_only_failed_steps(const TestRecord& record);

}  // namespace bruit::workbench
