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
//   readiness    A process whose seed lists all processes is ready only when it counts the keys and
//                the values that every ready one has counted since its start, if one of those has
//                run all that time.
//   fences       A process shows a value only when it counts the operations on keys that the
//                publisher had issued before it. The feed gets each entry of the log once, and
//                those of one publisher in their order.
//   waits        A wait for copies counts only members that have held all that was complete at its
//                start. If it asks for disks, their disks held that.
//
// key_expiry.cpp has the parts that concern deadlines, and key_readiness.cpp, key_fences.cpp and
// key_waits.cpp have the last three guarantees.
//
// Only the cases of exceptions.h are excused, and they are counted.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bruit/simulator/invariants/members/member_checker.h"

namespace bruit::workbench {

class KeyChecker {
 public:
  // `log` outlives it, and gets each event after it.
  KeyChecker(std::vector<std::string> names, const MemberChecker& log);

  void on_event(std::uint32_t node, const MemberEvent& event, core::Time now);
  void on_clock_rate(std::int64_t parts_per_million);
  // Whether the running members are equal, and will stay so.
  bool has_converged() const;
  // After the run, in which every surviving member is running again. It adds to `report`.
  void finish(core::Time now, MemberChecker::Report& report);

 private:
  using Number = member_event::KeyOperation;
  using Copy = member_event::KeyCopy;
  using LogCounts = std::map<core::Origin, std::uint64_t>;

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
  // The entries that the log has taken and the feed has not, by publisher.
  struct Unfed {
    core::Origin origin;
    std::uint64_t sequence = 0;
    core::Time since{};
  };
  using Queues = std::map<core::NodeId, std::deque<Unfed>>;
  // What a value follows.
  struct Promise {
    std::vector<Number> operations{};
    std::set<Number> of_process{};  // those that the publisher's process has issued
    bool is_published = false;
    bool is_shortened = false;  // it then follows only the writes of its process
  };
  struct Wait {
    bool is_durable = false;
    std::vector<Number> operations{};
    LogCounts values{};
    std::set<std::pair<std::uint32_t, core::NodeId>> holders{};  // with their nodes
  };
  // What a process leaves to the next one on its machine.
  struct Disk {
    Copy keys{};
    Queues unfed{};
    // By publisher, the number of operations when it last gave up a fence or reported a gap.
    std::map<core::NodeId, Number> unfenced{};
  };
  // What a snapshot saves.
  struct State {
    Disk disk{};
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
    std::size_t bytes_max = 0;
    core::Duration wait_max{};
    // The operations that the member has issued, and those on which its idle ones rest. Each has
    // the operation of this process that must complete before a wait covers it.
    std::set<std::pair<Number, std::optional<Number>>> basis{};
    bool has_basis = false;  // since the first KeysHeld of the process
    LogCounts own_values{};
    std::set<core::NodeId> former_ids{};  // of the process
    Queues unfed{}, writing_unfed{}, doubtful_unfed{};
    core::Time incomplete_at = core::Time::min();  // the latest time
    std::map<core::NodeId, core::Time> gap_at{};   // the latest, by publisher
    std::uint64_t abandoned = 0;
    std::map<std::uint64_t, Wait> waits{};
  };
  // What a process that is not ready yet has to count.
  struct Debt {
    std::vector<Number> operations{};
    LogCounts values{};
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
  void on(std::uint32_t node, const member_event::Submitted& event);
  void on(std::uint32_t node, const member_event::Delivered& event);
  void on(std::uint32_t node, const member_event::GapReported& event);
  void on(std::uint32_t node, const member_event::Fed& event);
  void on(std::uint32_t node, const member_event::WriteBegan& event);
  void on(std::uint32_t node, const member_event::WriteInDoubt& event);
  void on(std::uint32_t node, const member_event::WriteStored& event);
  void on(std::uint32_t node, const member_event::WaitBegan& event);
  void on(std::uint32_t node, const member_event::WaitEnded& event);

  void violated(Invariant invariant, std::uint32_t node, Number number, const std::string& what);
  // `what` is a predicate whose subject is the node.
  void violated(Invariant invariant, std::uint32_t node, const std::string& what);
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
  bool may_have_needed_room(std::uint32_t node, const Copy& before) const;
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

  // key_fences.cpp
  void begin_basis(std::uint32_t node);
  void add_to_basis(std::uint32_t node, Number number);
  std::optional<Unfed> take_unfed(std::uint32_t node, const member_event::Fed& event);
  void check_abandonment(std::uint32_t node, const member_event::Fed& event, core::Time since);
  void check_promise(std::uint32_t node, const member_event::Fed& event);

  // key_waits.cpp
  bool holds(std::uint32_t node, const Wait& wait, bool on_disk) const;
  void note_holder(std::uint32_t node, Wait& wait) const;
  // It precedes each event by which the node can lose something, and each snapshot of a wait.
  void note_holder(std::uint32_t node);

  std::vector<std::string> names_;
  const MemberChecker& log_;
  std::map<ElementId, Promise> promises_;
  std::uint64_t values_ready_without_ = 0;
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
