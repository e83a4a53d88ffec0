// Conditions: what links do to messages now. Faults change them (faults/fault_state.h), the network
// reads them for each message.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/workbench/network/cuts.h"
#include "bruit/workbench/network/link_table.h"
#include "bruit/workbench/network/links.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

struct Conditions {
  struct Stall {
    StallLinks fault;
    Time ends_at{};
  };

  // Without faults. `usual_latency` is that of all links.
  Conditions(std::uint32_t node_count, const LatencyModel& usual_latency)
      : cuts(node_count), latency(usual_latency), link_latencies(node_count) {}

  // On some links, or on all: then what was said of single ones is over.
  void set_latency(const std::optional<Links>& links, const LatencyModel& model) {
    if (!links) {
      latency = model;
      link_latencies.clear();
      return;
    }
    for_each_link(*links, [&](std::uint32_t source, std::uint32_t destination) {
      link_latencies.at(source, destination) = model;
    });
  }
  void set_rate(const SetLinkRate& rate) {
    for_each_link(rate.links, [&](std::uint32_t source, std::uint32_t destination) {
      link_rates.erase({source, destination});
      if (rate.bytes_per_second > 0) link_rates[{source, destination}] = rate.bytes_per_second;
    });
  }
  // In bytes per second; zero if the link has no limit.
  std::uint64_t rate_of(std::uint32_t source, std::uint32_t destination) const {
    const auto found = link_rates.find({source, destination});
    return found == link_rates.end() ? 0 : found->second;
  }
  // What would arrive there waits. Stalls may overlap.
  bool is_stalled(std::uint32_t source, std::uint32_t destination) const {
    return std::any_of(stalls.begin(), stalls.end(), [&](const Stall& stall) {
      const auto& links = stall.fault.links;
      return !links || contains(*links, source, destination);
    });
  }

  bool is_wholly_stalled() const {
    return std::ranges::any_of(stalls, [](const Stall& stall) { return !stall.fault.links; });
  }

  // These count when a message arrives,
  Cuts cuts;
  std::vector<Stall> stalls;
  // and these when it is sent. The usual latency brings back EnvironmentOptions::latency_matrix
  // too, if there is one.
  LatencyModel latency;
  LinkTable<std::optional<LatencyModel>> link_latencies;
  double loss = 0;         // probability for each message
  double duplication = 0;  // the same
  SetReordering reordering;
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint64_t> link_rates;  // all above zero
  std::uint32_t capacity = 0;  // as in EnvironmentOptions
};

}  // namespace bruit::workbench
