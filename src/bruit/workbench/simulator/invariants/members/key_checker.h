// KeyChecker: the guarantees of the keys, checked from the events of an open cluster's machines.
//
//   convergence  In the end all running members hold the same rows, but for expired ones, and reads
//                agree. If one of them is complete, all are.
//   no loss      An acknowledged operation is on its member's disk, and a running member has it in
//                the end. A process or a disk that counts a write holds it, unless it counts an
//                operation that had seen it, or a process has dropped it after its deadline. That
//                process had the write's touches. A touch is held while its write is. A read
//                returns no write below one whose deadline has not passed.
//   validity     A process or a disk never holds a write together with an operation that had seen
//                it. A process never holds a write again that it has dropped. A read returns a held
//                write, for no longer than its time to live. While no wall clock has stepped, that
//                time counts from the write, and only its transit lengthens it. A refused operation
//                takes no effect.
//   readiness    A process whose seed lists all processes is ready only when it counts what every
//                ready one has counted since its start, if one of those has run all that time.
//
// key_expiry.cpp has the parts that concern deadlines, and key_readiness.cpp the last guarantee.
//
// Only the cases of exceptions.h are excused, and they are counted.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bruit/workbench/simulator/invariants/members/member_checker.h"

namespace bruit::workbench {

class KeyChecker {
 public:
  explicit KeyChecker(std::vector<std::string> names);

  void on_event(std::uint32_t node, const MemberEvent& event, core::Time now);
  void on_clock_rate(std::int64_t parts_per_million);
  // Whether the running members are equal, and will stay so.
  bool has_converged() const;
  // After the run, in which every surviving member is running again. It adds to `report`.
  void finish(core::Time now, MemberChecker::Report& report);

 private:
  using Number = member_event::KeyOperation;
  using Copy = member_event::KeyCopy;

  struct Operation : member_event::KeyIssued {
    core::Time issued_at{};
    std::uint32_t node = 0;
    core::NodeId member{};
    core::Time acknowledged_at{};
    core::Duration transit{};       // the sum over all messages that have carried it
    std::vector<Number> touches{};  // of a write
    bool has_expired = false;       // a process has dropped the write for that reason
    std::vector<Number> seen_by{};  // the operations whose member held this write
    bool is_acknowledged = false;
    bool is_refused = false;
    bool is_replayed = false;           // a revert has made it pending again
    bool shares_its_id = false;         // with another operation
    std::optional<Exception> excuse{};  // for vanishing
  };
  // What a snapshot saves.
  struct State {
    Copy disk{};
    core::NodeId member{};
    bool is_running = false;
    bool has_journal = false;
    bool has_other_seed = false;
    member_event::KeysHeld held{};
    std::map<Number, core::Time> held_since{};  // also of the writes that it has dropped since
    std::set<Number> pending{};
    std::optional<core::Duration> clock_offset{};  // at the latest operation
    bool may_reuse_ids = false;
    bool is_sole = false, is_leaving = false, has_left = false;
    bool was_sole = false;  // at some time since it began to leave
  };
  // What a process that is not ready yet has to count.
  struct Debt {
    std::vector<Number> operations{};
    std::set<std::uint32_t> witnesses{};  // the processes that were ready at its start
    std::optional<core::Time> since{};    // on its running clock
  };
  struct Machine : State {
    Debt debt;
    State snapshot;
    std::set<Number> dropped;  // by any process on this machine, because they were replaced
    bool has_stepped = false;  // its wall clock
    // When its member last lost state, or its id. It is the end of time once the id has a copy.
    core::Time forgot_at = core::Time::min();
  };

  void on(std::uint32_t node, const member_event::Started& event);
  void on(std::uint32_t node, const member_event::Stopped& event);
  void on(std::uint32_t node, const member_event::RosterChanged& event);
  void on(std::uint32_t node, const member_event::BeganLeaving& event);
  void on(std::uint32_t node, const member_event::Left& event);
  void on(std::uint32_t node, const member_event::DiskErased& event);
  void on(std::uint32_t node, const member_event::BackupRestored& event);
  void on(std::uint32_t node, const member_event::DiskCloned& event);
  void on(std::uint32_t node, const member_event::SnapshotTaken& event);
  void on(std::uint32_t node, const member_event::Reverted& event);
  void on(std::uint32_t node, const member_event::KeyIssued& event);
  void on(std::uint32_t node, const member_event::KeyCompleted& event);
  void on(std::uint32_t node, const member_event::KeysHeld& event);
  void on(std::uint32_t node, const member_event::KeysStored& event);
  void on(std::uint32_t node, const member_event::TookNewId& event);
  void on(std::uint32_t node, const member_event::KeyTravelled& event);
  void on(std::uint32_t node, const member_event::WallClockStepped& event);

  void violated(Invariant invariant, std::uint32_t node, Number number, const std::string& what);
  static bool counts(const Copy& copy, const Operation& operation);
  // What survives a crash of the machine, or what its process holds if it has no journal.
  static const Copy& safe_copy(const State& machine);
  void destroy_safe_copy(std::uint32_t node, const Copy& remaining);
  bool is_replaced(const Copy& copy, const Operation& operation) const;
  std::vector<Number> seen_by(const Machine& machine, const Operation& operation) const;
  void check_copy(std::uint32_t node, const Copy& copy, const std::string& place);
  void check_absent(std::uint32_t node, const Copy& copy, Number number, const std::string& place);
  std::vector<std::uint32_t> survivors() const;
  // Two survivors that differ.
  std::optional<std::pair<std::uint32_t, std::uint32_t>> find_difference() const;

  // key_expiry.cpp
  static bool ranks_below(const Operation& write, const Operation& other);
  // Whether its time to live and `margin` may have passed at `time`.
  bool may_have_passed(const Operation& operation, core::Time time,
                       core::Duration margin = {}) const;
  // The touches of a write that decide its deadline in this copy, or else the write itself.
  std::vector<Number> deadlines_of(const Copy& copy, Number write) const;
  bool may_have_expired(const Copy& copy, Number write, core::Time time,
                        core::Duration margin = {}) const;
  bool has_renumbered_touch(const Operation& write) const;
  void check_drops(std::uint32_t node, bool has_dropped_early);
  void check_touch_of_dropped(std::uint32_t node, Number touch, bool has_dropped_early);
  void check_reads(std::uint32_t node);
  void check_not_hidden(std::uint32_t node, Number write);
  void check_not_late(std::uint32_t node, const member_event::KeyShown& shown);
  std::set<Number> lasting_rows(const Copy& copy) const;
  bool shows_short_lived(const Machine& machine) const;
  bool has_any_stepped() const;

  // key_readiness.cpp
  void begin_debt(std::uint32_t node);
  void end_witness(std::uint32_t node);
  void check_readiness(std::uint32_t node);

  std::vector<std::string> names_;
  std::vector<Machine> machines_;
  std::vector<Operation> operations_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Number> by_id_;
  double drift_ = 0;  // the largest fraction by which a clock has run fast
  core::Time now_{};
  std::map<Exception, std::set<Number>> excused_;
  std::set<Number> reported_;
  std::vector<MemberChecker::Finding> findings_;
};

}  // namespace bruit::workbench
