// SharedQueue: the one queue that all messages between nodes pass if the network has a capacity.
//
// It makes the delay of each message depend on the traffic of all nodes, as a switch or a starved
// host does. It counts messages and not bytes, keeps their order, and drops none. A stall of all
// links stops it.
#pragma once

#include <deque>
#include <optional>

#include "bruit/basics/event_queue.h"
#include "bruit/workbench/network/conditions.h"
#include "bruit/workbench/network/packet.h"

namespace bruit::workbench {

class SharedQueue {
 public:
  // Both arguments outlive it.
  SharedQueue(const Conditions& conditions, EventQueue& events)
      : conditions_(conditions), events_(events) {}

  // It needs a capacity in the conditions.
  void add(Packet&& packet, Time now);
  // Returns the next packet that leaves now. Call it until it returns nothing, for each
  // EventKind::queue_free and after reschedule().
  std::optional<Packet> take(Time now);
  // The capacity has changed, or a stall has ended. The first packet starts its passage anew.
  void reschedule(Time now);

 private:
  void start_passage(Time since);

  const Conditions& conditions_;
  EventQueue& events_;
  std::deque<Packet> waiting_;
  // When the first packet leaves. An event is due then, unless a stall has stopped the queue.
  Time leaves_at_{};
};

}  // namespace bruit::workbench
