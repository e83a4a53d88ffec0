#include "bruit/serve/frontier.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <boost/json.hpp>

#include "bruit/serve/live_request.h"

namespace bruit::serve::frontier_test {
namespace {

namespace json = boost::json;

json::value frontier(const std::string& request) {
  return json::parse(run_frontier(parse_live_request(request)));
}

double cost(const json::value& point) { return point.at("msgs_per_op").to_number<double>(); }
double latency(const json::value& point) { return point.at("latency_ms").to_number<double>(); }

TEST(Frontier, RoundsCostsLessTheMoreTimeItHas) {
  const auto result = frontier(R"({"nodes": 9, "rate": 100, "latency_ms": 20})");
  EXPECT_EQ(result.at("strategy"), "rounds");
  const auto& points = result.at("points").as_array();
  ASSERT_GE(points.size(), 5U);
  EXPECT_GT(cost(points.front()), 5 * cost(points.back()));
  for (std::size_t i = 0; i < points.size(); ++i) {
    // The first values travel before anybody has measured how far it is: 100 ms are assumed then.
    const double budget = points[i].at("setting_ms").to_number<double>();
    EXPECT_LE(latency(points[i]), std::max(budget, 100.0)) << i;
    EXPECT_GE(latency(points[i]), latency(points[i == 0 ? 0 : i - 1])) << i;
  }
}

TEST(Frontier, ReachesTheUsualDeadlineOnAFastNetwork) {
  const auto result = frontier(R"({"nodes": 5, "rate": 100, "latency_ms": 1})");
  EXPECT_GE(result.at("points").as_array().back().at("setting_ms").to_number<double>(), 600);
  EXPECT_GE(latency(result.at("bound").as_array().back()), 600);
}

TEST(Frontier, HasTheLeastThatAnyProtocolNeeds) {
  const auto result = frontier(R"({"nodes": 25, "rate": 100, "latency_ms": 100})");
  const auto& bound = result.at("bound").as_array();
  ASSERT_GT(bound.size(), 20U);
  EXPECT_NEAR(latency(bound.front()), 100, 0.001);
  EXPECT_NEAR(cost(bound.front()), 12, 0.001);
  for (std::size_t i = 1; i < bound.size(); ++i) EXPECT_LE(cost(bound[i]), cost(bound[i - 1]));
}

// A flood is then done before the mean latency has passed.
TEST(Frontier, CallsNothingImpossibleIfLatenciesVary) {
  for (const std::string varies : {"uniform", "exponential"}) {
    const auto result =
        frontier(R"({"strategy": "flood", "rate": 1, "distribution": ")" + varies + "\"}");
    EXPECT_LT(latency(result.at("points").as_array().front()), 100) << varies;
    EXPECT_TRUE(result.at("bound").as_array().empty()) << varies;
  }
}

// What was chosen for one run says nothing of the network.
TEST(Frontier, DoesNotDependOnFaultsBudgetAndLengthOfTheLoad) {
  const auto plain = frontier(R"({"nodes": 5, "strategy": "batched-tree"})");
  EXPECT_EQ(plain, frontier(R"({"nodes": 5, "strategy": "batched-tree", "faults": "chaos",
                                "seconds": 3, "flush_ms": 7, "max_latency_ms": 50})"));
}

TEST(Frontier, OfAStrategyWithoutSettingsIsOnePoint) {
  const auto result = frontier(R"({"nodes": 5, "strategy": "flood"})");
  const auto& points = result.at("points").as_array();
  ASSERT_EQ(points.size(), 1U);
  EXPECT_FALSE(points[0].as_object().contains("setting_ms"));
  EXPECT_NEAR(latency(points[0]), 100, 1);
}

}  // namespace
}  // namespace bruit::serve::frontier_test
