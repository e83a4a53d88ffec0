// PacketSurvey: the lookups and the connections of an application that have failed.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

class PacketSurvey {
 public:
  // `hosts` outlives the object.
  explicit PacketSurvey(const std::vector<ServiceHost>& hosts) : hosts_(hosts) {}

  void on_packet(const sandbox::WirePacket& packet);
  void on_unknown_name(std::string_view name);
  // Forgets the connections that were refused while the services started.
  void begin_load();

  // As ApplicationRecord::connection_hints.
  std::vector<std::string> hints() const;

 private:
  // From a client's host to a port of a server's host.
  using Route = std::tuple<std::uint32_t, std::uint32_t, std::uint16_t>;

  std::string describe_refusal(const Route& route) const;

  const std::vector<ServiceHost>& hosts_;
  std::set<Route> accepted_;
  std::set<Route> refused_;
  std::set<std::string> unknown_names_;
  std::set<std::uint32_t> hosts_with_refused_queries_;
  bool has_loopback_addresses_ = false;  // Those of the hosts begin with 127.
};

}  // namespace bruit::workbench
