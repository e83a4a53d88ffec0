// The queue that all messages between nodes share if the network has a capacity.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "workbench/network/simulated_network.h"

namespace bruit::workbench::shared_queue_test {
namespace {

using testing::ElementsAre;
using Seen = SimulatedNetwork::Seen;

// A message takes 10 ms to pass the queue, and then travels for 100 ms.
TestOptions limited() {
  TestOptions options = three_nodes(NetworkModel::ideal, 100);
  options.environment.capacity = 100;
  return options;
}

TEST(SharedQueue, DelaysAMessageByThoseOfOtherLinks) {
  SimulatedNetwork net(limited());
  net.send(0, n0, n1, "a");
  net.send(0, n2, n0, "b");
  net.send(5, n1, n2, "c");
  net.send(50, n1, n2, "d");
  net.run_until(1000);
  EXPECT_THAT(net.delivered,
              ElementsAre(Seen("a", 110), Seen("b", 120), Seen("c", 130), Seen("d", 160)));
}

TEST(SharedQueue, DoesNotDelayClients) {
  SimulatedNetwork net(limited());
  net.send(0, n0, n1, "a");
  net.send(0, c0, n2, "request");
  net.send(0, n2, c0, "reply");
  net.run_until(1000);
  EXPECT_THAT(net.delivered, ElementsAre(Seen("request", 0), Seen("reply", 0), Seen("a", 110)));
}

TEST(SharedQueue, StopsDuringAStallOfAllLinks) {
  SimulatedNetwork net(limited());
  net.conditions.stalls.push_back({});
  net.send(0, n0, n1, "a");
  net.send(0, n2, n0, "b");
  net.run_until(500);
  net.conditions.stalls.clear();
  net.network.end_stall(at(500));
  net.run_until(1000);
  EXPECT_THAT(net.delivered, ElementsAre(Seen("a", 610), Seen("b", 620)));
}

TEST(SharedQueue, EmptiesAtOnceWhenItsLimitIsLifted) {
  SimulatedNetwork net(limited());
  for (const char* text : {"a", "b", "c"}) net.send(0, n0, n1, text);
  net.run_until(15);
  net.conditions.capacity = 0;
  net.network.reschedule_shared_queue(at(15));
  net.run_until(1000);
  EXPECT_THAT(net.delivered, ElementsAre(Seen("a", 110), Seen("b", 115), Seen("c", 115)));
}

TEST(SharedQueue, PrecedesASlowLinkAndCountsTheLatencyOnce) {
  const auto arrival = [](const TestOptions& options) {
    SimulatedNetwork net(options);
    net.conditions.set_rate({.links = {{0}, {1}}, .bytes_per_second = 1000});
    net.send(0, n0, n1, "a");
    net.run_until(1000);
    return net.delivered.at(0).second;
  };
  EXPECT_EQ(arrival(limited()), arrival(three_nodes(NetworkModel::ideal, 100)) + 10);
}

}  // namespace
}  // namespace bruit::workbench::shared_queue_test
