// Host: where the nodes live. The engine hands it packets for nodes; it hands the engine what nodes
// send.
//
// Five hosts exist. Four are for virtual time: in_process_host.h (strategies as objects),
// members/member_host.h (the members of an open cluster), library_host.h (programs of the node
// library) and sandbox_host.h (any program). process_host.h has child processes on pipes, for real
// time. Network, nemesis, clients and history do not know which one it is.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/basics/disk_state.h"
#include "bruit/basics/prefetch.h"
#include "bruit/basics/program_fault.h"
#include "bruit/checkers/history/member_event.h"
#include "bruit/core/entry.h"
#include "bruit/workbench/network/conditions.h"
#include "bruit/workbench/network/lapse.h"
#include "bruit/workbench/network/log_source.h"
#include "bruit/workbench/network/packet.h"

namespace bruit::workbench {

// Why a node cannot go on.
struct NodeFailure {
  std::string reason;                   // for people
  std::optional<std::uint32_t> node{};  // nothing if no single node is to blame
  bool is_timeout = false;              // it did not reply to a request of the start-up in time
  std::optional<std::uint64_t> handled_packet{};  // the only message that it was handling
};

// What a host may ask of the engine.
class HostContext {
 public:
  virtual ~HostContext() = default;
  // A node sends a packet. `source` is the node, unless it has put another's name on it.
  virtual void send(Endpoint source, Endpoint destination, Payload payload, Time now) = 0;
  // Host::tick(node) is wanted at `when`. Cannot be taken back.
  virtual void request_tick(std::uint32_t node, Time when) = 0;
  // The value with this text became visible to clients of `node`. Returns its number.
  virtual ElementId visible(std::uint32_t node, std::string_view text, Time now) = 0;
  // These report what only strategies know; see EventLog::on_node_start() and the two after it.
  virtual void started(std::uint32_t /*node*/, bool /*remembers*/, Time /*now*/) {}
  virtual void entry(std::uint32_t /*node*/, ElementId, const core::Entry&, bool /*is_restored*/,
                     Time /*now*/) {}
  virtual void gap(std::uint32_t /*node*/, const core::Gap&, Time /*now*/) {}
  // The value with this text is on the disk of `node`, in its journal. It was written at `since`:
  // from then on a kill may have left it there, or not.
  virtual void durable(std::uint32_t /*node*/, std::string_view /*text*/, Time /*since*/,
                       Time /*now*/) {}
  // These four serve open clusters. After member_event::Left the engine stops the node.
  virtual void on_member(std::uint32_t /*node*/, const MemberEvent&, Time /*now*/) {}
  // Whether no partition and no cut separates the two nodes, in either direction.
  virtual bool are_linked(std::uint32_t /*node*/, std::uint32_t /*peer*/) const { return true; }
  // These two serve the sockets of programs: what the links do now, and a sample of their latency.
  virtual const Conditions* link_conditions() const { return nullptr; }
  virtual Duration draw_latency(std::uint32_t /*from*/, std::uint32_t /*to*/, Time) { return {}; }
  // The id that the next packet gets. Ids ascend.
  virtual std::uint64_t next_packet_id() const { return 0; }
  // The number of the value with this text.
  virtual ElementId element_of(std::string_view /*text*/) { return 0; }
  // The text of a value, as clients send it.
  virtual std::string_view text_of(ElementId element) const = 0;
  // The node did something that is not as it should be. `what` is for people.
  virtual void lapse(std::uint32_t /*node*/, Lapse, std::string_view /*what*/, Time /*now*/) {}
  // Something that the node (nothing: one of the nodes) had started runs still at the end of the
  // test. `what` is for people.
  virtual void left_behind(std::optional<std::uint32_t> /*node*/, std::string_view /*what*/) {}
  // The node or its server wrote this line to stderr.
  virtual void logged(std::uint32_t /*node*/, LogOrigin, std::string_view /*line*/, Time /*now*/) {}
  // The node or its server has exited after an error of its disk. The host does not run the node
  // until the engine has killed and restarted it.
  virtual void on_exit_after_disk_error(std::uint32_t /*node*/, Time /*now*/) {}
  // The same for a node that has come to the call of Host::halt_before_change().
  virtual void on_halt(std::uint32_t /*node*/, Time /*now*/) {}
  // The node has ended after Host::terminate(), and Host::defers_restart() was true for it.
  virtual void restart_stopped(std::uint32_t /*node*/, Time /*now*/) {}
  // The crash and the restart of a HideOutage are due. Each happens in an event of its own.
  virtual void request_crash(std::uint32_t /*node*/, bool /*cuts_power*/, Time /*now*/) {}
  virtual void request_restart(std::uint32_t /*node*/, Time /*now*/) {}
  // When the first fault of the test strikes, since the start of the load.
  virtual std::optional<Duration> first_fault() const { return std::nullopt; }
  virtual bool has_active_fault() const { return false; }
  // As Nemesis::end_outage().
  virtual bool end_outage(Time /*now*/) { return false; }
  // The test cannot go on.
  virtual void fail(NodeFailure /*failure*/) {}
};

class Host {
 public:
  virtual ~Host() = default;
  virtual void deliver(std::uint32_t node, Packet&& packet, Time now) = 0;
  virtual void tick(std::uint32_t node, Time now) = 0;
  // One of both will come soon.
  virtual void prefetch(std::uint32_t /*node*/, PrefetchStep) const {}
  // What the node said last outside of the protocol, to end an error message with: empty, or a line
  // break and lines.
  virtual std::string last_words(std::uint32_t /*node*/) const { return {}; }
  // The node has not answered in time and the test ends for it: looks for the reason, which may
  // take a second and leaves the node unusable. In the form of last_words(), and before those.
  virtual std::string explain_silence(std::uint32_t /*node*/) { return {}; }

  // Faults of nodes, as scenario.h describes them. The caller sees to it that each makes sense:
  // only what lives is killed, only what is dead is restarted. A host that cannot do this throws
  // std::logic_error.
  // `unsynced_kept`: so many entries that its journal was writing are on the disk all the same.
  virtual void kill(std::uint32_t node, std::uint32_t unsynced_kept, Time now);
  // As Kill::is_stop and Kill::before_change, which only programs in virtual time get.
  virtual void terminate(std::uint32_t node, Time now) { kill(node, 0, now); }
  virtual void halt_before_change(std::uint32_t /*node*/, std::uint32_t /*change*/) {}
  // As Kill::is_behind_proxy and Kill::moves. The first precedes kill(), and the second follows it.
  virtual void put_behind_proxy(std::uint32_t /*node*/, Time /*now*/) {}
  virtual void change_address(std::uint32_t /*node*/, Time /*now*/) {}
  // Precedes restart(). Returns true if the node is still shutting down, and
  // HostContext::restart_stopped() then follows.
  virtual bool defers_restart(std::uint32_t /*node*/) { return false; }
  // Follows the kill() of a power cut.
  virtual void cut_power(std::uint32_t /*node*/, const PowerLoss&, Time /*now*/) {}
  // The limit of some links may have been lifted. It concerns hosts that carry packets themselves.
  virtual void drain_unlimited_links(Time /*now*/) {}
  // Nothing happens unless the nodes are programs in virtual time.
  virtual void apply_to_programs(const ProgramFault& /*fault*/, Time /*now*/) {}
  virtual void end_faults_of_programs(Time /*now*/) {}
  // Whether a node that restarts must be sent `init` again, and hears nothing else until it has
  // answered.
  virtual bool restarts_need_init() const { return false; }
  virtual void restart(std::uint32_t node, Time now);
  virtual void pause(std::uint32_t node, Time now);
  virtual void resume(std::uint32_t node, Time now);
  virtual void set_clock_rate(std::uint32_t node, std::int64_t parts_per_million, Time now);
  // Nothing happens where nodes have neither journals nor directories.
  virtual void set_disk(std::uint32_t node, DiskState state, Time now);
  virtual void wipe_disk(std::uint32_t node, Time now);
  // These need an open cluster.
  virtual void join(std::uint32_t node, Time now);
  virtual void leave(std::uint32_t node, Time now);
  virtual void remove_member(std::uint32_t node, std::uint32_t removed, Time now);
  virtual void move(std::uint32_t node, Time now);
  virtual void step_clock(std::uint32_t node, Duration by, Time now);
  virtual void suspend(std::uint32_t node, Time now);
  virtual void take_snapshot(std::uint32_t node, Time now);
  virtual void restore_backup(std::uint32_t node, Time now);
  virtual void revert_memory(std::uint32_t node, Time now);
  virtual void clone_disk(std::uint32_t node, std::uint32_t original, Time now);
};

}  // namespace bruit::workbench
