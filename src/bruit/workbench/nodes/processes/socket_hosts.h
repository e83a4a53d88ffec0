// SocketHosts: the nodes of a test as hosts of a virtual network. It gives them their addresses and
// directories, and applies the faults of links to their packets.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bruit/basics/random.h"
#include "bruit/sandbox/sandbox.h"
#include "bruit/workbench/network/link_effects.h"
#include "bruit/workbench/nodes/host.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/nodes/processes/traffic_log.h"
#include "bruit/workbench/nodes/segments/segment_faults.h"

namespace bruit::workbench {

class SocketHosts {
 public:
  // `folder` is that of the run, and `now` is the current time whenever the network runs. The last
  // three references and `options` outlive this object. Throws std::system_error.
  SocketHosts(const Program& program, const TestOptions& options,
              const std::filesystem::path& folder, HostContext& context, const Time& now);
  SocketHosts(const SocketHosts&) = delete;
  SocketHosts& operator=(const SocketHosts&) = delete;

  // Its functions refer to this object.
  sandbox::NetworkOptions network_options();
  // Sets the host, the environment and the working directory, which is `directory` as the node
  // sees it.
  void place(std::uint32_t node, const std::string& directory,
             sandbox::Sandbox::Options& sandbox) const;
  // Set if the nodes see the real paths of their directories, which differ from run to run.
  const std::optional<std::string>& why_paths_vary() const { return why_paths_vary_; }

  // Gives the host the next unused address. Returns false if the subnet has none.
  bool move(std::uint32_t node, sandbox::Addresses& network);
  // The host that has last tried to reach an address from which another has moved away.
  std::optional<std::uint32_t> stale_client() const { return stale_client_; }

  // Sends off the packets that wait on links whose limit was lifted.
  void drain_unlimited_links(sandbox::Tracer& tracer);

  SegmentFaults& segments() { return segments_; }
  const SegmentFaults& segments() const { return segments_; }
  TrafficLog& traffic() { return traffic_; }
  const TrafficLog& traffic() const { return traffic_; }
  const LinkEffects& link_effects() const { return effects_; }

 private:
  sandbox::Transit delay(std::uint32_t from, std::uint32_t to, std::size_t size);
  sandbox::Passage passage(std::uint32_t from, std::uint32_t to);
  void on_packet(const sandbox::WirePacket& packet);

  const TestOptions& options_;
  HostContext& context_;
  const Time& now_;
  sandbox::Subnet subnet_;
  std::vector<std::uint32_t> ips_;  // by node
  std::optional<std::uint32_t> stale_client_;
  Random random_;
  TrafficLog traffic_;
  LinkEffects effects_;
  SegmentFaults segments_{effects_, subnet_, secrets_of(options_)};
  std::optional<std::string> why_paths_vary_;
  // When each slow link has transmitted what was sent so far.
  std::map<std::pair<std::uint32_t, std::uint32_t>, Time> busy_until_;
};

}  // namespace bruit::workbench
