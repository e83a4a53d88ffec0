#include "bruit/simulator/members/connections.h"

#include <algorithm>
#include <iterator>

namespace bruit::workbench {

Connections::Connections(std::uint32_t node_count) : machines_(node_count) {
  for (std::uint32_t node = 0; node < node_count; ++node) {
    machines_[node].address = host_name(node);
    nodes_.emplace(host_name(node), node);
  }
}

std::string Connections::host_name(std::uint32_t node) { return "node-" + std::to_string(node); }

void Connections::move(std::uint32_t node) {
  Machine& machine = machines_[node];
  if (machine.moves > 0) nodes_.erase(machine.address);
  machine.address = host_name(node) + "." + std::to_string(++machine.moves);
  nodes_.emplace(machine.address, node);
}

void Connections::open(std::uint32_t node, core::NodeId id, std::uint64_t next_packet) {
  close(node);
  machines_[node].is_open = true;
  machines_[node].sessions.push_back({next_packet, id});
}

void Connections::close(std::uint32_t node) {
  Machine& machine = machines_[node];
  machine.is_open = false;
  for (const auto& [id, route] : machine.routes) machine.troubled.insert(id);
  machine.routes.clear();
}

void Connections::reset(std::uint32_t node) {
  close(node);
  machines_[node].troubled.clear();
}

std::optional<std::uint32_t> Connections::listener(std::string_view address) const {
  const auto found = nodes_.find(address);
  if (found == nodes_.end() || !machines_[found->second].is_open) return std::nullopt;
  return found->second;
}

std::optional<std::uint32_t> Connections::route(std::uint32_t node, core::NodeId id) {
  Machine& machine = machines_[node];
  const auto found = machine.routes.find(id);
  if (found == machine.routes.end()) return std::nullopt;
  const Machine& peer = machines_[found->second.node];
  if (peer.is_open && peer.sessions.size() == found->second.sessions) return found->second.node;
  machine.routes.erase(found);
  machine.troubled.insert(id);
  return std::nullopt;
}

void Connections::connect(std::uint32_t node, std::uint32_t peer) {
  const std::vector<Session>& sessions = machines_[peer].sessions;
  route(node, sessions.back().id);  // notes a connection that has broken
  machines_[node].routes.insert_or_assign(sessions.back().id, Route{peer, sessions.size()});
}

std::optional<core::NodeId> Connections::accept(std::uint32_t node, std::uint32_t source,
                                                std::uint64_t packet) {
  const Machine& receiver = machines_[node];
  if (!receiver.is_open || packet < receiver.sessions.back().first_packet) return std::nullopt;
  const Machine& sender = machines_[source];
  const auto later = std::ranges::upper_bound(sender.sessions, packet, {}, &Session::first_packet);
  if (later == sender.sessions.end() && sender.is_open) connect(node, source);
  return std::prev(later)->id;
}

}  // namespace bruit::workbench
