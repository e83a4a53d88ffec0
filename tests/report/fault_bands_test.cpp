// Faults as stretches of time: each ends with what undoes it.
#include "bruit/report/fault_bands.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bruit::workbench::report::fault_bands_test {
namespace {

using std::chrono::duration_cast;
using std::chrono::seconds;
using testing::ElementsAre;

// "from-to kind", seconds.
std::vector<std::string> bands(std::vector<std::pair<int, std::string>> lines, int over = 100) {
  RunRecord record;
  record.options = {{"latency_ms", 100}, {"latency_distribution", "constant"}};
  for (auto& [at, text] : lines) record.faults.push_back({seconds(at), std::move(text)});
  record.faults_over = seconds(over);
  std::vector<std::string> shown;
  for (const auto& band : fault_bands(record)) {
    shown.push_back(fmt::format("{}-{} {}", duration_cast<seconds>(band.from).count(),
                                duration_cast<seconds>(*band.to).count(), band.kind));
  }
  return shown;
}

TEST(FaultBands, APartitionEndsWhenItIsHealedOrReplaced) {
  EXPECT_THAT(
      bands(
          {{1, "partition one n0 drop n1"}, {3, "partition majority n0,n1 drop n2"}, {9, "heal"}}),
      ElementsAre("1-3 partition", "3-9 partition"));
}

TEST(FaultBands, WhatConcernsOneNodeEndsForThatNode) {
  EXPECT_THAT(bands({{1, "kill n2"},
                     {2, "kill n3"},
                     {4, "restart n2"},
                     {5, "pause n1"},
                     {6, "resume n1"},
                     {8, "restart n3"}}),
              ElementsAre("1-4 kill", "2-8 kill", "5-6 pause"));
}

TEST(FaultBands, ADiskIsBadUntilItIsAsUsualAndAKillEndsWhateverItKept) {
  EXPECT_THAT(bands({{1, "disk n1 full"},
                     {2, "kill n2 keeping 3"},
                     {3, "disk n1 usual"},
                     {4, "wipe n2"},
                     {5, "restart n2"}}),
              ElementsAre("1-3 disk", "2-5 kill", "4-5 wipe"));
}

TEST(FaultBands, ASettingIsInForceUntilTheNextOfItsKind) {
  EXPECT_THAT(bands({{1, "loss 0.05"},
                     {2, "loss 0.5"},
                     {3, "loss 0"},
                     {4, "clock n1 -200ppm"},
                     {5, "clock n2 +100ppm"},
                     {7, "clock n1 +0ppm"}},
                    9),
              ElementsAre("1-2 loss", "2-3 loss", "4-7 clock", "5-9 clock"));
}

TEST(FaultBands, ALatencyIsInForceUntilItIsThatOfTheRun) {
  EXPECT_THAT(bands({{1, "latency constant 1s"},
                     {2, "latency constant 500ms"},
                     {4, "latency constant 100ms"},
                     {5, "latency uniform 100ms"}},
                    9),
              ElementsAre("1-2 latency", "2-4 latency", "5-9 latency"));
}

TEST(FaultBands, ALatencyOfAllLinksEndsThoseOfSingleLinks) {
  EXPECT_THAT(bands({{1, "latency n0 <-> n1 constant 3s"},
                     {2, "latency n0 -> n2 constant 1s"},
                     {3, "latency n0 -> n2 constant 100ms"},
                     {4, "latency constant 100ms"}},
                    9),
              ElementsAre("1-4 latency", "2-3 latency"));
}

TEST(FaultBands, ACutEndsWhenTheLastOfItsLinksIsMended) {
  EXPECT_THAT(bands({{1, "cut n0 -> n1"}, {2, "cut n3 <-> n4"}, {3, "mend n3 <-> n4"}}, 7),
              ElementsAre("1-7 cut", "2-3 cut"));
  EXPECT_THAT(bands({{1, "cut n0 <-> n1,n2"},
                     {2, "mend n1 -> n0"},
                     {3, "mend n2 -> n0"},
                     {4, "mend n0 -> n1,n2"}},
                    7),
              ElementsAre("1-4 cut"));
}

TEST(FaultBands, WhoIsKilledIsFrozenNoLonger) {
  EXPECT_THAT(bands({{1, "pause n1"}, {2, "kill n1"}, {4, "restart n1"}}),
              ElementsAre("1-2 pause", "2-4 kill"));
}

TEST(FaultBands, AStallEndsByItself) {
  EXPECT_THAT(bands({{1, "stall 2s"}, {2, "stall n0 <-> n1,n2 4s"}, {8, "stall 5s"}}, 9),
              ElementsAre("1-3 stall", "2-6 stall", "8-9 stall"));
}

// Runs of echo end with their load: nobody says then that the faults are over.
TEST(FaultBands, NoneIsLongerThanTheRun) {
  RunRecord record;
  record.faults = {{seconds(1), "stall 2s"}, {seconds(5), "stall 1h"}};
  record.messages.push_back({.sent = seconds(8), .ended = seconds(9)});
  const auto found = fault_bands(record);
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].to, seconds(3));
  EXPECT_EQ(found[1].to, std::nullopt);
}

TEST(FaultBands, ASingleMessageIsLostAtOnceDoubledUntilItsCopyComesAndHeldUntilItsRelease) {
  EXPECT_THAT(bands({{1, "lose n0 -> n1 message 3"},
                     {2, "double n0 -> n1 message 4 after 2s"},
                     {3, "hold n0 -> n1 message 5"},
                     {4, "hold n0 -> n1 message 6"},
                     {5, "release n0 -> n1 message 5"}},
                    9),
              ElementsAre("1-1 lose", "2-4 double", "3-5 hold", "4-9 hold"));
}

TEST(FaultBands, AStartOfJepsensNemesisLastsUntilItsStop) {
  EXPECT_THAT(bands({{1, "start"},
                     {2, "start [:isolated {}]"},
                     {4, "stop"},
                     {5, "stop :healed"},
                     {7, "start"}},
                    9),
              ElementsAre("1-4 start", "7-9 start"));
}

TEST(FaultBands, WhatMaelstromsNemesisDoesIsKnown) {
  EXPECT_THAT(bands({{1, "start-partition :majority"},
                     {2, "start-partition [:isolated {}]"},
                     {6, "stop-partition nil"}}),
              ElementsAre("1-2 start-partition", "2-6 start-partition"));
}

// "kill 1-3" for each band, if Jepsen's nemesis invokes and completes one operation each second.
std::vector<std::string> bands_of_nemesis(const std::vector<std::string>& operations) {
  RunRecord record;
  Duration at{};
  for (const std::string& text : operations) {
    at += std::chrono::seconds(1);
    record.faults.push_back({at, text, true});
    record.faults.push_back({at + std::chrono::milliseconds(1), text, true});
  }
  std::vector<std::string> found;
  const auto second = [](Duration time) { return std::to_string(time / std::chrono::seconds(1)); };
  for (const FaultBand& band : fault_bands(record))
    found.push_back(band.kind + " " + second(band.from) + "-" + (band.to ? second(*band.to) : ""));
  return found;
}

TEST(FaultBands, OfJepsenEndUnderTheirOwnNames) {
  using Texts = std::vector<std::string>;
  EXPECT_EQ(bands_of_nemesis({"kill :one", "pause :all", "start :all", "resume", "start", "kill"}),
            (Texts{"kill 1-3", "pause 2-4", "kill 6-"}));
  EXPECT_EQ(bands_of_nemesis({"kill-db", "kill-pd", "start-pd", "restart-db", "resume"}),
            (Texts{"kill-db 1-4", "kill-pd 2-3"}));
  EXPECT_EQ(bands_of_nemesis({"kill", "start", "start", "stop"}), (Texts{"kill 1-2", "start 3-4"}));
  EXPECT_EQ(bands_of_nemesis({"check-clock-offsets", "bump-clock", "reset-clock"}),
            (Texts{"bump-clock 2-3"}));
}

}  // namespace
}  // namespace bruit::workbench::report::fault_bands_test
