// Verdict: the findings about one run. judge.h makes it, and the results keep it as :verdict. The
// closing lines, `hunt`, `explain`, the report and `serve` all show this one verdict.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/validity.h"
#include "bruit/workbench/record/application_records.h"
#include "bruit/workbench/record/log_quote.h"
#include "bruit/workbench/record/named_operation.h"

namespace bruit::workbench {

// record.json stores these numbers, so they never change. Findings are shown in this order.
enum class Severity : std::uint8_t {
  violation = 0,  // the run is invalid
  doubt = 1,      // the run is inconclusive, unless it has a violation
  warning = 2,
  note = 3,
};

// The kinds of findings that code refers to. Anomalies of transactions and logs, and the kinds of
// warnings (conduct.h), keep their own names. docs/workbench/results.md lists the violations.
namespace finding_kinds {
inline constexpr std::string_view lost_value = "lost-value";
inline constexpr std::string_view wrong_echo = "wrong-echo";
inline constexpr std::string_view duplicate_id = "duplicate-id";
inline constexpr std::string_view wrong_sum = "wrong-sum";
inline constexpr std::string_view not_linearizable = "not-linearizable";
inline constexpr std::string_view empty_read = "empty-read";
inline constexpr std::string_view unchecked_history = "unchecked-history";
inline constexpr std::string_view no_success = "no-success";
inline constexpr std::string_view no_recovery = "no-recovery";
inline constexpr std::string_view unreadable_data = "unreadable-data";
inline constexpr std::string_view no_final_read = "no-final-read";
inline constexpr std::string_view silent_servers = "silent-servers";
inline constexpr std::string_view unavailable = "unavailable";
inline constexpr std::string_view node_failure = "node-failure";
inline constexpr std::string_view start_timeout = "start-timeout";
inline constexpr std::string_view needs_real_time = "needs-real-time";
inline constexpr std::string_view event_limit = "event-limit";
inline constexpr std::string_view runaway = "runaway";
inline constexpr std::string_view many_messages = "many-messages";
inline constexpr std::string_view interrupted = "interrupted";
inline constexpr std::string_view traceback = "traceback";
inline constexpr std::string_view sanitizer_report = "sanitizer-report";
inline constexpr std::string_view disk_event = "disk-event";
inline constexpr std::string_view check_failed = "check-failed";
inline constexpr std::string_view load_failed = "load-failed";
inline constexpr std::string_view assertion = "assertion";
inline constexpr std::string_view check_repeated = "check-repeated";
inline constexpr std::string_view service_restarted = "service-restarted";
inline constexpr std::string_view service_exit = "service-exit";
inline constexpr std::string_view clean_exit = "clean-exit";
inline constexpr std::string_view excused_exit = "excused-exit";
inline constexpr std::string_view dead_service = "dead-service";
inline constexpr std::string_view server_error = "server-error";
inline constexpr std::string_view unanswered_request = "unanswered-request";
inline constexpr std::string_view volatile_state = "volatile-state";
inline constexpr std::string_view stale_address = "stale-address";
inline constexpr std::string_view lost_session = "lost-session";
inline constexpr std::string_view void_outage = "void-outage";
inline constexpr std::string_view idle_connection = "idle-connection";
inline constexpr std::string_view missed_segment = "missed-segment";
inline constexpr std::string_view void_overlap = "void-overlap";
inline constexpr std::string_view short_rest = "short-rest";
inline constexpr std::string_view storm = "storm";
inline constexpr std::string_view blind_check = "blind-check";
inline constexpr std::string_view late_check = "late-check";
inline constexpr std::string_view outage_ended = "outage-ended";
inline constexpr std::string_view missed_change = "missed-change";
inline constexpr std::string_view private_files = "private-files";
inline constexpr std::string_view unshared_file = "unshared-file";
inline constexpr std::string_view virtual_time = "virtual-time";
inline constexpr std::string_view never_held = "never-held";
inline constexpr std::string_view unread_assertions = "unread-assertions";
// Only a search adds the next four.
inline constexpr std::string_view control = "control";
inline constexpr std::string_view no_results = "no-results";
inline constexpr std::string_view too_slow = "too-slow";
inline constexpr std::string_view only_warm = "only-warm";
inline constexpr std::string_view unclassified = "unclassified";
}  // namespace finding_kinds

struct Verdict {
  struct Finding {
    std::string kind;
    Severity severity = Severity::note;
    // Sentences. It is empty if the text of an earlier finding covers this one.
    std::vector<std::string> text{};
    std::vector<NamedOperation> operations{};
    std::string node{};              // empty unless it concerns one node
    std::optional<Duration> time{};  // since the load began
    bool ended_test = false;         // the test ended early because of it
    bool may_be_slowness = false;    // more time before the final reads might have prevented it
    std::string message{};           // of an application: what tells this failure from others
    std::optional<LinkRate> rate{};  // of a storm
    std::string command{};           // as CommandRun::command
    std::string struck_service{};    // by the first fault of an application
    FailureOrigin origin{};          // of `message`
  };
  // What an application's faults were, and what its services logged around them.
  struct Story {
    std::vector<std::string> faults{};  // a sentence or two for each
    std::vector<QuotedLine> log{};
  };

  std::vector<Finding> findings{};  // by severity
  // Limits of a challenge that were not kept. They make no test invalid, but a challenge failed.
  std::vector<std::string> missed{};
  Story story{};  // It is shown only through with_story().

  Validity validity() const;
  // The first finding of this kind; null if there is none.
  const Finding* find(std::string_view kind) const;
  // Null if the test ran to its end.
  const Finding* early_end() const;
  // The kinds of the violations, each once. An old verdict has none.
  std::vector<std::string> violation_kinds() const;

  // The sentences of the findings of one severity.
  std::vector<std::string> texts(Severity severity) const;
  // Why it is not valid: the sentences of the violations and the doubts.
  std::vector<std::string> reasons() const;
  // "INVALID, 2 warnings", "valid", "valid, but not within the limits".
  std::string line() const;
  // All the others, a line each: reasons and limits indented, "warning: ...", "note: ...".
  std::string details() const;
  // "Kind of violation: lost-value" with a line break, or nothing if there is none.
  std::string kinds_line() const;
};

// Moves the story behind the first sentence of the first violation, because it tells the cause.
// `usual` is as for describe_log().
Verdict with_story(Verdict verdict, const LineKinds* usual = nullptr);

// {:version 2 :line "INVALID, 2 warnings" :why [..] :missed [..] :warnings [..] :notes [..]
// :findings [..]}. Results may add :died, the lost values that died with the only node that had
// them.
Edn to_edn(const Verdict& verdict);

// The verdict in a run's results; nothing if they have none, as those of Maelstrom. Before version
// 2, a verdict had only sentences. Its findings then have the kind "unclassified".
std::optional<Verdict> stored_verdict(const Edn& results);

}  // namespace bruit::workbench
