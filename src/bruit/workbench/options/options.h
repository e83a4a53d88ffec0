// The latencies, topologies and partitions that a test can have, under Maelstrom's names. This
// header is installed, because bruit::simulation has the same choices.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/workload.h"
#include "bruit/core/time.h"

namespace bruit::workbench {

using core::Duration;
using core::Time;

enum class LatencyDistribution : std::uint8_t { constant, uniform, exponential };
enum class Topology : std::uint8_t { line, grid, tree2, tree3, tree4, total };

// Who is cut off from whom while the network is partitioned. partition.h draws it.
enum class PartitionShape : std::uint8_t {
  one,              // one node against the rest
  minority_third,   // floor((n-1)/3) nodes against the rest
  majority,         // floor(n/2) nodes against the rest
  majorities_ring,  // every node sees a majority, no two (in the exact ring) the same one
};

inline constexpr std::array all_partition_shapes{
    PartitionShape::one, PartitionShape::minority_third, PartitionShape::majority,
    PartitionShape::majorities_ring};

// How a node receives. See network.h.
enum class NetworkModel : std::uint8_t {
  maelstrom,  // with the artefacts of Maelstrom's receive threads
  ideal,      // every message at its deadline
};

// How long messages take, one way.
struct LatencyModel {
  LatencyDistribution distribution = LatencyDistribution::constant;
  Duration mean{};  // up to longest_latency
  friend bool operator==(const LatencyModel&, const LatencyModel&) = default;
};
inline constexpr Duration longest_latency = std::chrono::hours(1);

inline constexpr std::uint32_t capacity_max = 100'000'000;

std::string_view to_string(LatencyDistribution distribution);
std::string_view to_string(Topology topology);
std::string_view to_string(NetworkModel model);
// As in a history: "one", "minority-third", "majority", "majorities-ring".
std::string_view to_string(PartitionShape shape);
std::optional<LatencyDistribution> parse_latency_distribution(std::string_view name);
std::optional<Topology> parse_topology(std::string_view name);  // "tree" is "tree2"
std::optional<NetworkModel> parse_network_model(std::string_view name);
std::optional<PartitionShape> parse_partition_shape(std::string_view name);

// "n0" ... "n(count-1)", as `--node-count` names them.
std::vector<std::string> numbered_nodes(std::uint32_t count);

// For each node, its neighbours in the order in which Maelstrom lists them
// (maelstrom/workload/broadcast.clj).
std::vector<std::vector<std::uint32_t>> neighbours(Topology topology, std::uint32_t node_count);

}  // namespace bruit::workbench
