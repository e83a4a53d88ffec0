#include "bruit/workbench/nodes/applications/packet_survey.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t hinted_max = 5;  // names, and routes

}  // namespace

void PacketSurvey::on_packet(const sandbox::WirePacket& packet) {
  using Kind = sandbox::WirePacket::Kind;
  constexpr std::uint32_t loopback_block = 127;
  const Route backwards(packet.to, packet.from, packet.source.port);
  if (packet.kind == Kind::accept) accepted_.insert(backwards);
  if (packet.kind == Kind::connect && !packet.is_lost) {
    refused_.emplace(packet.from, packet.to, packet.destination.port);  // unless it is accepted
    if (packet.from != packet.to)
      has_loopback_addresses_ = packet.destination.ip >> 24U == loopback_block;
  }
  if (packet.from == packet.to && packet.kind == Kind::refusal &&
      packet.source.port == sandbox::name_server_address.port) {
    hosts_with_refused_queries_.insert(packet.from);
  }
}

void PacketSurvey::begin_load() {
  refused_.clear();
  hosts_with_refused_queries_.clear();
}

void PacketSurvey::on_unknown_name(std::string_view name) {
  if (unknown_names_.size() < hinted_max) unknown_names_.insert(excerpt(name));
}

std::string PacketSurvey::describe_refusal(const Route& route) const {
  const auto& [from, to, port] = route;
  if (from == to) {
    return fmt::format(
        "{} could not connect to port {} of its own host. Each service has a host of its own, so "
        "connect to its name instead of localhost{}.",
        hosts_[from].name, port,
        hosts_[from].is_container() ? ""
                                    : fmt::format(", or give that service ports = [{}]", port));
  }
  return fmt::format(
      "{} could not connect to port {} of {}. Check the port, and that the service listens on "
      "0.0.0.0 instead of localhost. Hosts reach each other only over IPv4.{}",
      hosts_[from].name, port, hosts_[to].name,
      has_loopback_addresses_ ? " If it refuses an address that begins with 127, add subnet = "
                                "\"10.77.0.0/24\" to the file."
                              : "");
}

std::vector<std::string> PacketSurvey::hints() const {
  std::vector<std::string> hints;
  for (const Route& route : refused_) {
    if (!accepted_.contains(route) && hints.size() < hinted_max) {
      hints.push_back(describe_refusal(route));
    }
  }
  for (const std::uint32_t host : hosts_with_refused_queries_) {
    if (hints.size() == hinted_max) break;
    hints.push_back(fmt::format(
        "{} sent a DNS query to an address of its own host that has no name server. Use {}, as "
        "/etc/resolv.conf does.",
        hosts_[host].name, sandbox::ip_text(sandbox::name_server_address.ip)));
  }
  if (unknown_names_.empty()) return hints;
  const std::vector names(unknown_names_.begin(), unknown_names_.end());
  std::vector<std::string> known(hosts_.size());
  std::ranges::transform(hosts_, known.begin(), &ServiceHost::name);
  hints.insert(hints.begin(),
               fmt::format("The {} {} did not resolve. Only the hosts of the application have "
                           "names, and they are {}. `aliases` gives a service further ones.",
                           names.size() == 1 ? "name" : "names", enumerate(names),
                           enumerate(known, known.size())));
  return hints;
}

}  // namespace bruit::workbench
