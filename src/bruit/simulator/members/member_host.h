// MemberHost: the nodes of an open cluster. Each is a machine, on which one core::Member after
// another runs. Handling takes no time.
//
// A member keeps its id across a restart only if it has a journal. The first id of a member is its
// node's position with the number of members that the node has had, so the first members rank in
// the order of the nodes. The seeds of a node are the names of the first node and of its
// predecessor, or else one name that lists every running process.
//
// A dial succeeds at once if a process runs at the address and no cut lies between the two nodes.
// The network decides about the messages that follow.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bruit/simulator/members/cluster_options.h"
#include "bruit/simulator/members/connections.h"
#include "bruit/simulator/members/key_workload.h"
#include "bruit/simulator/members/member_disk.h"
#include "bruit/simulator/members/recorded_member.h"
#include "bruit/workbench/nodes/simulated_host.h"

namespace bruit::workbench {

class MemberHost final : public SimulatedHost {
 public:
  // Whether take_snapshot() may be called. The host then records the inputs of every process.
  enum class Snapshots : std::uint8_t { none, possible };

  // `context` outlives the host. Of `test` it takes the seed and the spread of the starts.
  MemberHost(ClusterOptions options, const TestOptions& test, HostContext& context,
             Snapshots snapshots);

  void delay_start(std::uint32_t node, Duration delay) override {
    machines_[node].delay_start(delay);
  }
  void add_journals(Duration /*sync*/) override {}  // ClusterOptions has them

  void deliver(std::uint32_t node, Packet&& packet, Time now) override;
  void tick(std::uint32_t node, Time now) override;

  // A write is atomic: it survives as a whole if `unsynced_kept` is above zero.
  void kill(std::uint32_t node, std::uint32_t unsynced_kept, Time now) override;
  void restart(std::uint32_t node, Time now) override;
  void pause(std::uint32_t node, Time now) override;
  void resume(std::uint32_t node, Time now) override;
  void set_clock_rate(std::uint32_t node, std::int64_t parts_per_million, Time now) override;
  void set_disk(std::uint32_t node, DiskState state, Time now) override;
  void wipe_disk(std::uint32_t node, Time now) override;
  void join(std::uint32_t node, Time now) override;
  void leave(std::uint32_t node, Time now) override;
  void remove_member(std::uint32_t node, std::uint32_t removed, Time now) override;
  void move(std::uint32_t node, Time now) override;
  void step_clock(std::uint32_t node, Duration by, Time now) override;
  void suspend(std::uint32_t node, Time now) override;
  void take_snapshot(std::uint32_t node, Time now) override;
  void restore_backup(std::uint32_t node, Time now) override;
  void revert_memory(std::uint32_t node, Time now) override;
  void clone_disk(std::uint32_t node, std::uint32_t original, Time now) override;

  bool tells_what_is_visible() const override { return true; }
  NodeStatistics statistics() const override;

 private:
  struct Call {
    ElementId value;
    std::optional<Endpoint> client;  // nothing after a revert
    std::uint64_t msg_id;
  };
  struct Write {
    MemberDisk::Transaction transaction;
    Time began;
    Time done_at;
    core::Member::WriteResult result;
  };
  // All that a snapshot saves besides the disk.
  struct Process {
    RecordedMember member;
    std::deque<Call> calls{};  // of publish(), until their completions
    // Of each call of commit(), until its completion.
    std::deque<std::vector<member_event::KeyOperation>> key_calls{};
    std::optional<member_event::KeysHeld> keys{};  // as last reported, without the time
    std::optional<Write> write{};
    std::optional<MemberDisk::Transaction> in_doubt{};
    ElementList visible{};  // shared with the replies to reads
    std::vector<bool> is_visible{};
    std::set<MemberDisk::EntryId> waiting{};  // reported as delivered, and not in the feed yet
    std::uint64_t reported_feed_end = 0;
    std::size_t entries = 0;  // that the log holds unless it has dropped some
    std::optional<std::uint64_t> roster_revision{};
    Duration suspended{};                   // in all, on its clock
    std::optional<Time> suspended_since{};  // on its clock, while that is not in the sum
    bool has_connected = false;
    bool has_left = false;
    bool is_disk_wiped = false;
  };
  struct Snapshot {
    Process process;
    MemberDisk disk;
    Time shown;
    WallTime wall;
  };
  struct Machine : SimulatedNode {
    std::optional<Process> process;
    MemberDisk disk;
    DiskState disk_state;
    std::optional<Snapshot> snapshot;
    Duration wall_offset{};
    std::int64_t clock_rate = 0;
    bool is_suspended = false;
    std::uint32_t members = 0;  // that have started here without a stored id
    core::NodeId latest_id;
    LogStatistics log;
  };

  Process& process_of(std::uint32_t node);
  Time shown(std::uint32_t node, Time now) const { return machines_[node].clock.shown(now); }
  WallTime wall(std::uint32_t node, Time now) const;
  // Returns for how long the process has been suspended in all.
  Duration count_suspension(std::uint32_t node, Time now);
  // Calls call(member, time on its clock, output). `call` owns what it passes to the member.
  template <typename Input>
  auto input(std::uint32_t node, Time now, Input call) {
    has_input_ = true;
    return process_of(node).member.apply(
        [call = std::move(call), time = shown(node, now), wall = wall(node, now).time_since_epoch(),
         suspended = count_suspension(node, now)](core::Member& member, core::Member::Output& out) {
          member.set_clocks(wall, suspended, time);
          return call(member, time, out);
        },
        output_);
  }

  void start(std::uint32_t node, Time now);
  core::Member::Options member_options(std::uint32_t node, Time now);
  void open_session(std::uint32_t node);
  void erase_disk(std::uint32_t node, Time now);

  void handle(std::uint32_t node, const Packet& packet, Time now);
  void answer(std::uint32_t node, Endpoint client, const Request& request, Time now);
  void publish(std::uint32_t node, const Call& call, Time now);
  void complete(std::uint32_t node, const Call& call, core::Completion::Outcome outcome, Time now);

  // Settles the member and carries out its output, until it has none.
  void settle(std::uint32_t node, Time now);
  void carry_out(std::uint32_t node, core::Member::Output output, Time now);
  void observe(std::uint32_t node, Time now);
  void report_roster(std::uint32_t node, Time now);
  void report_deliveries(std::uint32_t node, const core::Member::Output& output, Time now);
  void report_entry(std::uint32_t node, const core::Entry& entry,
                    member_event::Delivered::Source source, Time now);
  ElementId element_of(const core::Entry& entry);
  void show(std::uint32_t node, const core::Value& value, Time now);
  std::string_view unpadded(const core::Value& value) const;

  // member_host_keys.cpp
  void write_keys(std::uint32_t node, Time now);
  void complete_keys(std::uint32_t node, core::Completion::Outcome outcome, Time now);
  void report_keys(std::uint32_t node, Time now);
  void report_feed(std::uint32_t node, Time now);
  void await_copies(std::uint32_t node, Time now);
  void report_stored_keys(std::uint32_t node, Time now);
  void report_travelled_keys(std::uint32_t node, const Packet& packet, Time now);
  member_event::KeyOperation number_of(const core::keys::PackedRow& row) const;

  // Adds an address to `dials` if another member answers there.
  void send(std::uint32_t node, core::Send message, std::vector<std::string>& dials, Time now);
  std::string look_up(std::uint32_t node, Time now);
  void dial(std::uint32_t node, const std::string& address, Time now);
  void note_contact(std::uint32_t node, core::NodeId peer, std::uint32_t peer_node, Time now);

  Duration write_time(std::uint32_t node) const;
  void begin_write(std::uint32_t node, const core::Member::Write& write, Time now);
  void hasten_write(std::uint32_t node, Time now);
  void end_write(std::uint32_t node, Time now);
  void store(std::uint32_t node, const MemberDisk::Transaction& transaction, Time since, Time now);

  ClusterOptions options_;
  HostContext& context_;
  bool records_;
  Random random_;
  KeyWorkload key_workload_;
  std::map<std::uint64_t, member_event::KeyOperation> touches_;  // by tag, as they have no value
  std::vector<Machine> machines_;
  Connections connections_;
  core::Member::Output output_;  // empty between events
  bool has_input_ = false;       // since the last call of Member::settle()
  core::Counters former_;        // of processes that have ended
  std::size_t pending_worst_ = 0;
};

}  // namespace bruit::workbench
