// What the compiler cannot check of the table of faults.
#include "bruit/workbench/faults/fault_kinds.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <stdexcept>

#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::fault_kinds_test {
namespace {

TEST(FaultKinds, HaveNamesAndStreamsOfTheirOwn) {
  std::set<std::uint64_t> streams;
  for (const FaultRow& row : fault_rows()) {
    EXPECT_EQ(find_fault_kind(row.name), row.kind) << row.name;
    if (!row.synonym.empty()) {
      EXPECT_EQ(find_fault_kind(row.synonym), row.kind) << row.name;
    }
    EXPECT_TRUE(row.random.stream == 0 || streams.insert(row.random.stream).second) << row.name;
  }
  EXPECT_EQ(find_fault_kind(" Crash "), FaultKind::kill);
  EXPECT_EQ(find_fault_kind(""), std::nullopt);
}

TEST(FaultKinds, StandOnlyForKindsThatAreGenerated) {
  for (const FaultRow& row : fault_rows()) {
    EXPECT_NE(row_of(row.random.as.value_or(FaultKind::loss)).random.help, "") << row.name;
    EXPECT_NE(row_of(row.hunted.as.value_or(FaultKind::loss)).hunted.key, "") << row.name;
  }
}

TEST(FaultKinds, EachSelectedKindGivesFaultsThatAScheduleCanHold) {
  for (const FaultRow& row : fault_rows()) {
    if (row.random.help.empty()) continue;
    TestOptions options;
    options.faults.interval = std::chrono::seconds(2);
    if (row.hosts != FaultHosts::sandbox)
      options.environment.journal_sync = std::chrono::milliseconds(1);
    EXPECT_FALSE(is_selected(row.kind, options.faults)) << row.name;
    select_fault(row.kind, options.faults);
    EXPECT_TRUE(is_selected(row.kind, options.faults)) << row.name;
    const Scenario scenario = generate_faults(options);
    EXPECT_FALSE(scenario.faults.empty()) << row.name;
    const std::string text = to_text(scenario, options.load.nodes);
    EXPECT_EQ(
        parse_scenario(text, {.nodes = options.load.nodes, .time_limit = options.load.time_limit}),
        scenario)
        << row.name;
  }
}

TEST(FaultKinds, AKindWhoseDrawHasAnEndRecurs) {
  Random random(1, 1);
  for (const FaultRow& row : fault_rows()) {
    if (row.draw == nullptr) continue;
    const bool has_end = row.draw({random, 3, [] { return 0U; }}).end.has_value();
    EXPECT_EQ(row.random.recurs, has_end && !row.random.help.empty()) << row.name;
    EXPECT_EQ(row.hunted.occurs_in_phases, has_end && !row.hunted.key.empty()) << row.name;
  }
}

TEST(FaultKinds, KillsHaveTwoDistributionsThatATestCanCombine) {
  FaultOptions faults;
  select_nemesis(FaultKind::kill, faults);
  select_nemesis(FaultKind::partition, faults);
  EXPECT_TRUE(faults.has(FaultKind::kill) && is_nemesis(FaultKind::kill, faults));
  EXPECT_FALSE(is_selected(FaultKind::kill, faults));
  EXPECT_TRUE(is_selected(FaultKind::partition, faults));
  select_fault(FaultKind::kill, faults);
  EXPECT_TRUE(is_selected(FaultKind::kill, faults) && is_nemesis(FaultKind::kill, faults));
  clear_nemesis(faults);
  EXPECT_EQ(faults.kinds, (FaultSettings{{FaultKind::kill, {}}}));
}

TEST(FaultKinds, AValueReplacesTheDefaultAndZeroRemovesTheKind) {
  FaultOptions faults;
  select_fault(FaultKind::loss, faults);
  EXPECT_EQ(probability_of(FaultKind::loss, faults), usual_loss);
  select_fault(FaultKind::loss, faults, 0.5);
  EXPECT_EQ(probability_of(FaultKind::loss, faults), 0.5);
  select_fault(FaultKind::loss, faults, 0.0);
  EXPECT_FALSE(faults.has(FaultKind::loss));
}

}  // namespace
}  // namespace bruit::workbench::fault_kinds_test
