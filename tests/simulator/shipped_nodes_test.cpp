// The shipped node, with its lines and its codec, against the strategy as an object: both say the
// same at the same times, whatever befalls them.
#include <gtest/gtest.h>

#include <cstdint>
#include <tuple>
#include <vector>

#include "bruit/simulator/simulation_batch.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench::shipped_nodes_test {
namespace {

// When which node sent something to which.
class Sendings final : public EventLog {
 public:
  using Sending = std::tuple<Time, std::uint32_t, std::uint32_t>;

  void on_sent(const Packet& packet) override {
    if (!packet.between_servers()) return;
    all.emplace_back(packet.sent_at, packet.source.index(), packet.destination.index());
  }
  std::vector<Sending> all;
};

SimulationOptions on(const char* challenge, std::uint64_t seed) {
  const Challenge& preset = *find_challenge(challenge);
  SimulationOptions options{.test = preset.options, .strategy = {}};
  options.strategy.rounds.budget = preset.budget;
  options.test.seed = seed;
  return options;
}

struct Case {
  const char* challenge;
  bool chaos;
};

class ShippedNode : public testing::TestWithParam<Case> {};

TEST_P(ShippedNode, SaysWhatItsStrategySays) {
  for (std::uint64_t seed = 0; seed < 3; ++seed) {
    SimulationOptions options = on(GetParam().challenge, seed);
    if (GetParam().chaos) options.test.faults.kinds.merge(chaos());
    Sendings object;
    const SimulationResult plain = simulate(options, &object);
    options.host = host_shipped_nodes;
    Sendings shipped;
    const SimulationResult whole = simulate(options, &shipped);
    EXPECT_TRUE(whole.passed()) << describe_failure(whole);
    EXPECT_EQ(shipped.all.size(), object.all.size()) << seed;
    EXPECT_TRUE(shipped.all == object.all) << seed;
    EXPECT_EQ(whole.propagation, plain.propagation) << seed;
    EXPECT_EQ(whole.counters.sent, plain.counters.sent) << seed;
    EXPECT_EQ(whole.invariants.pending_worst, plain.invariants.pending_worst) << seed;
  }
}

INSTANTIATE_TEST_SUITE_P(Simulation, ShippedNode,
                         testing::Values(Case{"3b", false}, Case{"3c", true}, Case{"3e", false},
                                         Case{"3e", true}),
                         [](const auto& test) {
                           return std::string(test.param.challenge) +
                                  (test.param.chaos ? "Chaos" : "");
                         });

}  // namespace
}  // namespace bruit::workbench::shipped_nodes_test
