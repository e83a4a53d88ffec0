// OpenCluster: roster nodes at addresses, on a network in virtual time. Every message passes
// through the binary codec.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "bruit/core/roster/node.h"
#include "bruit/core/wire/binary_codec.h"

namespace bruit::core::roster {

class OpenCluster {
 public:
  struct Process {
    NodeId id;
    std::unique_ptr<Node> node;
    std::vector<std::string> delivered{};
  };
  using Address = std::string;

  Duration remove_after = std::chrono::minutes(1);
  Duration forget_after = std::chrono::hours(1);
  std::function<bool(const Address&, const Address&)> is_cut = [](auto&, auto&) { return false; };
  std::size_t updates = 0;  // roster messages sent

  // Starts a process, in place of any other at that address.
  void start(const Address& address, std::uint64_t id, std::vector<Address> seeds = {},
             std::vector<Record> stored = {}) {
    const Options options{.self = NodeId::from_bits(id),
                          .name = "name-" + address,
                          .address = address,
                          .joined = ++starts_,
                          .seeds = std::move(seeds),
                          .remove_after = remove_after,
                          .forget_after = forget_after,
                          .stored = std::move(stored)};
    const StrategyOptions strategy{.incarnation = starts_};
    processes_[address] = {options.self, std::make_unique<Node>(options, strategy, now_)};
  }
  void kill(const Address& address) { processes_.erase(address); }
  Node& node(const Address& address) { return *processes_.at(address).node; }
  const std::vector<std::string>& delivered(const Address& at) {
    return processes_.at(at).delivered;
  }
  Time now() const { return now_; }

  std::vector<std::uint64_t> members(const Address& address) {
    std::vector<std::uint64_t> ids;
    for (const NodeId member : node(address).roster().by_rank()) ids.push_back(member.bits());
    return ids;
  }

  void call(const Address& address, const std::function<void(Node&, Outbox&)>& body) {
    Outbox outbox;
    Process& process = processes_.at(address);
    body(*process.node, outbox);
    for (const Entry& entry : outbox.delivered) process.delivered.emplace_back(entry.value.bytes());
    for (const Send& send : outbox.sends) transmit(address, process, send);
    for (const Address& target : process.node->take_dials()) dial(address, target);
  }
  PublishResult publish(const Address& address, const std::string& value) {
    PublishResult result{};
    call(address, [&](Node& at, Outbox& out) { result = at.publish(Value(value), now_, out); });
    return result;
  }
  void leave(const Address& address) {
    call(address, [&](Node& at, Outbox& out) { at.leave(now_, out); });
  }

  void run(Duration duration) {
    const Time end = now_ + duration;
    while (step(end)) {
    }
    now_ = end;
  }

 private:
  static constexpr Duration latency = std::chrono::milliseconds(5);

  bool step(Time end) {
    Time next = events_.empty() ? Time::max() : events_.begin()->first;
    const Address* ticking = nullptr;
    for (const auto& [address, process] : processes_) {
      const Time tick = process.node->next_tick().value_or(Time::max());
      if (tick >= next) continue;
      next = tick;
      ticking = &address;
    }
    if (next > end) return false;
    now_ = std::max(now_, next);
    if (ticking == nullptr) {
      events_.extract(events_.begin()).mapped()();
    } else {
      call(*ticking, [&](Node& at, Outbox& out) { at.tick(now_, out); });
    }
    return true;
  }

  bool connects(const Address& from, const Address& to) const {
    return processes_.contains(from) && processes_.contains(to) && !is_cut(from, to) &&
           !is_cut(to, from);
  }

  void dial(const Address& from, const Address& to) {
    events_.emplace(now_ + latency, [this, from, to] {
      if (!connects(from, to)) return;
      const NodeId peer = processes_.at(to).id;
      const Incarnation run = node(to).run();
      connections_[{from, peer}] = to;
      call(from, [&](Node& at, Outbox& out) { at.reached(to, peer, run, now_, out); });
    });
  }

  void transmit(const Address& from, const Process& sender, const Send& send) {
    if (std::holds_alternative<Update>(send.message)) ++updates;
    const auto open = connections_.find({from, send.to});
    const bool is_open = open != connections_.end() && processes_.contains(open->second) &&
                         processes_.at(open->second).id == send.to;
    const Address to = is_open ? open->second : Address(sender.node->address_of(send.to));
    std::string bytes;
    BinaryCodec(sender.id, "test").encode(send.to, send.message, bytes);
    events_.emplace(now_ + latency, [this, from, to, bytes, id = send.to] {
      if (!connects(from, to) || processes_.at(to).id != id) return;
      std::string refusal;
      const auto received = BinaryCodec(id, "test").decode(bytes, refusal);
      ASSERT_TRUE(received) << refusal;
      connections_[{to, received->from}] = from;
      call(to, [&](Node& at, Outbox& out) {
        at.receive(received->from, received->message, now_, out);
      });
    });
  }

  Time now_{std::chrono::hours(1000)};
  std::uint64_t starts_ = 0;
  std::map<Address, Process> processes_;
  std::map<std::pair<Address, NodeId>, Address> connections_;
  std::multimap<Time, std::function<void()>> events_;
};

}  // namespace bruit::core::roster
