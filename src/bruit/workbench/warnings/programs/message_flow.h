// MessageFlow: the messages between nodes and services, without their bodies. It shows whether
// information could have travelled from one node to another.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

// The times of all queries count from the start of the load, as in a history.
class MessageFlow final : public EventLog {
 public:
  // Deliveries beyond these are not recorded, which bounds the memory to 48 MB.
  static constexpr std::size_t deliveries_max = 2'000'000;

  explicit MessageFlow(std::uint32_t node_count);

  void on_load(Time now) override { zero_ = now; }
  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;
  void on_lost(const Packet& packet, Time now) override;

  // Whether the answers of has_chain() and has_received() hold up to this time.
  bool is_recorded_until(Duration time) const { return zero_ + time < dropped_from_; }
  // Whether a chain of messages that left `from` at `since` or later reached `to` by `until`. The
  // chain may pass through other nodes and services. Linear in the deliveries in between.
  bool has_chain(std::uint32_t from, Duration since, std::uint32_t to, Duration until) const;
  // Whether the node had received a message of another node or a service by `until`.
  bool has_received(std::uint32_t node, Duration until) const {
    return first_received_[node] <= zero_ + until;
  }
  // Whether another node or a service sent the node a message at `since` or later.
  bool was_sent_to(std::uint32_t node, Duration since) const {
    return last_sent_to_[node] >= zero_ + since;
  }
  // Whether a message was lost at `since` or later.
  bool has_loss(Duration since = {}) const { return last_loss_ >= zero_ + since; }
  // Whether any node sent another node a message.
  bool has_peer_messages() const { return has_peer_messages_; }

 private:
  // Services are numbered after the nodes.
  struct Delivery {
    Time sent;
    Time received;
    std::uint32_t from = 0;
    std::uint32_t to = 0;
  };
  std::uint32_t number_of(Endpoint server) const;

  std::uint32_t node_count_;
  Time zero_{};
  std::vector<Delivery> deliveries_;  // in the order of receipt
  Time dropped_from_ = Time::max();
  std::vector<Time> first_received_;  // by number
  std::vector<Time> last_sent_to_;    // by number
  Time last_loss_ = Time::min();
  bool has_peer_messages_ = false;
};

}  // namespace bruit::workbench
