#include "bruit/search/aims/opening.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "bruit/search/aims/strike.h"
#include "bruit/search/draw_faults.h"

namespace bruit::workbench {
namespace {

struct OpeningRow {
  StrikePlace place;
  FaultShape shape;  // The row runs with each selected kind that has it.
};

// Each row runs for all services before the next one.
constexpr auto opening_rows = std::to_array<OpeningRow>({
    {StrikePlace::middle, FaultShape::crash},
    {StrikePlace::split, FaultShape::link},
    {StrikePlace::isolate, FaultShape::link},
    {StrikePlace::replicas, FaultShape::crash},
    {StrikePlace::all, FaultShape::crash},
    {StrikePlace::middle, FaultShape::stop},
    {StrikePlace::middle, FaultShape::pause},
    {StrikePlace::middle, FaultShape::disk},
    {StrikePlace::middle, FaultShape::clock_step},
    {StrikePlace::twice, FaultShape::crash},
    {StrikePlace::whole, FaultShape::whole},
});

// Which host sends requests to which during the load.
class CallGraph {
 public:
  CallGraph(const Pilot& pilot, std::span<const PacketRecord> packets)
      : services_(pilot.services),
        size_(static_cast<std::uint32_t>(services_.size())),
        requests_(size_, std::vector<std::uint64_t>(size_)),
        packets_(size_),
        depths_(size_, size_) {
    for (const PacketRecord& packet : packets) {
      if (!packet.has_data() || std::max(packet.from, packet.to) >= size_) continue;
      if (packet.precedes_load() || packet.at > pilot.load_length) continue;
      ++packets_[packet.from];
      ++packets_[packet.to];
      if (!packet.is_reply) ++requests_[packet.from][packet.to];
    }
    measure_depths();
  }

  // By the requests of the other services, and then by those of the load itself.
  std::vector<std::string> ranked_services() const {
    std::vector<std::string> ranked;
    std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> calls;
    for (std::uint32_t host = 0; host < size_; ++host) {
      if (services_[host].empty()) continue;
      if (!calls.contains(services_[host])) ranked.push_back(services_[host]);
      auto& [of_services, of_load] = calls[services_[host]];
      for (std::uint32_t caller = 0; caller < size_; ++caller) {
        (services_[caller].empty() ? of_load : of_services) += requests_[caller][host];
      }
    }
    std::ranges::stable_sort(ranked, std::greater(),
                             [&](const std::string& service) { return calls[service]; });
    return ranked;
  }

  // The replica that gets most requests from the side of the load is usually the primary. The
  // clients of a cluster of servers use no link, and its leader has the most packets.
  std::uint32_t front_host_of(const std::vector<std::uint32_t>& hosts) const {
    return std::ranges::max(hosts, {}, [&](std::uint32_t host) {
      std::uint64_t count = 0;
      for (std::uint32_t caller = 0; caller < size_; ++caller) {
        const bool is_nearer = depths_[caller] < depths_[host];
        if (is_nearer && services_[caller] != services_[host]) count += requests_[caller][host];
      }
      return std::pair(count, depths_[host] == size_ ? packets_[host] : 0);
    });
  }

  std::vector<std::uint32_t> peers_of(std::uint32_t host, bool spares_callers) const {
    std::vector<std::uint32_t> peers;
    for (std::uint32_t peer = 0; peer < size_; ++peer) {
      if (peer != host && (!spares_callers || depths_[peer] >= depths_[host]))
        peers.push_back(peer);
    }
    return peers;
  }

 private:
  void measure_depths() {
    std::vector<std::uint32_t> reached;
    for (std::uint32_t host = 0; host < size_; ++host) {
      if (!services_[host].empty()) continue;
      depths_[host] = 0;
      reached.push_back(host);
    }
    for (std::size_t next = 0; next < reached.size(); ++next) {
      const std::uint32_t caller = reached[next];
      for (std::uint32_t host = 0; host < size_; ++host) {
        if (depths_[host] != size_ || requests_[caller][host] == 0) continue;
        depths_[host] = depths_[caller] + 1;
        reached.push_back(host);
      }
    }
  }

  const std::vector<std::string>& services_;
  std::uint32_t size_;
  std::vector<std::vector<std::uint64_t>> requests_;  // by sender and receiver
  std::vector<std::uint64_t> packets_;                // by host
  // By host: through how many hosts a request of the load reaches it, or `size_` if none does.
  std::vector<std::uint32_t> depths_;
};

}  // namespace

// A host that is split off keeps its callers, so it may go on acknowledging their requests while
// its peers replace it. With only one peer, that is the cut of one link, which other tests have.
void add_opening_moments(Pilot& pilot, std::span<const PacketRecord> packets) {
  const Duration middle = std::chrono::floor<std::chrono::microseconds>(pilot.load_length / 2);
  const CallGraph graph(pilot, packets);
  pilot.ranked_services = graph.ranked_services();
  for (const std::string& service : pilot.ranked_services) {
    const std::vector<std::uint32_t> hosts = pilot.hosts_of(service);
    const std::uint32_t host = graph.front_host_of(hosts);
    const std::vector<std::uint32_t> others = graph.peers_of(host, /*spares_callers=*/false);
    const std::vector<std::uint32_t> peers = graph.peers_of(host, /*spares_callers=*/true);
    pilot.moments[{StrikePlace::middle, service}] = {{middle, {host}}};
    pilot.moments[{StrikePlace::twice, service}] = {{middle, {host}}};
    pilot.moments[{StrikePlace::whole, service}] = {{{}, {host}}};
    if (!others.empty())
      pilot.moments[{StrikePlace::isolate, service}] = {{middle, {host}, others}};
    if (peers.size() > 1 && peers != others) {
      pilot.moments[{StrikePlace::split, service}] = {{middle, {host}, peers}};
    }
    if (hosts.size() > 1) pilot.moments[{StrikePlace::replicas, service}] = {{middle, hosts}};
  }
  const std::vector<std::uint32_t> all = pilot.hosts_of(all_services);
  pilot.moments[{StrikePlace::whole, std::string(all_services)}] = {
      {.hosts = all, .is_of_network = true}};
  if (all.size() > 1)
    pilot.moments[{StrikePlace::all, std::string(all_services)}] = {{middle, all}};
}

Opening opening_tests(const SearchSubject& subject, const Pilot& pilot, Random& random) {
  const HuntPlan& plan = subject.plan();
  std::vector<std::string> services = pilot.ranked_services;
  services.emplace_back(all_services);
  std::vector<HuntCase> firsts;
  std::vector<HuntCase> outages;
  std::vector<HuntCase> others;
  std::set<FaultKind> seen;
  std::set<std::string> struck{std::string(all_services)};
  const auto list_for = [&](FaultKind kind, const Site& site) -> std::vector<HuntCase>* {
    const bool is_first = seen.insert(kind).second;
    if (!is_first && site.place == StrikePlace::whole) return nullptr;
    const bool is_first_of_service = struck.insert(site.service).second;
    if (is_first) return &firsts;
    return is_first_of_service ? &outages : &others;
  };
  for (const auto& [place, shape] : opening_rows) {
    for (const std::string& service : services) {
      const auto site = pilot.moments.find({place, service});
      if (site == pilot.moments.end()) continue;
      const StrikeMoment& moment = site->second.front();
      for (const FaultKind kind : applicable_faults(plan, pilot.test)) {
        if (shape_of(kind) != shape || !can_strike(plan, pilot, kind, site->first, moment))
          continue;
        if (std::vector<HuntCase>* const tests = list_for(kind, site->first)) {
          tests->push_back(strike(subject, pilot, {kind, site->first}, moment, random));
        }
      }
    }
  }
  firsts.append_range(outages);
  return {std::move(firsts), std::move(others)};
}

}  // namespace bruit::workbench
