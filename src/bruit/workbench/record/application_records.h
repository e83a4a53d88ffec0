// What a test of an application records, for its verdict and for the search. Times count from the
// start of the run unless a field says otherwise.
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/time.h"

namespace bruit::workbench {

// Where a failure has arisen. It tells apart two failures with the same words.
struct FailureOrigin {
  std::string test{};    // its name, as the runner has printed it
  std::string source{};  // the failing lines of code, if the output has them
  // Of a step: a hash of the other signs in its output. One bug may have several such hashes, so
  // they count only where hiding a new bug would be worse than reporting a known one again.
  std::string context{};

  friend auto operator<=>(const FailureOrigin&, const FailureOrigin&) = default;
};

struct CommandFailure {
  std::string message{};
  FailureOrigin origin{};
};

// One run of a step's or a service's command that has ended.
struct CommandRun {
  core::Time began{};
  core::Time ended{};
  bool has_passed = false;  // It exited with status 0.
  bool has_timed_out = false;
  bool was_crashed = false;    // A fault has killed its host.
  bool lacks_program = false;  // The shell could not find or execute a program.
  std::string ending{};        // "exited with status 1"
  std::string message{};       // the line of its output that best names a failure; may be empty
  // The end of its output, fit to be shown. Each line begins with a line break and an indentation.
  std::string quote{};
  std::string short_quote{};  // in the same form: only the lines that tell why it failed
  // Of a step with several commands: the one that has failed, if the shell has told that.
  std::string command{};
  FailureOrigin origin{};                          // of `message`
  std::vector<CommandFailure> further_failures{};  // the other failed tests of a step
};

struct ServiceExits {
  std::uint32_t host = 0;
  std::uint64_t count = 0;
  CommandRun last{};
  std::optional<CommandRun> first_failure{};  // the first after `setup` with a status other than 0
  std::optional<CommandRun> first_clean{};    // and the first with status 0
  bool keeps_ending = false;  // It has exited with status 0 soon after each of several starts.
  // Set if it has failed at each start since then, for the whole time that it had to recover.
  std::optional<core::Time> dead_since{};
};

// The command whose failure has ended a test.
struct FatalRun {
  std::uint32_t host = 0;
  CommandRun run{};
};

// The connection attempts, or the requests, that one service sends to another host.
struct LinkRate {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  bool counts_requests = false;
  double highest = 0;                 // per second, in any window of a storm's length
  std::optional<core::Time> storm{};  // when a storm began on it

  bool is_of_link(const LinkRate& other) const {
    return from == other.from && to == other.to && counts_requests == other.counts_requests;
  }
};

// A storm lasts at least so long, with at least this rate, and this many times the usual rate.
inline constexpr std::chrono::seconds storm_length{10};
inline constexpr std::size_t storm_rate_min = 50;
inline constexpr double storm_factor = 10;

// All evaluations of one assertion, in all processes of all hosts.
struct AssertionRecord {
  enum class Kind : std::uint8_t { always, sometimes, reachable, unreachable };
  struct Violation {
    std::uint32_t host = 0;
    core::Time at{};
    std::string location{};  // "api.py:42"; may be empty
    std::string details{};   // JSON; may be empty
  };

  Kind kind{};
  std::string message{};  // fit to be shown
  bool must_be_reached = false;
  bool has_held = false;  // It was reached, and its condition, if it has one, was true.
  std::optional<Violation> violation{};  // the first
};

// A call at which its host has crashed.
struct InterruptedCall {
  core::Time at{};
  std::uint32_t host = 0;
  std::string what{};    // "during fsync() of log", fit to be shown
  bool is_sync = false;  // Otherwise it is the change at which a schedule has aimed.
};

// What became of the private files of the services. Each text is whole sentences.
struct PrivateFilesRecord {
  bool are_private = false;
  std::vector<std::string> unshared{};  // on the paths that one host wrote and another used
  std::string cold_caches{};
  std::vector<std::string> volumes{};  // on those that no disk fault reaches
};

// An HTTP/1 request of the load, or one that bruit has sent in its name. Its server had received
// all of it, had stayed up, and had not begun to reply when its client closed the connection.
struct AbandonedRequest {
  std::string label{};
  std::uint64_t connection = 0;
  std::uint32_t server = 0;
  core::Time sent{};
  core::Time abandoned{};
  bool only_reads = false;
};

struct AbandonedRequests {
  std::vector<AbandonedRequest> all{};  // in the order of `abandoned`
  // When the server of RequestControl::kept_connection began to reply, closed it, or crashed.
  std::optional<core::Time> kept_until{};
};

// An abandoned request that its controls have not excused.
struct UnansweredRequest {
  AbandonedRequest request{};
  core::Duration waited{};  // since it was sent, in the control that has kept its connection open
  enum class End : std::uint8_t { answered, never_answered, not_simulated };
  End end = End::never_answered;  // after that time
};

// The course of a HideOutage that has begun.
struct HiddenOutageRecord {
  // Why the load has failed, in the order of the rules in runs/outage_controls.h.
  enum class Cause : std::uint8_t {
    unknown,  // It has passed, or no control has run.
    noticed,
    waiting,
    lost_session,
    resent_write,
    any_crash,
    slow_recovery,
    long_waiting,
    no_storage,
    power_cut,
    early_reply,
    no_recovery,
    memory
  };

  core::Time began{};  // when the reply was whole
  // Without a crash, these two are when it and the restart would have come.
  std::optional<core::Time> crashed{};
  std::optional<core::Time> restarted{};
  std::optional<core::Time> ended{};  // when the load went on
  // Another request was open, or the outage has hit a connection that bruit could not detach.
  bool was_noticed = false;
  std::string resent_write{};  // the label of the first that was resent after it had arrived
  // The servers of the connections that the relay could not follow, such as those under TLS.
  std::set<std::uint32_t> unshielded_hosts{};
  Cause cause = Cause::unknown;
  core::Duration long_wait{};  // of the controls

  bool is_finding() const {
    return cause == Cause::power_cut || cause == Cause::early_reply || cause == Cause::no_recovery;
  }
};

struct ApplicationRecord {
  core::Time ended{};
  std::optional<FatalRun> fatal{};
  std::optional<CommandRun> load{};         // its run after the rest, if it had one
  std::optional<CommandRun> first_load{};   // set if a rest has followed it
  std::vector<CommandRun> further_loads{};  // those of RunLoad
  bool is_rest_cut_short = false;           // because the services were busy
  std::vector<CommandRun> checks{};
  std::vector<CommandRun> late_checks{};      // They follow those that decide the verdict.
  std::optional<CommandRun> control_check{};  // the only attempt of run_check_control()
  bool has_control_written_twice = false;     // That alone explains the failure of `control_check`.
  // The numbers of the last check's writing requests that were resent after they had arrived.
  std::set<std::size_t> resent_check_writes{};
  std::set<std::pair<std::string, unsigned>> check_errors{};  // the ServerErrors of the last check
  AbandonedRequests abandoned{};
  std::vector<UnansweredRequest> unanswered{};  // as run_request_controls() returns them
  std::optional<HiddenOutageRecord> hidden_outage{};
  std::optional<std::uint32_t> stale_client{};  // that has last used the former address of a host
  // The kinds of finding that the test has only because a host has moved (runs/move_control.h).
  std::set<std::string_view> failures_by_move{};
  bool has_interrupted_control = false;  // of `unanswered`, `hidden_outage` or `failures_by_move`
  std::vector<ServiceExits> exits{};     // of the hosts that had any
  std::vector<AssertionRecord> assertions{};
  std::uint64_t uncounted_assertions = 0;   // beyond the limit; none of them was violated
  std::uint64_t unreadable_assertions = 0;  // lines that were damaged or too long
  // The hosts on which a process may have ended with assertions in its buffer, in ascending order.
  std::vector<std::uint32_t> hosts_with_buffered_assertions{};
  std::vector<LinkRate> rates{};
  std::optional<core::Time> outage_ended{};  // when a fault was first ended before its time
  std::vector<InterruptedCall> interrupted_calls{};
  // Sentences on the names that did not resolve and the connections that were refused.
  std::vector<std::string> connection_hints{};
  PrivateFilesRecord files{};
};

}  // namespace bruit::workbench
