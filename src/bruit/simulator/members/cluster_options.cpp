#include "bruit/simulator/members/cluster_options.h"

#include <chrono>
#include <cstdint>

#include "bruit/basics/random.h"

namespace bruit::workbench {
namespace {

// Returns a number from `least` to below `least << doublings`, in which each doubling is as likely.
std::uint64_t draw_magnitude(Random& random, std::uint64_t least, std::uint64_t doublings) {
  const std::uint64_t base = least << random.below(doublings);
  return base + random.below(base);
}

Duration draw_milliseconds(Random& random, std::uint64_t least, std::uint64_t doublings) {
  return std::chrono::milliseconds(draw_magnitude(random, least, doublings));
}

core::Retention draw_retention(Random& random, std::size_t entry_bytes) {
  core::Retention retention;
  if (random.chance(0.5)) retention.age_max = draw_milliseconds(random, 250, 6);
  if (random.chance(0.3)) retention.bytes_max = entry_bytes * draw_magnitude(random, 2, 5);
  if (random.chance(0.3)) retention.horizon = draw_milliseconds(random, 1000, 5);
  return retention;
}

ClusterOptions draw_cluster_options(const TestOptions& test, core::RoundsOptions rounds) {
  constexpr std::uint64_t options_stream = 48;
  constexpr std::uint64_t pacing_stream = 58;
  constexpr std::size_t value_bytes_max = 32;  // of a client's number, with its framing
  Random random(test.seed, options_stream);
  ClusterOptions cluster{.machines = {}, .remove_after = draw_milliseconds(random, 2000, 6)};
  if (random.chance(0.5)) cluster.value_padding = draw_magnitude(random, 16, 6);
  const std::size_t value_bytes = value_bytes_max + cluster.value_padding;
  if (random.chance(0.6)) rounds.message_size_max = value_bytes * draw_magnitude(random, 1, 5);
  if (random.chance(0.8)) rounds.listed_origins_max = draw_magnitude(random, 1, 4);

  const std::size_t entry_bytes = cluster.value_padding + core::Retention::entry_overhead;
  rounds.retention = draw_retention(random, entry_bytes);
  const bool retentions_differ = random.chance(0.5);
  // Half of the clusters have journals on all machines, a quarter on none, and a quarter on some.
  const double journal_share = random.chance(0.5) ? 1 : 0.5 * static_cast<double>(random.below(2));
  for (std::size_t node = 0; node < test.load.nodes.size(); ++node) {
    ClusterOptions::Machine machine{.rounds = rounds};
    if (retentions_differ) machine.rounds.retention = draw_retention(random, entry_bytes);
    if (random.chance(journal_share)) machine.journal_sync = draw_milliseconds(random, 1, 7);
    cluster.machines.push_back(machine);
  }
  // A stream of its own keeps the other options of a seed as they are. Allowances may differ.
  Random pacing(test.seed, pacing_stream);
  const double paced_share = 0.5 * static_cast<double>(pacing.below(3));
  for (ClusterOptions::Machine& machine : cluster.machines) {
    if (!pacing.chance(paced_share)) continue;
    machine.rounds.message_allowance = static_cast<std::uint32_t>(draw_magnitude(pacing, 4, 11));
  }
  return cluster;
}

// No machine avoids the hub in half of the clusters, some do in most others, and all in the rest.
void draw_hub_avoidance(const TestOptions& test, ClusterOptions& cluster) {
  constexpr std::uint64_t hub_stream = 127;
  Random random(test.seed, hub_stream);
  if (random.chance(0.5)) return;
  const double share = random.chance(0.25) ? 1 : 0.5;
  for (ClusterOptions::Machine& machine : cluster.machines) {
    machine.avoids_hub = random.chance(share);
  }
}

core::keys::Options draw_key_options(const TestOptions& test) {
  constexpr std::uint64_t keys_stream = 50;
  Random random(test.seed, keys_stream);
  core::keys::Options keys;
  if (random.chance(0.6)) keys.message_bytes = draw_magnitude(random, 32, 4);
  if (random.chance(0.3)) keys.held_bytes_max = draw_magnitude(random, 1, 10);
  if (random.chance(0.8)) keys.range_rows = draw_magnitude(random, 1, 3);
  if (random.chance(0.5)) keys.probed_counts_max = draw_magnitude(random, 1, 3);
  if (random.chance(0.2)) keys.bytes_max = draw_magnitude(random, 1024, 2);
  // A row of the workload has about 35 bytes, so most laps take many pages, and faults interrupt
  // them.
  if (random.chance(0.8)) {
    keys.page_bytes_min = draw_magnitude(random, 16, 3);
    keys.page_bytes_max = keys.page_bytes_min * draw_magnitude(random, 1, 2);
  }
  if (random.chance(0.4)) keys.unstored_bytes_max = draw_magnitude(random, 16, 4);
  if (random.chance(0.4)) keys.unconfirmed_bytes_max = draw_magnitude(random, 32, 5);
  return keys;
}

}  // namespace

ClusterOptions cluster_options(const TestOptions& test, const core::RoundsOptions& rounds) {
  if (test.environment.random_options) {
    ClusterOptions cluster = draw_cluster_options(test, rounds);
    draw_hub_avoidance(test, cluster);
    if (test.load.keys) cluster.keys = draw_key_options(test);
    constexpr std::uint64_t seeds_stream = 59;
    cluster.shares_one_name = test.load.keys && Random(test.seed, seeds_stream).chance(0.4);
    constexpr std::uint64_t patience_stream = 65;
    Random patience(test.seed, patience_stream);
    if (patience.chance(0.5)) cluster.key_wait_max = draw_milliseconds(patience, 100, 6);
    if (patience.chance(0.5)) cluster.write_timeout = draw_milliseconds(patience, 500, 4);
    return cluster;
  }
  const ClusterOptions::Machine machine{.rounds = rounds,
                                        .journal_sync = test.environment.journal_sync};
  return {.machines = std::vector(test.load.nodes.size(), machine),
          .remove_after = test.environment.remove_after,
          .keys = test.load.keys ? std::optional(core::keys::Options{}) : std::nullopt};
}

}  // namespace bruit::workbench
