// KeyChecker: the guarantees of the keys, checked from the events of an open cluster's machines.
//
//   convergence  In the end all running members hold the same rows, and reads agree. If one of them
//                is complete, all are.
//   no loss      An acknowledged operation is on its member's disk, and a running member has it in
//                the end. A process or a disk that counts a write holds it, unless it counts an
//                operation that had seen it, or its time to live may have passed.
//   validity     A process or a disk never holds a write together with an operation that had seen
//                it. A process never holds a write again that it has dropped, nor for longer than
//                its time to live. A read returns a held write. A refused operation takes no
//                effect.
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

#include "bruit/workbench/checkers/members/member_checker.h"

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
  struct Machine : State {
    State snapshot;
    std::set<Number> dropped;  // by any process on this machine, because they were replaced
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

  void violated(Invariant invariant, std::uint32_t node, Number number, const std::string& what);
  static bool counts(const Copy& copy, const Operation& operation);
  // What survives a crash of the machine, or what its process holds if it has no journal.
  static const Copy& safe_copy(const State& machine);
  void destroy_safe_copy(std::uint32_t node, const Copy& remaining);
  bool is_replaced(const Copy& copy, const Operation& operation) const;
  bool may_have_expired(const Operation& operation) const;
  void check_copy(std::uint32_t node, const Copy& copy, const std::string& place);
  void check_reads(std::uint32_t node);
  std::vector<std::uint32_t> survivors() const;
  // Two survivors that differ.
  std::optional<std::pair<std::uint32_t, std::uint32_t>> find_difference() const;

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
