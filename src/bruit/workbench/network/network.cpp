#include "bruit/workbench/network/network.h"

#include <algorithm>
#include <utility>

#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/network/latency_replay.h"
#include "bruit/workbench/network/payload_size.h"

namespace bruit::workbench {
namespace {

using std::chrono::milliseconds;

constexpr std::uint64_t latency_stream = 1;
constexpr std::uint64_t fault_stream = 4;

}  // namespace

Network::Network(const TestOptions& options, const Conditions& conditions, EventQueue& queue,
                 NetworkObserver& observer)
    : conditions_(conditions),
      queue_(queue),
      observer_(observer),
      model_(options.environment.network),
      usual_latency_{options.environment.latency_distribution, options.environment.latency},
      regions_(options.environment.regions),
      region_latency_(options.environment.region_latency),
      latency_random_(options.seed, latency_stream),
      fault_random_(options.seed, fault_stream),
      receivers_(options.load.nodes.size() + service_count),
      matrix_(options.environment.latency_matrix),
      replay_(options.environment.latency_replay),
      down_(options.load.nodes.size()) {
  // A small cluster never needs more.
  constexpr std::size_t slots_at_first = 64;
  slots_.reserve(slots_at_first);
}

Duration Network::draw_latency(const LatencyModel& model) {
  const auto mean_ms = std::chrono::duration_cast<milliseconds>(model.mean).count();
  if (mean_ms <= 0) return model.mean;
  switch (model.distribution) {
    case LatencyDistribution::constant:
      break;
    case LatencyDistribution::uniform:
      return milliseconds(latency_random_.below(2 * static_cast<std::uint64_t>(mean_ms)));
    case LatencyDistribution::exponential:
      return milliseconds(
          static_cast<std::int64_t>(latency_random_.exponential(static_cast<double>(mean_ms))));
  }
  return model.mean;
}

// A service stands beside every node: in whatever region that is. (A node can send in the name of
// one to another: beside the first node, then.)
Duration Network::latency_of(Endpoint from, Endpoint to, Time now) {
  const std::uint32_t beside = to.is_node() ? to.index() : 0;
  const std::uint32_t source = from.is_node() ? from.index() : beside;
  const std::uint32_t destination = to.is_node() ? to.index() : source;
  const LatencyModel* model = &conditions_.latency;
  if (matrix_ != nullptr && *model == usual_latency_) {
    const auto region = [this](std::uint32_t node) {
      return LatencyMatrix::region_of(node, matrix_->regions.size(), node_count());
    };
    model = &matrix_->between(region(source), region(destination));
  }
  const auto of_link = conditions_.link_latencies.get(source, destination);
  if (of_link) model = &*of_link;
  const bool is_replayed = replay_ != nullptr && !of_link && *model == usual_latency_;
  Duration latency = is_replayed
                         ? replay_->delay(source, destination, now - load_began_.value_or(now))
                         : draw_latency(*model);
  if (regions_ > 1 && !in_one_region(source, destination)) latency += region_latency_;
  const auto& [reordering, most, least] = conditions_.reordering;
  if (reordering > 0 && fault_random_.chance(reordering)) {
    const auto range = static_cast<std::uint64_t>((most - least).count());
    latency += least + Duration(static_cast<Duration::rep>(fault_random_.below(range + 1)));
  }
  return latency;
}

bool Network::in_one_region(std::uint32_t a, std::uint32_t b) const {
  const auto region = [this](std::uint32_t node) {
    return LatencyMatrix::region_of(node, regions_, node_count());
  };
  return region(a) == region(b);
}

Network::Cargo Network::pack(Payload&& payload) {
  if (auto* message = std::get_if<core::Message>(&payload)) {
    if (auto* rumor = std::get_if<core::Rumor>(message)) return std::move(*rumor);
    if (auto* batch = std::get_if<core::Batch>(message)) return std::move(*batch);
    if (auto* ack = std::get_if<core::Ack>(message)) return *ack;
  }
  if (boxes_.empty()) return std::make_unique<Payload>(std::move(payload));
  std::unique_ptr<Payload> box = std::move(boxes_.back());
  boxes_.pop_back();
  *box = std::move(payload);
  return box;
}

Payload Network::unpack(Cargo&& cargo) {
  if (auto* elsewhere = std::get_if<std::unique_ptr<Payload>>(&cargo)) {
    Payload payload = std::move(**elsewhere);
    // More are seldom needed at once, and a large cluster should not keep what a peak took.
    constexpr std::size_t boxes_most = 64;
    if (boxes_.size() < boxes_most) boxes_.push_back(std::move(*elsewhere));
    return payload;
  }
  if (auto* rumor = std::get_if<core::Rumor>(&cargo)) return core::Message(std::move(*rumor));
  if (auto* batch = std::get_if<core::Batch>(&cargo)) return core::Message(std::move(*batch));
  return core::Message(std::get<core::Ack>(cargo));
}

Slot Network::store(Packet&& packet) {
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<Slot>(slots_.size()));
    slots_.emplace_back();
  }
  const Slot slot = free_slots_.back();
  free_slots_.pop_back();
  Stored& stored = slots_[slot];
  stored.queued.id = packet.id;
  stored.source = packet.source;
  stored.destination = packet.destination;
  stored.sent_at = packet.sent_at;
  stored.queued.deadline = packet.deadline;
  stored.cargo = pack(std::move(packet.payload));
  return slot;
}

Packet Network::take(Slot slot) {
  free_slots_.push_back(slot);
  Stored& stored = slots_[slot];
  return {.id = stored.queued.id,
          .source = stored.source,
          .destination = stored.destination,
          .sent_at = stored.sent_at,
          .deadline = stored.queued.deadline,
          .payload = unpack(std::move(stored.cargo))};
}

std::uint64_t Network::send(Time now, Endpoint source, Endpoint destination, Payload&& payload) {
  Packet packet{.id = next_id_++,
                .source = source,
                .destination = destination,
                .sent_at = now,
                .deadline = now,
                .payload = std::move(payload)};
  const std::uint64_t id = packet.id;
  if (packet.between_servers()) {
    packet.deadline += latency_of(source, destination, now);
  }
  TrafficCount& count = count_of(packet);
  ++count.send_count;
  ++count.msg_count;
  observer_.on_sent(packet);

  if (packet.between_servers()) {
    const bool between_nodes = source.is_node() && destination.is_node();
    // What is lost has a number, too.
    const auto fault = between_nodes && !message_faults_.empty()
                           ? message_faults_.next(source.index(), destination.index())
                           : std::nullopt;
    if (conditions_.loss > 0 && fault_random_.chance(conditions_.loss)) {
      observer_.on_lost(packet, now);
      return id;
    }
    if (fault) {
      send_struck(std::move(packet), *fault, now);
      return id;
    }
    if (between_nodes && conditions_.duplication > 0 &&
        fault_random_.chance(conditions_.duplication)) {
      Packet copy = packet;
      copy.deadline = now + latency_of(source, destination, now);
      enqueue(std::move(copy), now);
    }
  }
  enqueue(std::move(packet), now);
  return id;
}

std::uint64_t Network::send_at_once(Time now, Endpoint source, Endpoint destination,
                                    Payload payload) {
  Packet packet{.id = next_id_++,
                .source = source,
                .destination = destination,
                .sent_at = now,
                .deadline = now,
                .payload = std::move(payload)};
  const std::uint64_t id = packet.id;
  TrafficCount& count = count_of(packet);
  ++count.send_count;
  ++count.msg_count;
  ++count.recv_count;
  observer_.on_sent(packet);
  observer_.on_received(packet, now);
  observer_.on_deliver(std::move(packet), now);
  return id;
}

void Network::send_struck(Packet&& packet, const MessageFault& fault, Time now) {
  observer_.on_message_fault(fault, now);
  if (std::holds_alternative<LoseMessage>(fault)) {
    observer_.on_lost(packet, now);
  } else if (const auto* hold = std::get_if<HoldMessage>(&fault)) {
    held_.push_back({hold->message, store(std::move(packet))});
  } else {
    Packet copy = packet;
    copy.deadline += std::get<DoubleMessage>(fault).after;
    enqueue(std::move(packet), now);
    enqueue(std::move(copy), now);
  }
}

void Network::release(const NthMessage& message, Time now) {
  message_faults_.unmark_hold(message);
  std::erase_if(held_, [&](const Held& held) {
    if (held.message != message) return false;
    bring_back(held.slot, now);
    return true;
  });
}

void Network::end_stall(Time now) {
  std::erase_if(stalled_, [&](Slot slot) {
    if (is_stalled(slot)) return false;
    bring_back(slot, now);
    return true;
  });
  reschedule_shared_queue(now);
}

void Network::bring_back(Slot slot, Time now) {
  Time& deadline = slots_[slot].queued.deadline;
  deadline = std::max(deadline, now);
  Receiver& receiver = receivers_[slots_[slot].destination.index()];  // a node
  // It must not wait behind one that the receiver sleeps on.
  if (receiver.held != no_slot)
    receiver.inbox.push(std::exchange(receiver.held, no_slot), queued());
  enqueue(slot, now);
}

bool Network::has_slow_link(const Packet& packet) const {
  return !conditions_.link_rates.empty() && packet.source.is_node() &&
         packet.destination.is_node() &&
         conditions_.rate_of(packet.source.index(), packet.destination.index()) > 0;
}

void Network::enqueue(Packet&& packet, Time now) {
  if (conditions_.capacity > 0 && packet.source.is_node() && packet.destination.is_node()) {
    shared_queue_.add(std::move(packet), now);
  } else if (has_slow_link(packet)) {
    wait_for_link(std::move(packet), now);
  } else {
    enqueue(store(std::move(packet)), now);
  }
}

// The latency of a packet starts when it leaves the queue, or the slow link after it.
void Network::serve_shared_queue(Time now) {
  while (auto packet = shared_queue_.take(now)) {
    observer_.on_dequeued(*packet, now);
    if (has_slow_link(*packet)) {
      wait_for_link(*std::move(packet), now);
    } else {
      packet->deadline += now - packet->sent_at;
      enqueue(store(*std::move(packet)), now);
    }
  }
}

void Network::reschedule_shared_queue(Time now) {
  shared_queue_.reschedule(now);
  serve_shared_queue(now);
}

void Network::wait_for_link(Packet&& packet, Time now) {
  SlowLink& link = slow_links_[{packet.source.index(), packet.destination.index()}];
  const std::size_t bytes = size_on_wire(packet.payload);
  link.waiting.push_back({store(std::move(packet)), bytes});
  if (link.waiting.size() == 1) begin_transmission(link, now);
}

void Network::begin_transmission(SlowLink& link, Time now) {
  const auto [slot, bytes] = link.waiting.front();
  const std::uint32_t source = slots_[slot].source.index();
  const std::uint32_t destination = slots_[slot].destination.index();
  const auto rate = static_cast<Duration::rep>(conditions_.rate_of(source, destination));
  link.free_at = now + Duration(std::chrono::seconds(bytes)) / rate;
  queue_.push(link.free_at, EventKind::link_free, source, destination);
}

void Network::end_transmission(SlowLink& link, Time now) {
  const Slot slot = link.waiting.front().slot;
  link.waiting.pop_front();
  Stored& stored = slots_[slot];
  link.last_arrival = std::max(link.last_arrival, now + (stored.queued.deadline - stored.sent_at));
  stored.queued.deadline = link.last_arrival;
  enqueue(slot, now);
}

void Network::transmit(std::uint32_t source, std::uint32_t destination, Time now) {
  SlowLink& link = slow_links_[{source, destination}];
  if (link.waiting.empty() || now < link.free_at) return;  // the link was drained meanwhile
  end_transmission(link, now);
  if (!link.waiting.empty()) begin_transmission(link, now);
}

void Network::drain_unlimited_links(Time now) {
  for (auto& [ends, link] : slow_links_) {
    if (conditions_.rate_of(ends.first, ends.second) > 0) continue;
    while (!link.waiting.empty()) end_transmission(link, now);
  }
}

void Network::enqueue(Slot slot, Time now) {
  const Endpoint destination = slots_[slot].destination;
  const Time deadline = slots_[slot].queued.deadline;
  if (destination.is_client()) {
    queue_.push(now, EventKind::client_receive, slot);
    return;
  }
  const std::uint32_t number = number_of(destination);
  Receiver& receiver = receivers_[number];
  receiver.inbox.push(slot, queued());
  if (model_ == NetworkModel::ideal) {
    wake_at(number, deadline);
  } else if (receiver.held == no_slot) {
    wake_at(number, now);
  }
}

void Network::wake_at(std::uint32_t node, Time when) {
  Receiver& receiver = receivers_[node];
  if (receiver.wake <= when) return;
  receiver.wake = when;
  queue_.push(when, EventKind::node_receive, node);
}

void Network::prefetch(std::uint32_t node, PrefetchStep step) const {
  const Receiver& receiver = receivers_[node];
  if (step == PrefetchStep::far) {
    workbench::prefetch(&receiver, sizeof(Receiver));
  } else if (const Slot first = receiver.inbox.first_in_order(); first != no_slot) {
    workbench::prefetch(&slots_[first], sizeof(Stored));
  }
}

void Network::receive_at_client(Slot slot, Time now) { deliver(slot, now); }

void Network::receive_at_node(std::uint32_t node, Time now) {
  // What is delivered below may send; receivers_ never grows, so the reference stays valid.
  Receiver& receiver = receivers_[node];
  if (now < receiver.wake) return;  // overtaken by an earlier wake-up
  receiver.wake = Time::max();

  if (model_ == NetworkModel::ideal) {
    while (!receiver.inbox.empty()) {
      const Time deadline = queued()(receiver.inbox.top(queued())).deadline;
      if (deadline > now) {
        wake_at(node, deadline);
        break;
      }
      const Slot slot = receiver.inbox.pop(queued());
      arrive(slot, now);
    }
    return;
  }

  // What it slept on can no longer be lost by a partition.
  if (receiver.held != no_slot) {
    const Slot held = std::exchange(receiver.held, no_slot);
    is_stalled(held) ? stalled_.push_back(held) : deliver(held, now);
  }
  while (!receiver.inbox.empty()) {
    const Slot next = receiver.inbox.pop(queued());
    if (lost_by_partition(next)) {
      lose(next, now);
      continue;
    }
    const auto sleep = std::chrono::floor<milliseconds>(queued()(next).deadline - now);
    if (sleep > milliseconds::zero()) {
      receiver.held = next;
      receiver.wake = Time::max();
      wake_at(node, now + sleep);
      return;
    }
    is_stalled(next) ? stalled_.push_back(next) : deliver(next, now);
  }
  receiver.wake = Time::max();
}

void Network::arrive(Slot slot, Time now) {
  if (is_stalled(slot)) {
    stalled_.push_back(slot);
  } else if (lost_by_partition(slot)) {
    lose(slot, now);
  } else {
    deliver(slot, now);
  }
}

bool Network::is_stalled(Slot slot) const {
  const Stored& stored = slots_[slot];
  return stored.source.is_node() && stored.destination.is_node() &&
         conditions_.is_stalled(stored.source.index(), stored.destination.index());
}

void Network::deliver(Slot slot, Time now) {
  Packet packet = take(slot);
  if (packet.destination.is_node() && down_[packet.destination.index()]) {
    observer_.on_lost(packet, now);
    return;
  }
  ++count_of(packet).recv_count;
  observer_.on_received(packet, now);
  observer_.on_deliver(std::move(packet), now);
}

void Network::lose(Slot slot, Time now) {
  const Packet packet = take(slot);
  observer_.on_lost(packet, now);
}

bool Network::lost_by_partition(Slot slot) const {
  if (!conditions_.cuts.any()) return false;
  const Stored& stored = slots_[slot];
  return !stored.source.is_client() && !stored.destination.is_client() &&
         conditions_.cuts.contains(number_of(stored.source), number_of(stored.destination));
}

void Network::end_faults(Time now) {
  message_faults_.clear_marks();
  reschedule_shared_queue(now);
  drain_unlimited_links(now);
  for (const Held& held : std::exchange(held_, {})) bring_back(held.slot, now);
  for (const Slot slot : std::exchange(stalled_, {})) bring_back(slot, now);
}

}  // namespace bruit::workbench
