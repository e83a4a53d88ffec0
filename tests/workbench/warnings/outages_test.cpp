// Outages: when a node was down or could not write, by what the test did to it.
#include "bruit/workbench/warnings/outages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "checkers/history_builder.h"

namespace bruit::workbench::outages_test {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;

struct OutagesTest : testing::Test {
  void at(int second, const Fault& fault) { faults.on_fault(fault, Time{seconds(second)}); }

  // From and to, seconds since the first operation, which came after one.
  static std::vector<std::pair<double, double>> times(const std::vector<Outage>& outages) {
    std::vector<std::pair<double, double>> times;
    for (const Outage& outage : outages) {
      times.emplace_back(std::chrono::duration<double>(outage.from).count(),
                         std::chrono::duration<double>(outage.to).count());
    }
    return times;
  }
  std::vector<std::pair<double, double>> of_nodes() const {
    return times(outages_of(faults, Time{seconds(1)}).of_nodes);
  }
  std::vector<std::pair<double, double>> of_disks() const {
    return times(outages_of(faults, Time{seconds(1)}).of_disks);
  }

  // Whether they explain that process 1 got this from n1 instead of a read.
  bool explain(int asked, int ended, const Edn& error) const {
    HistoryBuilder builder;
    builder.at(seconds(asked)).invoke_read(1);
    builder.at(seconds(ended)).append(OpType::fail, {1}, "read", Nil{});
    History history = builder.history();
    history.ops.back().error = error;
    return explain_failures(outages_of(faults, Time{}), "read", history,
                            Cluster{.nodes = 2, .concurrency = 2});
  }

  FaultStretches faults{FaultState(TestOptions{})};
};

TEST_F(OutagesTest, WhoWasKilledHearsItsClientsASecondAfterItsRestart) {
  at(2, Kill{1});
  at(4, Pause{0});
  at(5, Restart{1});
  at(6, Resume{0});
  EXPECT_THAT(of_nodes(), ElementsAre(std::pair(1, 5), std::pair(3, 5)));
}

TEST_F(OutagesTest, WhoWasKilledFrozenIsThereAfterItsRestart) {
  at(2, Pause{1});
  at(3, Kill{1});
  at(4, Pause{1});
  at(5, Restart{1});
  faults.on_faults_over(Time{seconds(60)});
  EXPECT_THAT(of_nodes(), ElementsAre(std::pair(1, 2), std::pair(2, 5)));
}

TEST_F(OutagesTest, ADiskIsBadUntilItIsAsUsualAndWipedUntilTheNodeRestarts) {
  at(2, SetDisk{0, {.full = true}});
  at(3, SetDisk{0, {.slower_by = seconds(1)}});
  at(4, WipeDisk{1});
  at(5, SetDisk{0, {}});
  at(6, Kill{1});
  at(7, Restart{1});
  EXPECT_THAT(of_disks(), ElementsAre(std::pair(1, 3), std::pair(2, 5), std::pair(3, 7)));
}

TEST_F(OutagesTest, ExplainThatAClientWaitedInVainForANodeThatWasDownMeanwhile) {
  at(10, Kill{1});
  at(20, Restart{1});
  const Edn timeout = Edn::keyword("net-timeout");
  EXPECT_FALSE(explain(2, 7, timeout));
  EXPECT_TRUE(explain(6, 11, timeout));
  EXPECT_TRUE(explain(12, 17, timeout));
  EXPECT_FALSE(explain(30, 35, timeout));
  EXPECT_FALSE(explain(12, 17, EdnVector{{Edn::keyword("crash"), "no"}})) << "an answer";
}

}  // namespace
}  // namespace bruit::workbench::outages_test
