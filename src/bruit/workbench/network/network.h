// Network: carries packets between nodes and clients, with latency, partitions and counts.
//
// Rules (Maelstrom 0.2.4, maelstrom/net.clj): every packet gets the next id and is counted when
// sent, before it can be lost. Packets from or to a client take no time and are never cut off.
// Between nodes the latency is drawn per packet: constant, uniform on whole milliseconds in [0, 2 *
// mean), or exponential, truncated to whole milliseconds.
//
// Two models of receiving:
//  * `maelstrom`: one receiver per node. It takes the packet with the earliest deadline, tests at
//    that moment whether a partition cuts it off (if so it is gone), sleeps until the deadline (in
//    whole milliseconds, so up to 1 ms less), delivers it, and only then looks at the next. Hence a
//    client's request waits behind a packet that the receiver sleeps on; and whether a packet is
//    lost is decided when the receiver takes it up, not when it would arrive.
//  * `ideal`: every packet is delivered at its deadline, or lost if its link is cut at that moment.
//
// Both keep one queue per node and have at most a few wake-ups of a node in the event queue at
// once, so a packet costs the same in a cluster of 5 and of 100,000.
//
// Beyond Maelstrom, packets between nodes can be lost, duplicated (both copies have one id) or
// delayed when they are sent, links cut in one direction or stalled, latencies changed: Conditions
// say so at each moment. All draws for that come from a stream of their own. Nodes can be down:
// what arrives there is lost. Single messages, named by their number on their link, can be lost,
// doubled and held. A slow link transmits one packet after the other, and the latency of a packet
// starts when its last byte is sent. With a capacity, every packet between nodes first passes one
// shared queue.
//
// Services receive as nodes do, and their messages take time, count and can be lost as those of
// nodes; but no partition cuts them off, unless their links are cut by themselves, no stall
// concerns them, and nothing reaches or leaves them twice, since no node could tell.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/basics/event_queue.h"
#include "bruit/basics/prefetch.h"
#include "bruit/basics/random.h"
#include "bruit/workbench/network/conditions.h"
#include "bruit/workbench/network/inbox.h"
#include "bruit/workbench/network/links.h"
#include "bruit/workbench/network/message_faults.h"
#include "bruit/workbench/network/net_stats.h"
#include "bruit/workbench/network/packet.h"
#include "bruit/workbench/network/shared_queue.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// Takes what the network delivers and sees all that it does.
class NetworkObserver {
 public:
  virtual ~NetworkObserver() = default;
  virtual void on_deliver(Packet&& packet, Time now) = 0;
  // For logs, traces and reports; called before on_deliver.
  virtual void on_sent(const Packet&) {}
  virtual void on_received(const Packet&, Time) {}
  virtual void on_lost(const Packet&, Time) {}
  virtual void on_dequeued(const Packet&, Time) {}  // it has left the shared queue
  // The fault strikes the packet that was sent last.
  virtual void on_message_fault(const MessageFault&, Time) {}
};

class Network {
 public:
  // `conditions` may change at any time. References outlive the network.
  Network(const TestOptions& options, const Conditions& conditions, EventQueue& queue,
          NetworkObserver& observer);

  // Sets time zero of EnvironmentOptions::latency_replay. Earlier messages count as sent at that
  // time.
  void begin_load(Time now) { load_began_ = now; }

  // Sends a packet and returns its id. Delivery happens from later calls of receive(), never within
  // send().
  std::uint64_t send(Time now, Endpoint source, Endpoint destination, Payload&& payload);

  // The same past all queues and faults: it is delivered before this returns. For the `init` of a
  // node that restarts, which must come before anything else.
  std::uint64_t send_at_once(Time now, Endpoint source, Endpoint destination, Payload payload);

  // To be called for EventKind::node_receive (subject: receiver) and client_receive (subject:
  // slot).
  void receive_at_node(std::uint32_t node, Time now);
  void receive_at_client(Slot slot, Time now);

  // receive_at_node() of this receiver will come soon.
  void prefetch(std::uint32_t node, PrefetchStep step) const;

  void set_down(std::uint32_t node, bool down) { down_[node] = down; }

  // Draws the latency of a packet that is sent now.
  Duration latency_of(Endpoint from, Endpoint to, Time now);

  // The id that the next packet gets.
  std::uint64_t next_id() const { return next_id_; }

  // To be called for EventKind::link_free.
  void transmit(std::uint32_t source, std::uint32_t destination, Time now);
  // Sends what waits on links whose limit has been lifted.
  void drain_unlimited_links(Time now);

  // To be called for EventKind::queue_free.
  void serve_shared_queue(Time now);
  // To be called when the capacity has changed.
  void reschedule_shared_queue(Time now);

  // Links that were stalled flow again: what has waited there arrives.
  void end_stall(Time now);

  // To be called before anything is sent, for each message that later calls will name.
  void count_messages_like(const NthMessage& message) { message_faults_.count(message); }
  // Changes nothing about a message that was sent before.
  void strike(const MessageFault& fault) { message_faults_.mark(fault); }
  // It arrives now, or later if it would have. One that is not yet sent is not held.
  void release(const NthMessage& message, Time now);

  // The conditions are the usual ones again: what was held or stalled arrives, and nothing befalls
  // single messages any more.
  void end_faults(Time now);

  const NetStats& stats() const { return stats_; }

 private:
  // What a packet carries while it is under way. The messages of which a simulation has a million
  // at once are kept in place; the others are larger and lie elsewhere.
  using Cargo = std::variant<std::unique_ptr<Payload>, core::Rumor, core::Batch, core::Ack>;
  struct alignas(64) Stored {
    Queued queued;
    Endpoint source = Endpoint::node(0);
    Endpoint destination = Endpoint::node(0);
    Time sent_at;
    Cargo cargo;
  };
  struct alignas(64) Receiver {
    Inbox inbox;
    Slot held = no_slot;      // the packet it sleeps on (maelstrom model)
    Time wake = Time::max();  // earliest wake-up in the event queue
  };
  struct SlowLink {
    struct Waiting {
      Slot slot;
      std::size_t bytes;
    };
    std::deque<Waiting> waiting;  // the first one is being transmitted
    Time free_at{};               // when that transmission ends
    Time last_arrival{};
  };
  // Its place in receivers_.
  std::uint32_t number_of(Endpoint receiver) const {
    return receiver.is_service() ? node_count() + receiver.index() : receiver.index();
  }

  Cargo pack(Payload&& payload);
  Payload unpack(Cargo&& cargo);

  Duration draw_latency(const LatencyModel& model);
  std::uint32_t node_count() const { return static_cast<std::uint32_t>(down_.size()); }
  bool in_one_region(std::uint32_t a, std::uint32_t b) const;
  void enqueue(Packet&& packet, Time now);
  void enqueue(Slot slot, Time now);
  bool has_slow_link(const Packet& packet) const;
  void wait_for_link(Packet&& packet, Time now);
  void begin_transmission(SlowLink& link, Time now);
  void end_transmission(SlowLink& link, Time now);
  // What has waited comes to its receiver now, or when it would have.
  void bring_back(Slot slot, Time now);
  void send_struck(Packet&& packet, const MessageFault& fault, Time now);
  void wake_at(std::uint32_t node, Time when);
  Slot store(Packet&& packet);
  Packet take(Slot slot);
  // The packet's time has come: it is delivered, or lost, or waits.
  void arrive(Slot slot, Time now);
  void deliver(Slot slot, Time now);
  void lose(Slot slot, Time now);
  bool is_stalled(Slot slot) const;
  bool lost_by_partition(Slot slot) const;
  // For Inbox.
  auto queued() {
    return [this](Slot slot) -> Queued& { return slots_[slot].queued; };
  }
  TrafficCount& count_of(const Packet& packet) {
    return packet.between_servers() ? stats_.servers : stats_.clients;
  }

  const Conditions& conditions_;
  EventQueue& queue_;
  NetworkObserver& observer_;
  NetworkModel model_;
  LatencyModel usual_latency_;
  std::uint32_t regions_;
  Duration region_latency_;
  Random latency_random_;
  Random fault_random_;
  std::vector<Receiver> receivers_;  // nodes, then services
  std::vector<Stored> slots_;
  std::vector<Slot> free_slots_;
  std::vector<std::unique_ptr<Payload>> boxes_;  // of cargo, to be used again

  std::shared_ptr<const LatencyMatrix> matrix_;  // null: none
  std::shared_ptr<const LatencyReplay> replay_;  // null: none
  std::optional<Time> load_began_;
  std::vector<bool> down_;
  std::vector<Slot> stalled_;  // packets, in the order in which they would have arrived
  std::map<std::pair<std::uint32_t, std::uint32_t>, SlowLink> slow_links_;
  SharedQueue shared_queue_{conditions_, queue_};
  MessageFaults message_faults_;
  struct Held {
    NthMessage message;
    Slot slot;
  };
  std::vector<Held> held_;  // in the order in which they were sent

  std::uint64_t next_id_ = 0;
  NetStats stats_;
};

}  // namespace bruit::workbench
