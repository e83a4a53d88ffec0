// MemberEvent: what the host of an open cluster observes of one machine, for the checkers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/checkers/history/element_list.h"
#include "bruit/core/entry.h"
#include "bruit/core/retention.h"

namespace bruit::workbench {
namespace member_event {

// --- The process ---

// A process starts from what the disk holds.
struct Started {
  core::NodeId id;
  bool has_journal = false;
  bool has_other_seed = true;
  core::Retention retention{};
  bool has_seed_of_all = false;  // its seed is a name that lists every running process
  std::size_t key_bytes_max = 0;
  core::Duration key_wait_max{};
};
struct Stopped {};
// The process has received its first message from another member.
struct Connected {};
struct TookNewId {
  core::NodeId id;
};
// The number of other members in the roster, by their state.
struct RosterChanged {
  std::size_t present = 0;
  std::size_t timed_out = 0;  // removed automatically
  std::size_t departed = 0;   // left, or removed by an operator
};
struct BeganLeaving {};
// The member has left. Stopped and DiskErased follow.
struct Left {};

// --- Values ---

struct Submitted {
  ElementId value = 0;
  std::size_t bytes = 0;
};
// A value may also have neither of these two outcomes.
struct Acknowledged {
  ElementId value = 0;
};
struct Refused {
  ElementId value = 0;
};
// The log has taken an entry. It may still have to wait for keys before it enters the feed.
struct Delivered {
  enum class Source : std::uint8_t {
    unknown,  // a peer, or a client whose call has timed out
    client,   // the process acknowledges it under this number
    journal,  // the process has found it among its own values, beyond the stored feed
  };
  ElementId value = 0;
  core::Origin origin;
  std::uint64_t sequence = 0;
  Source source = Source::unknown;
  std::size_t fence_bytes = 0;  // not zero if it is a fence, which no client has submitted
};
// The entry has entered the feed, where subscribers read it. It follows KeysHeld.
struct Fed {
  ElementId value = 0;
  core::Origin origin;
  std::uint64_t sequence = 0;
  bool is_open_fence = false;   // a fence whose counts the process does not have
  bool could_wait = true;       // the log holds the entry, and the journal works
  std::uint64_t abandoned = 0;  // the fences that the process has counted as such
  std::uint64_t shortened = 0;  // its own fences that list only its own writes
};
struct GapReported {
  core::Gap gap;
};
// The log has dropped some entries.
struct Dropped {};

// --- The disk ---

// The write holds everything that the process has delivered or reported so far.
struct WriteBegan {};
// The write has failed, but a restart may find it, unless a later one is stored.
struct WriteInDoubt {};
struct WriteStored {
  bool was_in_doubt = false;  // it is that write, and not the latest one
};
// The write that is being stored deletes the entry.
struct Deleted {
  core::Origin origin;
  std::uint64_t sequence = 0;
};
// The next three occur only while no process runs.
struct DiskErased {};
struct BackupRestored {};
struct DiskCloned {
  std::uint32_t original = 0;
};

// --- Keys ---

// Numbers the writes, deletes and touches of a run. The value of a write is its number.
using KeyOperation = std::uint32_t;

// The rows and counts of a process or a disk.
struct KeyCopy {
  // By the origin, and by the lowest hash of the keys to which the count applies.
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> counts{};
  std::set<KeyOperation> rows{};
  friend bool operator==(const KeyCopy&, const KeyCopy&) = default;
};

// A process has accepted an operation. They are numbered in the order of these events.
struct KeyIssued {
  std::uint32_t key = 0;
  std::uint64_t hash = 0;  // of the key
  bool is_delete = false;
  core::Duration ttl{};
  // The origin and the number. A delete or a touch of an absent key has none.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> id{};
  // The latest write of the key that is not durable yet. In a touch, the latest such touch.
  std::optional<KeyOperation> staged{};
  core::Duration clock_offset{};  // the wall clock, less the process's running clock
  std::uint64_t stamp = 0;
  bool is_touch = false;
  std::optional<KeyOperation> target{};  // of a touch that has an id
  std::size_t bytes = 0;                 // of its row
};
// An operation may also have neither outcome.
struct KeyCompleted {
  KeyOperation operation = 0;
  bool is_acknowledged = false;  // otherwise it is refused
};
// What a read returns.
struct KeyShown {
  KeyOperation write = 0;
  std::optional<core::Time> until{};  // on the running clock
  friend bool operator==(const KeyShown&, const KeyShown&) = default;
};
// It follows the start of a process, and every change.
struct KeysHeld {
  KeyCopy copy{};
  std::map<std::uint32_t, KeyShown> reads{};  // by present key
  bool is_complete = false;
  std::uint64_t dropped_early = 0;     // the values that the process has dropped for room
  core::Time clock{};                  // the running clock of the process
  std::vector<core::NodeId> others{};  // the members that it lists
  bool is_ready = false;
  friend bool operator==(const KeysHeld&, const KeysHeld&) = default;
};
// A message with the row of an operation has arrived.
struct KeyTravelled {
  std::pair<std::uint64_t, std::uint64_t> id{};
  core::Duration transit{};
};
struct WallClockStepped {};
struct KeysStored {
  KeyCopy copy{};
};

// --- Waits for copies ---

struct WaitBegan {
  std::uint64_t number = 0;
  bool is_durable = false;
};
struct WaitEnded {
  std::uint64_t number = 0;
  std::size_t members = 0;  // that have confirmed
  bool is_stored = false;   // on the disk of the member that waits
};

// --- The process and the disk ---

struct SnapshotTaken {};
// The process and the disk are those of the snapshot again.
struct Reverted {
  std::vector<ElementId> pending{};  // submitted and incomplete at the snapshot
};

}  // namespace member_event

using MemberEvent =
    std::variant<member_event::Started, member_event::Stopped, member_event::Connected,
                 member_event::TookNewId, member_event::RosterChanged, member_event::BeganLeaving,
                 member_event::Left, member_event::Submitted, member_event::Acknowledged,
                 member_event::Refused, member_event::Delivered, member_event::GapReported,
                 member_event::Dropped, member_event::WriteBegan, member_event::WriteInDoubt,
                 member_event::WriteStored, member_event::Deleted, member_event::DiskErased,
                 member_event::BackupRestored, member_event::DiskCloned,
                 member_event::SnapshotTaken, member_event::Reverted, member_event::KeyIssued,
                 member_event::KeyCompleted, member_event::KeysHeld, member_event::KeysStored,
                 member_event::KeyTravelled, member_event::WallClockStepped, member_event::Fed,
                 member_event::WaitBegan, member_event::WaitEnded>;

}  // namespace bruit::workbench
