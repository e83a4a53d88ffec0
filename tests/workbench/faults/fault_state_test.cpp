// What is broken, fault by fault, and who can still talk with whom.
#include "bruit/workbench/faults/fault_state.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace bruit::workbench::fault_state_test {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;

using Component = std::vector<std::uint32_t>;

struct FaultStateTest : testing::Test {
  static TestOptions five_nodes() {
    TestOptions options;
    options.load.nodes = numbered_nodes(5);
    options.environment.latency = milliseconds(100);
    return options;
  }

  // Returns whether anything came of it.
  bool apply(const Fault& fault) { return state.apply(fault, now); }

  FaultState state{five_nodes()};
  Time now{};
};

TEST_F(FaultStateTest, AllNodesAreTogetherAtFirst) {
  EXPECT_FALSE(state.is_faulty());
  EXPECT_FALSE(state.is_broken());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3, 4}));
}

TEST_F(FaultStateTest, APartitionMakesTwoPartsUntilItHeals) {
  EXPECT_TRUE(state.concerns_components(StartPartition{}));
  EXPECT_FALSE(state.concerns_components(StopPartition{}));
  apply(StartPartition{PartitionShape::majority, {{2, 3, 4}, {2, 3, 4}, {0, 1}, {0, 1}, {0, 1}}});
  EXPECT_TRUE(state.is_broken());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1}, Component{2, 3, 4}));
  EXPECT_TRUE(state.concerns_components(StopPartition{}));
  apply(StopPartition{});
  EXPECT_FALSE(state.is_faulty());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3, 4}));
}

TEST_F(FaultStateTest, ANewPartitionReplacesTheOld) {
  apply(StartPartition{PartitionShape::one, {{1, 2, 3, 4}, {0}, {0}, {0}, {0}}});
  apply(StartPartition{PartitionShape::one, {{4}, {4}, {4}, {4}, {0, 1, 2, 3}}});
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3}, Component{4}));
}

TEST_F(FaultStateTest, AMajoritiesRingIsConnectedThroughOthers) {
  // Each hears its two neighbours on either side of the ring, and not the two others.
  apply(StartPartition{PartitionShape::majorities_ring, {{2, 3}, {3, 4}, {0, 4}, {0, 1}, {1, 2}}});
  EXPECT_TRUE(state.is_broken());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3, 4}));
}

TEST_F(FaultStateTest, ALinkThatWorksInOneDirectionConnectsNobody) {
  apply(CutLinks{{{4}, {0, 1, 2, 3}, false}});
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3}, Component{4}));
  apply(MendLinks{{{4}, {2}, false}});
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3, 4}));
  EXPECT_TRUE(state.is_broken());  // three directions are still cut
  apply(MendLinks{{{0, 1, 3}, {4}, true}});
  EXPECT_FALSE(state.is_broken());
}

TEST_F(FaultStateTest, CutLinksOutliveAPartition) {
  apply(CutLinks{{{4}, {0, 1, 2, 3}, true}});
  apply(StartPartition{PartitionShape::one, {{1, 2, 3, 4}, {0}, {0}, {0}, {0}}});
  apply(StopPartition{});
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3}, Component{4}));
}

TEST_F(FaultStateTest, CuttingTwiceIsMendedAtOnce) {
  apply(CutLinks{{{0}, {1}, false}});
  apply(CutLinks{{{0}, {1}, false}});
  apply(MendLinks{{{0}, {1}, false}});
  EXPECT_FALSE(state.is_broken());
}

TEST_F(FaultStateTest, DeadAndFrozenNodesAreInNoPart) {
  apply(Kill{1});
  apply(Pause{3});
  EXPECT_TRUE(state.is_broken());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 2, 4}));
  apply(Restart{1});
  apply(Resume{3});
  EXPECT_FALSE(state.is_broken());
}

TEST_F(FaultStateTest, ACutToAServiceIsAFaultThatPartsNoNodes) {
  apply(CutLinks{{{0}, {5}, true}});  // behind the nodes: lin-kv
  EXPECT_TRUE(state.is_faulty());
  EXPECT_FALSE(state.is_broken());
  apply(MendLinks{{{0}, {5}, true}});
  EXPECT_FALSE(state.is_faulty());
}

TEST_F(FaultStateTest, NothingComesOfAFaultThatANodeHasOrCannotHave) {
  for (const Fault& fault : {Fault(Restart{1}), Fault(Resume{1})}) EXPECT_FALSE(apply(fault));
  EXPECT_TRUE(apply(Pause{1}));
  EXPECT_FALSE(apply(Pause{1}));
  EXPECT_TRUE(apply(Kill{1}));
  for (const Fault& fault : {Fault(Kill{1}), Fault(Pause{1}), Fault(Resume{1})}) {
    EXPECT_FALSE(apply(fault));
  }
  EXPECT_TRUE(apply(Restart{1}));
}

TEST_F(FaultStateTest, WhoDiesFrozenIsNotFrozenInTheNextLife) {
  apply(Pause{1});
  apply(Kill{1});
  apply(Pause{1});  // the dead cannot be frozen
  apply(Restart{1});
  EXPECT_FALSE(state.is_broken());
}

TEST_F(FaultStateTest, StalledLinksAreCutForAsLongAsTheLastStallLasts) {
  const StallLinks one{Links{{4}, {0, 1, 2, 3}, true}, milliseconds(300)};
  const StallLinks all{{}, milliseconds(300)};
  apply(one);
  EXPECT_TRUE(state.is_broken());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3}, Component{4}));
  now += milliseconds(100);
  apply(all);
  EXPECT_EQ(state.components().size(), 5U);
  now += milliseconds(200);
  EXPECT_EQ(state.end_stall(now), one);
  EXPECT_EQ(state.end_stall(now), std::nullopt);
  EXPECT_EQ(state.components().size(), 5U);
  now += milliseconds(100);
  EXPECT_EQ(state.end_stall(now), all);
  EXPECT_FALSE(state.is_faulty());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3, 4}));
}

TEST_F(FaultStateTest, AMessageThatIsHeldIsAFaultUntilItIsReleased) {
  apply(LoseMessage{{0, 1, 1}});
  EXPECT_FALSE(state.is_faulty());
  apply(HoldMessage{{0, 1, 2}});
  apply(ReleaseMessage{{0, 1, 3}});  // another one, which was not held
  EXPECT_TRUE(state.is_faulty());
  EXPECT_FALSE(state.is_broken());
  apply(ReleaseMessage{{0, 1, 2}});
  EXPECT_FALSE(state.is_faulty());
}

TEST_F(FaultStateTest, FaultsThatCutNothingOffAreFaultsAllTheSame) {
  for (const Fault& fault :
       {Fault(SetLoss{0.1}), Fault(SetDuplication{0.1}), Fault(SetReordering{0.1, milliseconds(1)}),
        Fault(SetLatency{{}, {LatencyDistribution::constant, milliseconds(200)}}),
        Fault(SetClockRate{0, 5})}) {
    FaultState fresh{five_nodes()};
    EXPECT_FALSE(fresh.concerns_components(fault));
    fresh.apply(fault, now);
    EXPECT_TRUE(fresh.is_faulty());
    EXPECT_TRUE(fresh.is_in_force(fault));
    EXPECT_FALSE(fresh.is_broken());
    fresh.end_all();
    EXPECT_FALSE(fresh.is_faulty());
  }
  // As it was is no fault.
  apply(SetLatency{{}, {LatencyDistribution::constant, milliseconds(100)}});
  EXPECT_FALSE(state.is_faulty());
}

TEST_F(FaultStateTest, TheEndOfFaultsEndsAllOfThem) {
  apply(CutLinks{{{0}, {1}, false}});
  apply(Kill{2});
  apply(SetLoss{1});
  state.end_all();
  EXPECT_FALSE(state.is_faulty());
  EXPECT_THAT(state.components(), ElementsAre(Component{0, 1, 2, 3, 4}));
}

}  // namespace
}  // namespace bruit::workbench::fault_state_test
