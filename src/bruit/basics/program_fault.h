// ProgramFault: the faults that only programs in virtual time can have. The engine passes them to
// the host unread (nodes/host.h). Each is also an alternative of Fault (faults/scenario.h).
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "bruit/core/time.h"

namespace bruit::workbench {

// Each thread of a program is delayed before a system call with this probability.
struct SetPreemption {
  double probability = 0;
  friend bool operator==(const SetPreemption&, const SetPreemption&) = default;
};

// All that programs have written so far becomes durable, so that no later power cut undoes it.
struct SyncDisks {
  friend bool operator==(const SyncDisks&, const SyncDisks&) = default;
};

// What a power cut does to a program's directory (Kill in faults/scenario.h). A plain one keeps all
// changes of names and lengths, and loses all unsynced contents.
struct PowerLoss {
  static constexpr std::uint32_t all = std::numeric_limits<std::uint32_t>::max();
  std::uint32_t undo = 0;               // This many of the newest unsynced changes are lost too.
  std::optional<std::uint64_t> tear{};  // This seed chooses parts of the contents that are kept.
  std::vector<std::string> spared{};    // These files of the directory keep their contents.

  bool is_plain() const { return undo == 0 && !tear && spared.empty(); }
  friend bool operator==(const PowerLoss&, const PowerLoss&) = default;
};

// One direction between two different hosts.
struct HostLink {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  friend auto operator<=>(const HostLink&, const HostLink&) = default;
};

// Two requests that must not overlap are so far apart.
inline constexpr core::Duration request_gap = std::chrono::milliseconds(300);
// The load waits at most so long for two racing requests. A server that serves one connection at a
// time never answers bruit's own while the load keeps its connection open.
inline constexpr core::Duration race_length_max = std::chrono::minutes(3);

// More than most pools have places.
inline constexpr std::uint32_t usual_burst_size = 20;
inline constexpr std::uint32_t burst_size_max = 200;

// Strikes one TCP segment with data. The later ones of its connection wait behind it.
struct StrikeSegment {
  // All but `late` and `refuse` copy the load's latest writing HTTP request that has no reply yet.
  enum class Action : std::uint8_t {
    late,
    race,        // The copy is sent meanwhile. Without a delay, both leave at the same instant.
    copy_first,  // The segment waits until `request_gap` after the copy has ended.
    copy_last,   // The copy is sent `request_gap` after the original has ended.
    refuse,      // The HTTP request that it begins gets status 503, and never arrives.
    burst,       // As `race` without a delay, but with many copies.
    in_turn      // Those copies follow the original one by one.
  };

  HostLink link{};
  std::uint32_t number = 1;  // among those that are sent on the link from now on
  Action action = Action::late;
  core::Duration delay{};                   // of the first two actions
  std::optional<std::uint32_t> replica{};   // that gets the copy, instead of the original's host
  std::uint32_t copies = usual_burst_size;  // of the last two actions; from 1 to `burst_size_max`

  bool has_many_copies() const { return action == Action::burst || action == Action::in_turn; }
  friend bool operator==(const StrikeSegment&, const StrikeSegment&) = default;
};

// The HTTP request of the load that this segment ends races with the load's next one, which bruit
// sends ahead of its time. Without `hold` and `is_apart`, both leave at the same instant.
struct OverlapRequests {
  // The later request is sent while this segment is delayed.
  struct Hold {
    HostLink link{};
    std::uint32_t number = 1;  // among those that are sent on the link after the earlier request
    core::Duration delay{};
    friend bool operator==(const Hold&, const Hold&) = default;
  };

  HostLink link{};
  std::uint32_t number = 1;  // as in StrikeSegment
  std::optional<Hold> hold{};
  bool is_apart = false;     // The later request is sent `request_gap` after the earlier has ended.
  bool is_reversed = false;  // With either of these, the load's next request is the earlier one.
  std::optional<std::uint32_t> replica{};  // that gets the next request, instead of its own host
  friend bool operator==(const OverlapRequests&, const OverlapRequests&) = default;
};

// While this is on, bruit answers the requests of the other services to this host with an error.
// nodes/segments/refusals.h has the protocols.
struct RefuseRequests {
  std::uint32_t node = 1;
  bool is_on = true;
  friend bool operator==(const RefuseRequests&, const RefuseRequests&) = default;
};

// Until all faults end, each TCP segment arrives in several parts.
struct FragmentSegments {
  std::optional<HostLink> link{};  // nothing: on all links
  friend bool operator==(const FragmentSegments&, const FragmentSegments&) = default;
};

// If the load of an application passes, it runs again after a rest.
struct RepeatLoad {
  core::Duration rest{};
  // A connection that was idle for 7/8 of the rest is reset at its next use, as behind a NAT.
  bool forgets = false;
  // The rest ends when this sender closes a connection, and its FIN waits for the second load.
  std::optional<HostLink> link{};
  bool drops = false;  // With `forgets`: the connection loses its packets instead of being reset.

  bool is_plain() const { return !forgets && !link; }
  friend bool operator==(const RepeatLoad&, const RepeatLoad&) = default;
};

// The load of an application runs once more, unless it is still running.
struct RunLoad {
  friend bool operator==(const RunLoad&, const RunLoad&) = default;
};

// An outage that the load of an application cannot notice. bruit holds the reply to one of its
// HTTP/1 requests, and stops its clock. A service crashes, restarts and recovers, and only then
// does the load get that reply. From then on, bruit resends the requests that meet a passing error.
struct HideOutage {
  enum class Crash : std::uint8_t { none, kill, power_cut };

  static constexpr core::Duration usual_wait = std::chrono::seconds(5);
  static constexpr core::Duration length_max = std::chrono::hours(24);  // of `rest` and `wait`

  Crash crash = Crash::kill;
  std::uint32_t host = 1;  // of a service
  // Among the load's requests, counted from 1. With 0, the load begins only after the outage.
  std::uint32_t request = 0;
  core::Duration rest{};             // from the reply to the crash
  core::Duration wait = usual_wait;  // from when the services listen again
  bool repeats_setup = false;        // `setup` runs again after the wait. It needs `request` 0.
  // The load gets statuses from 500 up without faults too. A rehearsal finds them, and no request
  // is resent for these.
  bool expects_errors = false;
  friend bool operator==(const HideOutage&, const HideOutage&) = default;
};

using ProgramFault = std::variant<SetPreemption, SyncDisks, StrikeSegment, FragmentSegments,
                                  RepeatLoad, OverlapRequests, RunLoad, HideOutage, RefuseRequests>;

template <typename Struct, typename Variant = ProgramFault>
inline constexpr bool is_program_fault = false;
template <typename Struct, typename... Structs>
inline constexpr bool is_program_fault<Struct, std::variant<Structs...>> =
    (std::is_same_v<Struct, Structs> || ...);

template <typename Struct>
concept OfPrograms = is_program_fault<Struct>;

}  // namespace bruit::workbench
