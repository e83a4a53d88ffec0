// The promises of `rounds` as randomised checks. Each returns what went wrong, or an empty text.
// The tests run them on the real protocol, and tests/planted on copies with one rule broken.
#pragma once

#include <numeric>
#include <set>

#include "bruit/core/strategies/rounds/rounds.h"
#include "core/anti_entropy/kernel_only.h"
#include "core/rounds/test_cluster.h"

namespace bruit::core::test_cluster {

inline std::string outcome(TestCluster& cluster, Duration limit) {
  cluster.run_until_converged(limit);
  if (!cluster.violations.empty()) return cluster.violations.front();
  return cluster.has_converged() ? "" : "the nodes did not converge within the bound";
}

// A tree, a line or a ring of 3 to 25 nodes in random order converges within the bound.
inline std::string check_connected_graph(std::uint64_t seed, const Factory& factory) {
  Dice dice(seed);
  const std::uint32_t count = 3 + dice.below(23);
  std::vector<std::uint32_t> order(count);
  std::iota(order.begin(), order.end(), 0);
  for (std::uint32_t i = 1; i < count; ++i) std::swap(order[i], order[dice.below(i + 1)]);
  std::set<std::pair<std::uint32_t, std::uint32_t>> links;
  std::vector<std::uint32_t> depth(count);
  for (std::uint32_t i = 1; i < count; ++i) {
    const std::uint32_t other = seed % 3 == 0 ? dice.below(i) : i - 1;
    links.insert(std::minmax(order[i], order[other]));
    depth[i] = depth[other] + 1;
  }
  std::uint32_t diameter = std::min(count - 1, 2 * std::ranges::max(depth));
  if (seed % 3 == 2) {
    links.insert(std::minmax(order.front(), order.back()));
    diameter = count / 2;
  }
  TestCluster cluster(
      {.count = count, .latency = 1ms + dice.up_to(150ms), .seed = seed, .factory = factory});
  cluster.run_for(dice.up_to(5s));
  cluster.is_up = [&](std::uint32_t from, std::uint32_t to) {
    return links.contains(std::minmax(from, to));
  };
  cluster.run_for(dice.percent(50) ? dice.up_to(5s) : dice.up_to(200s));
  for (std::uint32_t values = 1 + dice.below(3); values > 0; --values)
    cluster.publish(dice.below(count));
  return outcome(cluster, convergence_bound(cluster.setup.options, count, diameter));
}

// Overwrites all soft state of a node, including the queues of entries.
inline void scramble(rounds::Rounds& node, std::uint32_t count, Time now, Dice& dice) {
  const auto duration = [&] {
    return dice.percent(20) ? Duration() : dice.up_to(dice.percent(80) ? 2s : 2h);
  };
  const auto time = [&] { return now + duration() - duration(); };
  const auto timer = [&] { return dice.percent(40) ? timing::never : time(); };
  const auto id = [&] { return NodeId{dice.below(count)}; };
  const auto flag = [&] { return dice.percent(50); };
  const auto ids = [&] { return flag() ? std::vector<NodeId>() : std::vector<NodeId>{id(), id()}; };
  auto [peers, hub, follower] = node.soft_state();
  std::erase_if(peers.peers, [&](const auto&) { return dice.percent(20); });
  for (auto& [peer_id, peer] : peers.peers) {
    peer = {RoundTrip(duration()),
            duration(),
            time(),
            now - duration(),
            time(),
            id(),
            static_cast<rounds::Peer::Role>(dice.below(3)),
            timer(),
            timer(),
            time(),
            static_cast<rounds::Peer::Health>(dice.below(3)),
            static_cast<rounds::Peer::Replies>(dice.below(2)),
            static_cast<rounds::Peer::Gather>(dice.below(2)),
            now - duration()};
  }
  peers = {peers.peers, id(),    ids(),       ids(),      ids(),
           time(),      timer(), dice.next(), id(),       now - duration(),
           duration(),  flag(),  flag(),      duration(), now - duration()};
  hub = {{},
         flag(),
         flag(),
         timer(),
         timer(),
         duration(),
         dice.below(5),
         {duration(), duration(), duration()},
         now - duration(),
         dice.next(),
         ids(),
         {},
         {time()},
         {duration(), timer(), flag(), flag()}};
  follower = {{},      {},          {duration(), duration(), dice.below(5), duration()},
              time(),  dice.next(), time(),
              timer(), timer(),     timer()};
}

// Load, loss, duplicates, reordering, cuts and restarts. `disturb` runs between the steps.
inline void run_chaos(TestCluster& cluster, int steps, Duration step,
                      const std::function<void(std::uint32_t)>& disturb) {
  Dice& dice = cluster.dice;
  const std::uint32_t count = cluster.setup.count;
  cluster.setup.jitter = dice.up_to(300ms);
  cluster.setup.loss_percent = dice.below(20);
  cluster.setup.duplicate_percent = dice.below(20);
  for (int i = 0; i < steps; ++i) {
    const std::uint32_t node = dice.below(count);
    if (dice.percent(70)) cluster.publish(dice.below(count), dice.below(100));
    if (dice.percent(3)) cluster.isolate(node);
    if (dice.percent(3)) cluster.heal();
    if (dice.percent(3)) cluster.start(node);
    disturb(node);
    cluster.run_for(dice.up_to(step));
  }
  cluster.heal();
  cluster.setup.loss_percent = 0;
}

inline Config random_setup(std::uint64_t seed) {
  Dice dice(seed);
  Config setup{.count = 2 + dice.below(7), .has_journals = dice.percent(50), .seed = seed};
  if (dice.percent(30)) setup.options.fan_out = 1 + dice.below(3);
  if (dice.percent(30)) setup.options.budget = {105ms, 105ms};
  if (dice.percent(30)) setup.options.message_size_max = 200;
  if (dice.percent(40)) setup.options.message_allowance = 1U << dice.below(14);
  return setup;
}

// Nothing is lost, and no gap is reported, whatever happens to the soft state.
inline std::string check_scrambled_state(std::uint64_t seed) {
  TestCluster cluster(random_setup(seed));
  const std::uint32_t count = cluster.setup.count;
  const auto disturb = [&](std::uint32_t node) {
    scramble(dynamic_cast<rounds::Rounds&>(cluster.at(node)), count, cluster.now, cluster.dice);
    cluster.tick(node);
  };
  run_chaos(cluster, 200, 200ms, disturb);
  std::string wrong = outcome(cluster, convergence_bound(cluster.setup.options, count, 1));
  return wrong.empty() && cluster.gap_count() > 0 ? "a gap without a drop" : wrong;
}

// With a small log, each value is delivered once and in order, or lies in a gap.
inline std::string check_retention(std::uint64_t seed) {
  Config setup = random_setup(seed);
  setup.options.retention = seed % 2 == 0 ? Retention{.age_max = 3s} : Retention{.bytes_max = 3000};
  TestCluster cluster(setup);
  run_chaos(cluster, 300, 400ms, [](std::uint32_t) {});
  std::string wrong = outcome(cluster, convergence_bound(setup.options, setup.count, 1));
  cluster.run_for(10s);
  for (std::uint32_t node = 0; node < setup.count && wrong.empty(); ++node) {
    if (cluster.at(node).status(cluster.now).retained_bytes > 3000)
      wrong = "the log exceeds its limit";
  }
  return wrong;
}

// A value that only its origin holds outlives the retention.
inline std::string check_own_entries_are_kept(std::uint64_t seed) {
  Config setup = random_setup(seed);
  setup.options.retention.age_max = 1s;
  setup.count = 2;
  TestCluster cluster(setup);
  cluster.isolate(1);
  cluster.publish(seed % 2);
  cluster.run_for(30s);
  cluster.heal();
  std::string wrong = outcome(cluster, convergence_bound(setup.options, 2, 1));
  return wrong.empty() && cluster.gap_count() > 0 ? "the only copy of a value was dropped" : wrong;
}

// However long a node is cut off, it delivers each value or reports its exact gap, also when an
// exchange lists only a few of the many origins.
inline std::string check_horizon(std::uint64_t seed) {
  Config setup = random_setup(seed);
  setup.has_journals = true;
  setup.options.retention.horizon = 60s;
  setup.options.listed_origins_max = 1 + seed % 8;
  TestCluster cluster(setup);
  for (int phase = 0; phase < 4; ++phase) {
    run_chaos(cluster, 20, 1s, [](std::uint32_t) {});
    cluster.isolate(cluster.dice.below(setup.count));
    cluster.publish(cluster.dice.below(setup.count));
    cluster.run_for(cluster.dice.up_to(240s));
  }
  cluster.heal();
  std::string wrong = outcome(cluster, convergence_bound(setup.options, setup.count, 1));
  const auto has_unknown_gap = [](const Node& node) { return node.unknown_gaps > 0; };
  if (wrong.empty() && std::ranges::any_of(cluster.nodes, has_unknown_gap)) return "a false fork";
  return wrong;
}

}  // namespace bruit::core::test_cluster
