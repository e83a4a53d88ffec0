// MemberChecker: the guarantee of an open cluster, checked from the events of its machines.
//
//   no loss         If a surviving member has counted a value, every member delivers it or reports
//                   a gap that covers it. A member remembers what it has acknowledged, for as long
//                   as its disk survives. Unless it is sole, it drops an own value only when
//                   another member has counted it or a fork of it is reported, and leaves only when
//                   another member holds what it had counted.
//   no duplication  A member does not deliver a value that it must remember.
//   order           A member counts each origin without holes, and delivers the values of one
//                   member id in the order of their publication.
//   gaps            A gap of known size follows a drop that a retention allows, or a fork. A gap of
//                   unknown size follows a fork of that member id, or a skip over own values.
//   validity        No member delivers a refused value.
//   membership      A process takes a new id only if another one had its id and connected earlier.
//
// A gap covers only values that were published before it. One of known size covers its range. One
// of unknown size covers the values of that member id whose numbers the reporter has counted for a
// rival. Only the cases of exceptions.h are excused, and they are counted.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/member_event.h"
#include "bruit/simulator/invariants/members/exceptions.h"
#include "bruit/simulator/invariants/members/identities.h"
#include "bruit/simulator/invariants/members/ledger.h"
#include "bruit/simulator/invariants/members/member_memory.h"
#include "bruit/workbench/trace/violation.h"

namespace bruit::workbench {

class MemberChecker {
 public:
  struct Finding {
    Invariant invariant;
    core::Time at;
    std::string what;
  };
  struct Report {
    std::vector<Finding> findings;
    ExceptionCounts exceptions{};
    std::set<ElementId> lost;  // some member lacks them without an excuse
    std::set<ElementId> died;  // acknowledged, but no surviving member has counted them
  };

  explicit MemberChecker(std::vector<std::string> names);

  void on_event(std::uint32_t node, const MemberEvent& event, core::Time now);
  void on_clock_rate(std::int64_t parts_per_million);
  // From now on the ages that members restore say nothing about the time of the simulation.
  void on_clock_step() { has_stepped_clocks_ = true; }

  // What the node has counted, and how many of those items survive a crash.
  const MemberMemory& memory_of(std::uint32_t node) const { return machines_[node].memory; }
  std::size_t stored_of(std::uint32_t node) const { return machines_[node].stored; }
  bool has_forked(const core::Origin& origin) const { return ledger_.has_forked(origin); }
  // Whether the node has delivered the value or reported a gap that covers it.
  bool has_accounted_for(std::uint32_t node, ElementId value) const;
  // Whether every running member has done so for every value that one of them has counted.
  bool has_converged() const;
  // After the run, in which every surviving member is running again.
  Report finish(const ElementTable& elements, core::Time now);

 private:
  using Counts = std::map<core::Origin, std::uint64_t>;
  using Account = MemberMemory::Account;

  struct Value {
    core::Time submitted_at{};
    std::size_t bytes = 0;
    bool is_acknowledged = false;
    bool is_refused = false;
    bool is_replayed = false;  // a revert has submitted it a second time
    std::vector<PublicationId> publications{};
  };
  struct Handover {
    Counts owed;       // what another member must hold when this one has left
    Counts forfeited;  // what other members held, and lost after this one began to leave
    std::optional<Exception> sole;
  };
  // What a snapshot saves.
  struct State {
    bool is_running = false;
    member_event::Started process{};
    MemberMemory memory{};
    // Numbers of items of `memory`. Without a journal, all are `stored` while the process runs.
    std::size_t stored = 0;
    std::size_t writing = 0;
    std::size_t in_doubt = 0;
    std::size_t droppable = 0;  // the ledger knows that these may have been dropped
    std::vector<ElementId> acknowledged{};
    bool has_met_others = false;
    std::optional<Exception> sole{};
    std::optional<Handover> handover{};
  };
  struct Machine : State {
    State snapshot;
    std::set<ElementId> forgotten;  // delivered here, and then lost with the member's state
  };
  struct Notice {
    std::uint32_t node;
    core::NodeId member;
    core::Time at;
    std::size_t ledger;  // its size then
  };

  void on(std::uint32_t node, const member_event::Started& event);
  void on(std::uint32_t node, const member_event::Stopped& event);
  void on(std::uint32_t node, const member_event::Connected& event);
  void on(std::uint32_t node, const member_event::TookNewId& event);
  void on(std::uint32_t node, const member_event::RosterChanged& event);
  void on(std::uint32_t node, const member_event::BeganLeaving& event);
  void on(std::uint32_t node, const member_event::Left& event);
  void on(std::uint32_t node, const member_event::Submitted& event);
  void on(std::uint32_t node, const member_event::Acknowledged& event);
  void on(std::uint32_t node, const member_event::Refused& event);
  void on(std::uint32_t node, const member_event::Delivered& event);
  void on(std::uint32_t node, const member_event::GapReported& event);
  void on(std::uint32_t node, const member_event::Dropped& event);
  void on(std::uint32_t node, const member_event::WriteBegan& event);
  void on(std::uint32_t node, const member_event::WriteInDoubt& event);
  void on(std::uint32_t node, const member_event::WriteStored& event);
  void on(std::uint32_t node, const member_event::Deleted& event);
  void on(std::uint32_t node, const member_event::DiskErased& event);
  void on(std::uint32_t node, const member_event::BackupRestored& event);
  void on(std::uint32_t node, const member_event::DiskCloned& event);
  void on(std::uint32_t node, const member_event::SnapshotTaken& event);
  void on(std::uint32_t node, const member_event::Reverted& event);
  // KeyChecker follows these.
  static void on(std::uint32_t /*node*/, const member_event::KeyIssued& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::KeyCompleted& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::KeysHeld& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::KeysStored& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::KeyTravelled& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::WallClockStepped& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::Fed& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::WaitBegan& /*event*/) {}
  static void on(std::uint32_t /*node*/, const member_event::WaitEnded& /*event*/) {}

  Value& value_of(ElementId value);
  // `what` is a predicate whose subject is the node.
  void violated(Invariant invariant, std::uint32_t node, const std::string& what);
  void excuse(Exception exception, ElementId value);

  PublicationId publish(std::uint32_t node, const member_event::Delivered& event);
  void remember(std::uint32_t node, const MemberMemory::Item& item);
  void mark_stored(std::uint32_t node, std::size_t size);
  void check_order(std::uint32_t node, PublicationId id);
  void check_predecessor(std::uint32_t node, const Publication& publication);
  void check_skipped(std::uint32_t node, const core::Gap& gap);

  // Replaces the state of the machine, which loses what it had.
  void replace(std::uint32_t node, State state);
  static State disk_of(State state);
  static void forget(Machine& machine, std::size_t kept);
  void forfeit(std::uint32_t node);
  // Returns how many values of the origin are safe with other members, at most `count`.
  std::uint64_t hand_over(std::uint32_t node, const core::Origin& origin, std::uint64_t count);

  // The running nodes, by what they have done about one publication.
  struct Witnesses {
    std::vector<std::uint32_t> delivered;
    std::vector<std::uint32_t> behind;  // they have not counted that far
    std::vector<std::uint32_t> misled;  // they have counted a rival, and reported nothing
    bool is_counted = false;
  };
  Witnesses witnesses_of(PublicationId id) const;
  bool is_hidden_by_skip(PublicationId id, const Witnesses& witnesses, std::uint32_t misled) const;
  void check_at_end(PublicationId id, const ElementTable& elements);
  void check_acknowledged(const ElementTable& elements);
  void check_notices();

  std::vector<std::string> names_;
  std::vector<Machine> machines_;
  std::vector<Value> values_;
  Ledger ledger_;
  Identities identities_;
  std::size_t bytes_ = 0;  // of all publications, counted as in Retention::bytes_max
  double drift_ = 0;       // the largest fraction by which a clock has run fast or slow
  bool has_stepped_clocks_ = false;
  std::set<core::NodeId> restored_;    // ids that a backup, a clone or a revert has continued
  std::set<core::NodeId> may_notify_;  // ids that have forked, or skipped their own values
  std::vector<Notice> notices_;
  std::array<std::set<ElementId>, exception_names.size()> excused_;
  core::Time now_{};
  Report report_;
};

}  // namespace bruit::workbench
