#include "bruit/workbench/nodes/processes/socket_hosts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <vector>

#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

constexpr std::uint64_t socket_stream = 62;
// With exactly equal latencies, two servers that connect to each other at once can close each
// other's duplicate connection forever.
constexpr Duration socket_jitter = std::chrono::microseconds(500);
constexpr std::size_t packet_header_size = 40;  // of IPv4 and TCP

std::optional<std::string> obstacle_to_fixed_paths(const Program& program,
                                                   const TestOptions& options) {
  // The commands of an application are written for these hosts, which have such directories.
  if (options.environment.application)
    return sandbox::namespace_obstacle(options.environment.application->directory + "/");
  // A server with private files has its own /run, as a service has.
  return sandbox::namespace_obstacle(
      fmt::format("{}/ {} {}", std::filesystem::current_path().string(), program.command(),
                  options.environment.server_shares_files ? options.environment.server : ""));
}

}  // namespace

SocketHosts::SocketHosts(const Program& program, const TestOptions& options,
                         const std::filesystem::path& folder, HostContext& context, const Time& now)
    : options_(options),
      context_(context),
      now_(now),
      subnet_(options.environment.subnet.empty() ? sandbox::Subnet()
                                                 : sandbox::Subnet(options.environment.subnet)),
      random_(options.seed, socket_stream),
      traffic_(options, folder),
      why_paths_vary_(obstacle_to_fixed_paths(program, options)) {
  for (std::uint32_t node = 0; node < options.load.nodes.size(); ++node) {
    ips_.push_back(subnet_.ip_of_host(node));
  }
  if (!why_paths_vary_ || options.environment.server.empty() ||
      options.environment.server_shares_files)
    return;
  throw std::runtime_error(
      fmt::format("The server cannot have private files, because {}. Use another directory, or add "
                  "--shared-files to run it on your real files.",
                  *why_paths_vary_));
}

sandbox::NetworkOptions SocketHosts::network_options() {
  sandbox::NetworkOptions network{
      .names = options_.load.nodes,
      .subnet = subnet_,
      .delay = [this](auto from, auto to, std::size_t size) { return delay(from, to, size); },
      .passage = [this](auto from, auto to) { return passage(from, to); },
      .on_packet = [this](const auto& packet) { on_packet(packet); },
      .on_send = [this](const auto& packet,
                        Duration idle) { return segments_.on_send(packet, idle); }};
  for (const ServiceHost& host : service_hosts_of(options_)) {
    const auto index = static_cast<std::uint32_t>(network.aliases.size());
    network.aliases.push_back(host.aliases);
    if (host.is_container()) network.containers.push_back(index);
    for (const auto& [port, target] : host.ports) network.ports.push_back({port, index, target});
  }
  return network;
}

void SocketHosts::place(std::uint32_t node, const std::string& directory,
                        sandbox::Sandbox::Options& sandbox) const {
  const std::string& name = options_.load.nodes[node];
  sandbox.host = {.index = node, .directory = directory};
  if (!why_paths_vary_) {
    sandbox.host->mount_point = fmt::format("{}/{}", sandbox::host_mount_directory, name);
  }
  sandbox.directory = why_paths_vary_ ? directory : sandbox.host->mount_point;
  const std::vector addresses(std::from_range, std::views::transform(ips_, sandbox::ip_text));
  sandbox.environment = {"BRUIT_NODE=" + name, "BRUIT_ADDRESS=" + addresses[node],
                         "BRUIT_DIR=" + sandbox.directory,
                         fmt::format("BRUIT_NODES={}", fmt::join(options_.load.nodes, " ")),
                         fmt::format("BRUIT_ADDRESSES={}", fmt::join(addresses, " "))};
}

bool SocketHosts::move(std::uint32_t node, sandbox::Addresses& network) {
  const std::uint32_t place = subnet_.host_of_ip(std::ranges::max(ips_)).value() + 1;
  if (place == subnet_.host_count_max()) return false;
  ips_[node] = subnet_.ip_of_host(place);
  network.move(node, ips_[node]);
  return true;
}

void SocketHosts::on_packet(const sandbox::WirePacket& packet) {
  using Kind = sandbox::WirePacket::Kind;
  traffic_.on_packet(packet, now_);
  segments_.on_arrival(packet, now_);
  if ((packet.kind == Kind::connect || packet.kind == Kind::datagram) && packet.from != packet.to &&
      packet.destination.ip != ips_[packet.to]) {
    stale_client_ = packet.from;
  }
}

// A slow link transmits one packet after the other, as it does with messages (network.h).
sandbox::Transit SocketHosts::delay(std::uint32_t from, std::uint32_t to, std::size_t size) {
  const Duration latency =
      context_.draw_latency(from, to, now_) + Duration(random_.below(socket_jitter.count()));
  const Conditions& links = *context_.link_conditions();
  ++effects_.between_nodes;
  if (links.reordering.probability > 0 || links.link_latencies.get(from, to)) ++effects_.delayed;
  const std::uint64_t rate = links.rate_of(from, to);
  if (rate == 0) return {.latency = latency};
  const Duration transmission =
      Duration(std::chrono::seconds(size + packet_header_size)) / static_cast<Duration::rep>(rate);
  Time& busy_until = busy_until_[{from, to}];
  busy_until = std::max(busy_until, now_) + transmission;
  return {busy_until - now_, latency};
}

void SocketHosts::drain_unlimited_links(sandbox::Tracer& tracer) {
  for (const auto& [link, until] : std::exchange(busy_until_, {})) {
    if (context_.link_conditions()->rate_of(link.first, link.second) > 0) {
      busy_until_.emplace(link, until);
    } else {
      tracer.drain_link(link.first, link.second);
    }
  }
}

sandbox::Passage SocketHosts::passage(std::uint32_t from, std::uint32_t to) {
  const Conditions& links = *context_.link_conditions();
  const auto counted = [](std::uint64_t& count, sandbox::Passage passage) {
    ++count;
    return passage;
  };
  if (links.is_stalled(from, to)) return counted(effects_.held, sandbox::Passage::stalled);
  if (links.cuts.contains(from, to)) return counted(effects_.cut, sandbox::Passage::lost);
  if (links.loss > 0 && random_.chance(links.loss)) {
    return counted(effects_.lost, sandbox::Passage::lost);
  }
  if (links.duplication > 0 && random_.chance(links.duplication)) {
    return counted(effects_.duplicated, sandbox::Passage::duplicated);
  }
  return sandbox::Passage::delivered;
}

}  // namespace bruit::workbench
