#include "bruit/search/summary/direct_stores.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <ranges>
#include <set>
#include <sstream>

namespace bruit::workbench {
namespace {

// For the stores whose protocols have no labels.
bool runs_known_store(const ServiceHost& host) {
  constexpr std::array programs{"memcached", "mongod", "nats-server", "rabbitmq-server"};
  std::istringstream command(host.command);
  const std::vector<std::string> words =
      host.image ? host.image->command()
                 : std::views::istream<std::string>(command) | std::ranges::to<std::vector>();
  return std::ranges::any_of(words, [&](const std::filesystem::path& word) {
    return std::ranges::contains(programs, word.filename().string());
  });
}

// What the requests to one service show.
struct ServiceUse {
  bool is_store = false;
  bool is_used_by_load = false;
  bool gets_sql_of_load = false;
  bool has_other_clients = false;
};

// A job, such as a migration, has ended before the load.
std::map<std::string, ServiceUse> uses_of_services(const Application& application,
                                                   std::span<const PacketRecord> packets) {
  std::map<std::string, ServiceUse> uses;
  std::set<std::uint64_t> labelled;
  for (const ServiceHost& host : application.hosts) {
    uses[host.service].is_store = runs_known_store(host);
  }
  for (const PacketRecord& packet : packets) {
    if (packet.is_reply || !packet.has_data() || packet.to == step_host ||
        packet.to >= application.hosts.size()) {
      continue;
    }
    const ServiceHost& client = application.hosts.at(packet.from);
    const std::string& service = application.hosts.at(packet.to).service;
    ServiceUse& use = uses[service];
    if (!packet.label.empty() && labelled.insert(packet.connection).second)
      use.is_store |= !packet.begins_http_request;
    if (packet.from != step_host) {
      use.has_other_clients |= !client.is_job && client.service != service;
    } else if (!packet.precedes_load()) {
      use.is_used_by_load = true;
      use.gets_sql_of_load |= packet.statement != 0;
    }
  }
  return uses;
}

}  // namespace

std::vector<std::string> direct_stores_of(const Application& application,
                                          std::span<const PacketRecord> packets) {
  std::map<std::string, ServiceUse> uses = uses_of_services(application, packets);
  std::erase_if(uses, [](const auto& each) { return !each.second.is_used_by_load; });
  const bool calls_other_service =
      std::erase_if(uses, [](const auto& each) { return !each.second.is_store; }) > 0;
  // The other service may be a stub, and the other client may be a worker.
  const bool is_in_process = std::ranges::any_of(std::views::values(uses), [&](const auto& use) {
    return !use.has_other_clients || (use.gets_sql_of_load && !calls_other_service);
  });
  if (!is_in_process) return {};
  return {std::from_range, std::views::keys(uses)};
}

}  // namespace bruit::workbench
