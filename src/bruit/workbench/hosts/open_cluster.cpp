#include "bruit/workbench/hosts/open_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace bruit::workbench {
namespace {

std::string machine_name(std::uint32_t node) { return fmt::format("node-{}", node); }

}  // namespace

OpenCluster::OpenCluster(std::uint32_t node_count, Duration remove_after)
    : remove_after_(remove_after), machines_(node_count) {
  for (std::uint32_t node = 0; node < node_count; ++node) {
    machines_[node].member.index = node;
    machines_[node].address = machine_name(node);
    nodes_.emplace(machine_name(node), node);
  }
}

std::unique_ptr<core::Strategy> OpenCluster::start(std::uint32_t node,
                                                   const core::StrategyOptions& strategy, Time now,
                                                   Time shown) {
  Machine& machine = machines_[node];
  if (!std::exchange(machine.has_identity, strategy.journal.has_value())) {
    if (++machine.member.upper > 1) machine.member_since = now;
    machine.stored.clear();
  }
  const auto joined = std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch());
  core::roster::Options options{.self = machine.member,
                                .name = machine_name(node),
                                .address = machine.address,
                                .joined = static_cast<std::uint64_t>(joined.count()),
                                .seeds = {machine_name(0), machine_name(std::max(node, 1U) - 1)},
                                .remove_after = remove_after_,
                                .stored = machine.stored};
  options.forget_after = std::max(options.forget_after, remove_after_);
  for (core::roster::Record& record : options.stored) record.age += now - machine.stored_at;
  auto member = std::make_unique<core::roster::Node>(options, strategy, shown);
  machine.running = member.get();
  machine.has_heir.reset();
  machine.has_departed = false;
  machine.stored_revision = 0;
  disconnect(node);
  return member;
}

void OpenCluster::disconnect(std::uint32_t node) {
  ++machines_[node].epoch;
  machines_[node].connections.clear();
}

void OpenCluster::move(std::uint32_t node) {
  Machine& machine = machines_[node];
  if (machine.moves > 0) nodes_.erase(machine.address);
  machine.address = fmt::format("{}.{}", machine_name(node), ++machine.moves);
  nodes_.emplace(machine.address, node);
  disconnect(node);
}

void OpenCluster::leave(std::uint32_t node, Time shown, core::Outbox& outbox) {
  machines_[node].running->leave(shown, outbox);
}

void OpenCluster::remove(std::uint32_t node, std::uint32_t removed, Time shown,
                         core::Outbox& outbox) {
  machines_[node].running->remove(machines_[removed].member, shown, outbox);
}

void OpenCluster::dial(std::uint32_t node, const std::string& address, Time shown,
                       core::Outbox& outbox) {
  const auto found = nodes_.find(address);
  if (found == nodes_.end()) return;
  const Machine& peer = machines_[found->second];
  if (peer.running == nullptr) return;
  machines_[node].connections[found->second] = peer.epoch;
  machines_[node].running->reached(address, peer.member, peer.running->run(), shown, outbox);
}

void OpenCluster::drive(std::uint32_t node, Time shown, core::Outbox& outbox) {
  Machine& machine = machines_[node];
  core::roster::Node& member = *machine.running;
  if (member.address_of(machine.member) != machine.address) {
    member.set_address(machine.address, shown, outbox);
  }
  std::vector<std::string> dials = member.take_dials();
  std::erase_if(outbox.sends, [&](const core::Send& send) {
    if (has_route(node, send.to)) return false;
    dials.emplace_back(member.address_of(send.to));
    return true;
  });
  for (const std::string& address : dials) dial(node, address, shown, outbox);
  if (machine.has_heir || member.roster().is_present(machine.member)) return;
  machine.has_heir = std::ranges::any_of(member.records(shown), [](const auto& record) {
    return record.state == core::roster::State::alive;
  });
}

bool OpenCluster::has_route(std::uint32_t node, core::NodeId to) const {
  const Machine& sender = machines_[node];
  const Machine& receiver = machines_[to.index];
  if (receiver.member != to) return false;
  const auto connection = sender.connections.find(to.index);
  if (connection != sender.connections.end() && connection->second == receiver.epoch) return true;
  return sender.running->address_of(to) == receiver.address;
}

std::optional<core::NodeId> OpenCluster::accept(std::uint32_t node, std::uint32_t source,
                                                Time sent_at) {
  const Machine& sender = machines_[source];
  if (sent_at <= std::max(sender.member_since, machines_[node].member_since)) return std::nullopt;
  machines_[node].connections[source] = sender.epoch;
  return sender.member;
}

std::optional<bool> OpenCluster::take_departure(std::uint32_t node) {
  Machine& machine = machines_[node];
  if (!machine.running->has_left() || std::exchange(machine.has_departed, true)) return {};
  return machine.has_heir;
}

bool OpenCluster::has_unstored_roster(std::uint32_t node) const {
  return machines_[node].running->revision() != machines_[node].stored_revision;
}

void OpenCluster::store_roster(std::uint32_t node, Time now, Time shown) {
  Machine& machine = machines_[node];
  machine.stored = machine.running->records(shown);
  machine.stored_at = now;
  machine.stored_revision = machine.running->revision();
}

std::vector<RosterView> OpenCluster::rosters() const {
  std::vector<RosterView> views;
  for (const Machine& machine : machines_) {
    if (machine.running == nullptr) continue;
    views.push_back({.self = machine.member,
                     .is_leaving = machine.running->is_leaving(),
                     .members = machine.running->roster().by_rank()});
  }
  return views;
}

}  // namespace bruit::workbench
