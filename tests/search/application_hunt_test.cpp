// The stages and the controls of a search in an application that is a function of the test.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "bruit/search/aims/strike.h"
#include "bruit/workbench/faults/has_fault.h"
#include "instant_jobs.h"
#include "workbench/judge/judged_application.h"

namespace bruit::workbench::application_test::search {
namespace {

using Action = StrikeSegment::Action;
using hunt_test::has;
using Loss = ChangeRecord::Loss;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

// The load posts one order, which api writes to db in a transaction.
Observations usual_run() {
  Observations seen{.link_effects = {1, 1, 1, 1, 1, 1},
                    .application = {.setup_length = 1s, .load_length = 10ms, .judged_at = 2s}};
  const auto add = [&](HostLink link, const char* label) {
    const std::uint64_t order = seen.packets.size() + 1;
    const Duration sent = std::chrono::milliseconds(order);
    seen.packets.push_back({.at = sent + 1ms,
                            .from = link.from,
                            .to = link.to,
                            .size = 9,
                            .is_reply = link.from > link.to,
                            .words = label,
                            .sent = sent,
                            .connection = link.from + link.to,
                            .order = order,
                            .label = label});
  };
  add({step_host, api}, "POST /orders");
  add({api, db}, "INSERT");
  add({db, api}, "OK");
  add({api, db}, "COMMIT");
  add({db, api}, "OK");
  add({api, step_host}, "201 Created");
  seen.packets.push_back({.at = 8ms, .from = db, .to = api, .kind = PacketRecord::Kind::accept});
  seen.segments.requests = {{"POST /orders", 1, 1, 1ms, 6ms, 201}};
  return seen;
}

// The load then reads the order, and api asks db for it.
void add_read(Observations& seen) {
  for (const std::size_t i : {0U, 1U, 2U, 5U}) {
    PacketRecord packet = seen.packets.at(i);
    packet.order += 10;
    packet.sent += 10ms;
    packet.at += 10ms;
    if (!packet.is_reply) packet.words = packet.label = i == 0 ? "GET /orders" : "SELECT";
    seen.packets.push_back(packet);
  }
  seen.application.load_length = 20ms;
  seen.segments.requests.push_back({"GET /orders", 1, 11, 11ms, 16ms, 200, false, true});
}

// It returns the message of the failed check, or nothing.
using Bug = std::function<std::string(const HuntCase&)>;

class ApplicationHunt : public testing::Test {
 public:
  HuntResult search(const Bug& bug) {
    tests.clear();
    hunt_test::InstantJobs jobs([](const HuntCase&) { return TestOutcome::Kind::passed; });
    jobs.places = places;
    jobs.amend = [&](const HuntCase& test, TestRecord& record) {
      tests.push_back(test);
      record = {.seen = seen, .repeatability = {.is_repeatable = true}};
      if (!test.scenario.faults.empty()) record.seen.application.judged_at = 40s;
      const auto* const strike = find_fault<StrikeSegment>(test.scenario);
      if (has<OverlapRequests>(test) ||
          (strike != nullptr && step_of(*strike).kind == FaultKind::race)) {
        record.seen.segments.race = {seen.segments.requests.front()};
      }
      if (strike != nullptr && strike->has_many_copies()) {
        record.seen.segments.burst = {seen.segments.requests.front()};
      }
      if (const std::string message = bug(test); !message.empty()) {
        record.verdict.findings = {
            {.kind = kind, .severity = Severity::violation, .text = {message}, .message = message}};
      }
      if (amend) amend(test, record);
    };
    return hunt({.workload = Workload::application,
                 .faults = kinds,
                 .seed = 1,
                 .virtual_time = true,
                 .sockets = true,
                 .has_real_threads = false,
                 .has_directories = true,
                 .application = std::make_shared<const Application>(application),
                 .shard = shard},
                limits, jobs);
  }

  // Of the tests of a clean round, as in "kill middle db".
  std::vector<std::string> aims() {
    search([](const HuntCase&) { return ""; });
    std::vector<std::string> all;
    for (const HuntCase& test : tests) {
      if (test.aims.empty()) continue;
      const Aim& aim = test.aims.back();
      all.push_back(std::string(row_of(aim.kind).name) + " " +
                    std::string(name_of(aim.site.place)) + " " + aim.site.service +
                    (aim.site.group.empty() ? "" : " " + aim.site.group));
    }
    return all;
  }

  static std::string note_of(const HuntResult& result) {
    const auto note = result.progress.remarks.notes.find("control");
    return note == result.progress.remarks.notes.end() ? "" : note->second.first;
  }

  Application application = application_with("version = 2\nblind-check = 'accept'");
  Observations seen = usual_run();
  std::vector<FaultKind> kinds{FaultKind::kill, FaultKind::partition, FaultKind::late,
                               FaultKind::race, FaultKind::idle,      FaultKind::fragment};
  HuntLimits limits{.search_is_over = [] { return false; }, .stop = {}, .ends_after_round = true};
  std::string kind = "check-failed";
  std::function<void(const HuntCase&, TestRecord&)> amend;
  std::size_t places = 1;
  Shard shard;
  std::vector<HuntCase> tests;
};

bool kills(const HuntCase& test, std::uint32_t host) {
  return std::ranges::any_of(test.scenario.faults, [host](const TimedFault& timed) {
    return is_one_of<Kill>(timed.fault) && node_of(timed.fault) == host;
  });
}

TEST_F(ApplicationHunt, EachServiceHasAnOutageFirstAndThenTheStagesTakeTurns) {
  const std::vector<std::string> all = aims();
  EXPECT_EQ(all.front(), "kill middle db");
  EXPECT_THAT(std::vector(all.begin(), all.begin() + 4), Contains("kill middle api"));
  std::set<SearchStage> early;
  constexpr std::size_t first_pass = 12;
  constexpr std::size_t one_turn = 10;
  for (std::size_t i = 0; i < first_pass + one_turn; ++i) early.insert(tests.at(i).stage);
  EXPECT_THAT(early, ElementsAre(SearchStage::pilot, SearchStage::opening, SearchStage::races,
                                 SearchStage::aimed, SearchStage::setup));
}

TEST_F(ApplicationHunt, TheFirstPassHasEachKindOnceOnEachService) {
  kinds.append_range(std::vector{FaultKind::stop, FaultKind::burst, FaultKind::between});
  search([](const HuntCase&) { return ""; });
  std::set<std::pair<FaultKind, std::string>> struck;
  bool has_repeated = false;
  for (const HuntCase& test : tests) {
    if (test.aims.empty() || test.aims.back().site.service == all_services) continue;
    const Site& site = test.aims.back().site;
    if (site.service == step_host_name || (site.place == StrikePlace::packet && !has_repeated))
      continue;
    const bool is_new = struck.emplace(test.aims.back().kind, test.aims.back().site.service).second;
    EXPECT_FALSE(is_new && has_repeated) << row_of(test.aims.back().kind).name;
    has_repeated = has_repeated || !is_new;
  }
  EXPECT_EQ(struck.size(), 12);
}

// Of the first six tests, which belong to the first pass.
std::vector<std::string> early_aims_at_packets(std::vector<std::string> aims) {
  aims.resize(6);
  std::erase_if(aims, [](const std::string& aim) { return !aim.contains(" packet "); });
  return aims;
}

TEST_F(ApplicationHunt, TheFirstPassPausesAServiceBetweenItsReadAndItsWrite) {
  kinds = {FaultKind::pause};
  add_read(seen);
  seen.disks.syncs = {{db, 5ms, 5ms, true, {}, "fsync()", "log"}};  // at the COMMIT
  EXPECT_THAT(early_aims_at_packets(aims()).front(), "pause packet api db>api OK to INSERT");
}

TEST_F(ApplicationHunt, TheFirstPassKillsAServiceThatIsHandedWork) {
  kinds = {FaultKind::kill};
  add_read(seen);
  PacketRecord wait = seen.packets.at(1);
  PacketRecord job = seen.packets.at(4);
  wait.connection = job.connection = 9;
  wait.at = wait.sent = -1s;
  job.words = "JOB";
  job.sent = seen.packets.at(8).at;  // when the SELECT has arrived on another connection
  job.at = job.sent + 1500us;
  seen.packets.insert(seen.packets.begin() + 10, job);
  seen.packets.insert(seen.packets.begin(), wait);
  EXPECT_THAT(early_aims_at_packets(aims()).front(), HasSubstr("kill packet api db>api JOB"));
}

TEST_F(ApplicationHunt, AWriteIsLateBeforeOtherRequests) {
  kinds = {FaultKind::late};
  add_read(seen);
  for (const auto& [at, request] : {std::pair(3ms, "INSERT"), std::pair(5ms, "COMMIT")}) {
    seen.disks.syncs = {{db, at, at, true, {}, "fsync()", "log"}};
    EXPECT_EQ(aims().front(), std::string("late segment db api>db ") + request);
  }
}

// The INSERT and its reply, on another connection and with the request sent at this time.
std::vector<PacketRecord> further_write(Observations& seen, Duration sent, std::uint64_t order) {
  std::vector packets{usual_run().packets.at(1), usual_run().packets.at(2)};
  seen.disks.syncs.push_back({db, sent + 1ms, sent + 1ms, true, {}, "fsync()", "log"});
  for (PacketRecord& packet : packets) {
    packet.connection = 9;
    packet.order = order++;
    packet.sent = sent;
    packet.at = sent += 1ms;
  }
  return packets;
}

TEST_F(ApplicationHunt, AReplyIsLateEarlyIfAConcurrentWriteCanOvertakeIt) {
  kinds = {FaultKind::late};
  add_read(seen);
  seen.disks.syncs = {{db, 5ms, 5ms, true, {}, "fsync()", "log"}};
  seen.packets.insert_range(seen.packets.end() - 1, further_write(seen, 14ms, 14));
  EXPECT_EQ(aims().at(1), "late segment api db>api OK to SELECT");
  const auto reads_first = [&] {
    const std::vector<std::string> all = aims();
    return std::ranges::find(all, "late segment db api>db SELECT") <
           std::ranges::find(all, "late segment db api>db COMMIT");
  };
  EXPECT_FALSE(reads_first());
  seen.segments.requests.push_back({"PUT /orders", 2, 17, 12ms, 17ms, 200});
  EXPECT_TRUE(reads_first());
}

TEST_F(ApplicationHunt, TheFirstPassHoldsTheReplyToAReadWhileItsNeighbourWrites) {
  kinds = {FaultKind::kill, FaultKind::race};
  add_read(seen);
  std::vector<std::string> early = aims();
  early.resize(6);
  EXPECT_THAT(early, Contains(testing::AllOf(HasSubstr("race pair"),
                                             HasSubstr("reversed while db>api SELECT"))));
}

TEST_F(ApplicationHunt, TheFirstPassKillsAServiceAtTheMiddleWriteOfItsStart) {
  kinds = {FaultKind::kill};
  for (const Duration sent : {-10ms, -20ms, -30ms}) {
    seen.packets.insert_range(seen.packets.begin(), further_write(seen, sent, 0));
  }
  std::vector<std::string> early = aims();
  early.resize(5);
  EXPECT_THAT(early, Contains("kill setup api between writes"));
  const auto test = std::ranges::find(tests, SearchStage::setup, &HuntCase::stage);
  EXPECT_EQ(test->scenario.faults.front().at, setup_origin + 1s - 19ms);
}

TEST_F(ApplicationHunt, AFaultThatAnotherStandsInForWaitsForTheSecondRound) {
  const std::vector<std::string> deferred{"pause packet db api>db COMMIT",
                                          "stop packet db api>db COMMIT",
                                          "kill send db db>api OK to INSERT"};
  kinds = {FaultKind::pause, FaultKind::stop};
  EXPECT_THAT(aims(), testing::IsSupersetOf({deferred[0], deferred[1]}));
  kinds.append_range(std::vector{FaultKind::kill, FaultKind::partition});
  seen.disks.syncs = {{db, 5ms, 5ms, true, {}, "fsync()", "log"}};
  const std::vector<std::string> first = aims();
  EXPECT_THAT(first, Not(Contains(testing::AnyOfArray(deferred))));
  EXPECT_THAT(first, Contains("kill send db db>api OK to COMMIT"));
  limits.ends_after_round = false;
  limits.tests_max = 3 * tests.size();
  EXPECT_THAT(aims(), testing::IsSupersetOf(deferred));
}

TEST_F(ApplicationHunt, AFindingOmitsTheLogLinesOfPassingTestsWithItsKindOfFault) {
  kinds = {FaultKind::kill, FaultKind::partition};
  amend = [](const HuntCase& test, TestRecord& record) {
    std::vector<QuotedLine>& log = record.verdict.story.log;
    if (has<Kill>(test)) log = {{"1 s", "db", "redo starts at 0/15A8"}, {.host = "db"}};
    if (has<CutLinks>(test) || kills(test, api))
      log.append_range(std::vector<QuotedLine>{{"2 s", "api", "no reply"}, {.host = "api"}});
  };
  const HuntResult result =
      search([](const HuntCase& test) { return kills(test, api) ? "lost" : ""; });
  EXPECT_THAT(result.find.value().outcome.log,
              testing::EndsWith("faults:\n    2 s  api: no reply  [repeated later]"));
}

TEST_F(ApplicationHunt, AServiceGetsOnlyTheKindsThatItsFileLists) {
  application.hosts[db].faults = {FaultKind::partition};
  EXPECT_THAT(aims(), testing::IsSupersetOf({"partition isolate db", "kill middle api"}));
  EXPECT_TRUE(std::ranges::none_of(tests, [](const HuntCase& test) { return kills(test, db); }));
  application.hosts[db].faults->clear();
  EXPECT_THAT(aims(), Contains("race request api test>api POST order while api>db COMMIT"));
  for (const HuntCase& test : tests) {
    EXPECT_THAT(schedule_of(test), Not(testing::ContainsRegex("(cut|late|kill) [^\n]*db")));
  }
}

TEST_F(ApplicationHunt, ShardsDivideTheAimsOfARound) {
  const auto named_aims = [&] {
    std::vector<std::string> all = aims();
    std::erase_if(
        all, [](const std::string& aim) { return aim.contains(" gap ") || aim.contains(" end "); });
    return all;
  };
  const std::vector<std::string> whole = named_aims();
  std::vector<std::string> parts;
  for (shard = {0, 4}; shard.index < shard.count; ++shard.index) {
    parts.append_range(named_aims());
    EXPECT_FALSE(search([](const HuntCase&) { return ""; }).is_inconclusive());
  }
  EXPECT_THAT(parts, testing::UnorderedElementsAreArray(whole));
}

TEST_F(ApplicationHunt, OnlyAServiceThatAnotherCallsHasErrorsAProxyAndAMove) {
  kinds = {FaultKind::kill, FaultKind::refuse, FaultKind::new_address};
  seen.packets.at(0).can_be_refused = seen.packets.at(1).can_be_refused = true;
  seen.packets.push_back({.from = api, .to = db, .kind = PacketRecord::Kind::connect});
  seen.packets.push_back({.from = step_host, .to = api, .kind = PacketRecord::Kind::connect});
  const std::vector<std::string> all = aims();
  EXPECT_THAT(std::vector(all.begin(), all.begin() + 6),
              testing::IsSupersetOf({"refuse errors db", "kill proxy db", "new-address move db"}));
  EXPECT_THAT(all, Not(Contains(testing::ContainsRegex("(errors|proxy|move) api"))));
}

TEST_F(ApplicationHunt, ABurstCountsOnlyIfItsCopiesPassInTurnAndShrinksToTheFewest) {
  kinds = {FaultKind::burst};
  const auto search_with = [&](const char* in_turn) {
    return search([=](const HuntCase& test) {
      const auto* const burst = find_fault<StrikeSegment>(test.scenario);
      if (burst == nullptr || burst->copies < 7) return "";
      return burst->action == Action::in_turn ? in_turn : "the pool is empty";
    });
  };
  const HuntCase shrunk = search_with("").find.value().test;
  EXPECT_EQ(find_fault<StrikeSegment>(shrunk.scenario)->copies, 7);
  const HuntResult excused = search_with("too many orders");
  EXPECT_FALSE(excused.find);
  EXPECT_THAT(note_of(excused), HasSubstr("in turn"));
}

TEST_F(ApplicationHunt, ARoundRunsWhatItHasPlannedHoweverManyTestsRunAtOnce) {
  const HuntResult result = search([](const HuntCase&) { return ""; });
  for (const StageProgress& stage : result.progress.stages) EXPECT_EQ(stage.tests, stage.planned);
  EXPECT_EQ(result.progress.runs, result.progress.rounds.size);
  EXPECT_FALSE(result.is_inconclusive());
  const std::vector<std::string> alone = aims();
  places = 5;
  EXPECT_EQ(aims(), alone);
}

TEST_F(ApplicationHunt, EachKindOfReplyHasAnOutageAndADelayBeforeOtherPacketsHaveAFault) {
  kinds = {FaultKind::kill, FaultKind::stop, FaultKind::pause, FaultKind::partition};
  std::vector<std::string> struck;
  for (const std::string& aim : aims()) {
    if (!aim.contains(" packet ")) continue;
    const bool is_outage = aim.starts_with("kill") || aim.starts_with("stop");
    struck.push_back((is_outage ? "down" : "delay") + aim.substr(aim.rfind(' ')) +
                     (!aim.contains(" to ") ? "" : " reply"));
  }
  constexpr std::size_t of_first_pass = 2;
  struck.resize(of_first_pass + 6);
  EXPECT_THAT(struck, testing::Each(testing::EndsWith(" reply")));
  EXPECT_THAT(struck,
              testing::IsSupersetOf({"down INSERT reply", "delay INSERT reply", "down COMMIT reply",
                                     "delay COMMIT reply", "down POST reply", "delay POST reply"}));
}

TEST_F(ApplicationHunt, EachGroupOfSegmentsIsLateAndEachCallOfARequestIsHeld) {
  EXPECT_THAT(aims(), testing::IsSupersetOf(
                          {"late segment db api>db COMMIT", "late segment api db>api OK to INSERT",
                           "race request api test>api POST order",
                           "race request api test>api POST order while api>db COMMIT",
                           "idle rest -", "idle rest - forget", "fragment whole -"}));
}

TEST_F(ApplicationHunt, OnlyAConnectionThatARestHasClosedIsRaced) {
  EXPECT_THAT(aims(), Not(Contains("idle rest db close api")));
  seen.segments.closing_links = {{db, api}};
  EXPECT_THAT(aims(), Contains("idle rest db close api"));
}

TEST_F(ApplicationHunt, ALoadWithNothingToCopyIsNotInconclusive) {
  seen.segments.requests.clear();
  const HuntResult result = search([](const HuntCase&) { return ""; });
  EXPECT_EQ(result.progress.rounds.request_groups, 0);
  EXPECT_FALSE(result.is_inconclusive());
}

TEST_F(ApplicationHunt, TheFileCanSpareSetup) {
  EXPECT_THAT(aims(), Contains("kill setup db"));
  application.has_setup_faults = false;
  EXPECT_THAT(aims(), Not(Contains(HasSubstr(" setup "))));
}

TEST_F(ApplicationHunt, TheCheckIsTriedOnceWithoutItsServices) {
  application = application_with("version = 2");
  amend = [](const HuntCase& test, TestRecord& record) {
    if (!test.application.checks_without_services) return;
    record.verdict.findings = {{"blind-check", Severity::doubt, {"It tests nothing."}}};
  };
  EXPECT_TRUE(search([](const HuntCase&) { return ""; }).has_flawed_tests());
  EXPECT_EQ(std::ranges::count(tests, SearchStage::blind, &HuntCase::stage), 1);
}

TEST_F(ApplicationHunt, AHostIsCrashedAgainWhereAFaultHasShownSomethingNew) {
  amend = [](const HuntCase& test, TestRecord& record) {
    if (!kills(test, db)) return;
    record.seen.application.load_length = 31s;
    record.seen.disks.syncs = {{api, 2s, 2s, true, {}, "fsync()", "backlog"}};
  };
  EXPECT_THAT(aims(), Contains(HasSubstr("kill again api")));
}

TEST_F(ApplicationHunt, TheOneTruncationAmongManyChangesIsStruckFirstAndTheRestIsReported) {
  kinds = {FaultKind::kill};
  for (int i = 0; i < 300; ++i) {
    const std::string path{static_cast<char>('a' + i % 26), static_cast<char>('a' + i / 26)};
    seen.disks.changes.push_back({db, 1ms + i * 10us, 0, i == 250 ? "open()" : "write()", path,
                                  i == 250 ? Loss::truncation : Loss::none});
  }
  const std::vector<std::string> all = aims();
  const auto first = std::ranges::find_if(
      all, [](const std::string& aim) { return aim.starts_with("kill change"); });
  EXPECT_THAT(*first, HasSubstr("open()"));
  const auto struck_changes = [&] {
    const HuntResult result = search([](const HuntCase&) { return ""; });
    const auto& reach = result.progress.rounds.reach;
    const auto changes = std::ranges::find(reach, "changes of files", &RoundProgress::Reach::what);
    EXPECT_EQ(changes->all, 300);
    return changes->struck;
  };
  const std::uint64_t in_one_round = struck_changes();
  EXPECT_LT(in_one_round, 100);
  limits.ends_after_round = false;
  limits.tests_max = 2 * tests.size() + 5;
  EXPECT_GE(struck_changes(), in_one_round + 20);
}

TEST_F(ApplicationHunt, EverySyncIsStruckIfThereAreFew) {
  kinds = {FaultKind::power_cut};
  const auto struck_of = [&](int count) {
    seen.disks.syncs.clear();
    for (int i = 0; i < count; ++i) {
      seen.disks.syncs.push_back({db, 1ms + i * 10us, 1ms + i * 10us, true, {}, "fsync()", "log"});
    }
    return std::ranges::count_if(aims(),
                                 [](const auto& aim) { return aim.starts_with("power-cut sync"); });
  };
  EXPECT_EQ(struck_of(50), 50);
  EXPECT_EQ(struck_of(100), struck_of(200));
}

TEST_F(ApplicationHunt, ACommandGetsBothFullDisksAndKillsBeforeAnyPowerCut) {
  application = application::parse_application("version = 2\nload = 'l'\ncheck = 'c'\n");
  kinds = {FaultKind::power_cut, FaultKind::kill, FaultKind::disk_full};
  seen = {.disks = {.changes = {{step_host, 1ms, 1, "write()", "out"}}},
          .application = {.load_length = 10ms}};
  const std::vector<std::string> all = aims();
  EXPECT_TRUE(std::ranges::is_sorted(all, {}, [](const std::string& aim) { return aim.front(); }));
  EXPECT_LT(tests.at(1).scenario.faults.back().at, 2ms);
  EXPECT_GT(tests.at(2).scenario.faults.back().at, 10ms);
  EXPECT_THAT(std::vector(all.begin(), all.begin() + 2), testing::Each(HasSubstr("disk-full")));
}

TEST_F(ApplicationHunt, AFaultIsBlamedAfterAControlThatCountsAsNoTest) {
  limits.shrinking_tests_max = 0;
  const HuntResult result =
      search([](const HuntCase& test) { return kills(test, db) ? "lost" : ""; });
  EXPECT_TRUE(result.find.value().has_control);
  EXPECT_EQ(result.find->found_after, 2);
  EXPECT_EQ(result.progress.controls, 1);
}

TEST_F(ApplicationHunt, AFailureThatOnlyNeedsTimeHasNoFault) {
  const HuntResult result = search([](const HuntCase& test) {
    const bool is_late = has<Kill>(test) || test.application.check_at >= 25s;
    return is_late ? "the token has expired" : "";
  });
  EXPECT_THAT(result.find.value().test.scenario.faults, IsEmpty());
  EXPECT_GE(result.find->test.application.check_at, 25s);
  EXPECT_LT(result.find->test.application.check_at, 40s);
}

TEST_F(ApplicationHunt, AFailureThatOnlyNeedsItsSeedHasNoFault) {
  kinds = {FaultKind::drift};
  const HuntResult result = search(
      [&](const HuntCase& test) { return test.seed == tests.front().seed ? "" : "unlucky"; });
  EXPECT_THAT(result.find.value().test.scenario.faults, IsEmpty());
  EXPECT_FALSE(result.find->test.application.check_at);
}

TEST_F(ApplicationHunt, AControlThatFailsOtherwiseExcusesNothing) {
  const HuntResult result = search([](const HuntCase& test) {
    return has<Kill>(test) ? "lost" : test.application.check_at ? "expired" : "";
  });
  EXPECT_TRUE(has<Kill>(result.find.value().test));
}

TEST_F(ApplicationHunt, ASetupThatCannotBeRepeatedIsOnlyANote) {
  kind = "start-timeout";
  const auto is_struck = [](const HuntCase& test) {
    return has<Kill>(test) && test.scenario.faults.front().precedes_load();
  };
  EXPECT_TRUE(search([&](const HuntCase& test) { return is_struck(test) ? "409" : ""; }).find);
  const HuntResult result = search([&](const HuntCase& test) {
    return is_struck(test) || test.application.repeats_setup ? "409" : "";
  });
  EXPECT_FALSE(result.find);
  EXPECT_THAT(note_of(result), HasSubstr("`setup` cannot be repeated"));
}

TEST_F(ApplicationHunt, ARaceCountsOnlyIfBothOrdersPass) {
  for (const Action also : {Action::race, Action::copy_first, Action::copy_last}) {
    const HuntResult result = search([also](const HuntCase& test) {
      const auto* const strike = find_fault<StrikeSegment>(test.scenario);
      return strike != nullptr && (strike->action == Action::race || strike->action == also)
                 ? "two orders"
                 : "";
    });
    EXPECT_EQ(result.find.has_value(), also == Action::race);
    EXPECT_EQ(note_of(result).empty(), also == Action::race);
  }
}

TEST_F(ApplicationHunt, NeighbouringRequestsOverlapWhileEachCallAndReplyOfEitherIsHeld) {
  add_read(seen);
  const std::string pair = "race pair api test>api POST order then GET order";
  EXPECT_THAT(aims(), testing::IsSupersetOf({pair, pair + " while api>db COMMIT",
                                             pair + " while db>api INSERT",
                                             pair + " reversed while db>api SELECT"}));
  seen.segments.requests.back().needs_previous_reply = true;
  EXPECT_THAT(aims(), Not(Contains(HasSubstr(" pair "))));
  EXPECT_EQ(search([](const HuntCase&) { return ""; }).progress.rounds.unraced.dependent_pairs, 1);
}

TEST_F(ApplicationHunt, AnOverlapCountsOnlyIfItsStepPassesInBothOrdersAndNeitherIsVoid) {
  add_read(seen);
  kinds = {FaultKind::race};
  const auto is_found_despite = [&](bool is_reversed, const Verdict::Finding& finding) {
    amend = [&](const HuntCase& test, TestRecord& record) {
      const auto* const overlap = find_fault<OverlapRequests>(test.scenario);
      if (overlap == nullptr || !overlap->is_apart) return;
      record.verdict.findings.clear();
      if (overlap->is_reversed == is_reversed) record.verdict.findings = {finding};
    };
    return search([](const HuntCase& test) { return has<OverlapRequests>(test) ? "stale" : ""; })
        .find.has_value();
  };
  for (const bool is_reversed : {false, true}) {
    EXPECT_TRUE(is_found_despite(is_reversed, {"load-failed", Severity::violation, {"404"}}));
    EXPECT_FALSE(is_found_despite(is_reversed, {"check-failed", Severity::violation, {"other"}}));
    EXPECT_FALSE(is_found_despite(is_reversed, {"void-overlap", Severity::note, {"void"}}));
  }
}

TEST_F(ApplicationHunt, ARequestThatIsTooLargeToRaceIsNamed) {
  seen.segments.requests.front().is_too_large = true;
  EXPECT_THAT(search([](const HuntCase&) { return ""; }).progress.rounds.unraced.too_large,
              ElementsAre("POST /orders"));
}

TEST_F(ApplicationHunt, EachKindOfRequestBetweenServicesIsRefusedAndEachServiceLosesPower) {
  kinds = {FaultKind::refuse, FaultKind::quiet_power_cut};
  seen.packets.at(0).begins_http_request = seen.packets.at(1).begins_http_request = true;
  EXPECT_THAT(aims(), testing::UnorderedElementsAre("refuse call db api>db INSERT",
                                                    "quiet-power-cut quiet api",
                                                    "quiet-power-cut quiet db"));
}

TEST_F(ApplicationHunt, EachKindOfStatementIsLateAlthoughTheirFirstWordsAgree) {
  kinds = {FaultKind::late};
  seen.packets.at(3).label = "INSERT";
  const std::size_t count = aims().size();
  seen.packets.at(1).statement = 1;
  seen.packets.at(3).statement = 3;
  EXPECT_EQ(aims().size(), count + 2);
}

TEST_F(ApplicationHunt, CompetingSegmentsAreLateAgainInTheOrderOfAnotherSeed) {
  kinds = {FaultKind::late};
  const auto bug = [&](const HuntCase& test) {
    return has<StrikeSegment>(test) && test.seed != tests.front().seed ? "stale" : "";
  };
  EXPECT_FALSE(search(bug).find);
  seen.packets.at(1).sent = seen.packets.at(0).sent;
  const HuntResult alike = search(bug);
  EXPECT_FALSE(alike.find);
  EXPECT_TRUE(alike.progress.rounds.has_rival_segments);
  amend = [&](const HuntCase& test, TestRecord& record) {
    if (test.seed != tests.front().seed)
      std::swap(record.seen.packets.at(0), record.seen.packets.at(1));
  };
  EXPECT_TRUE(search(bug).find);
}

TEST_F(ApplicationHunt, AServerErrorThatTheBaselineHasTooIsNoFinding) {
  kinds = {FaultKind::late};
  kind = "server-error";
  const auto bug = [](const HuntCase& test) {
    return has<StrikeSegment>(test) ? "GET /a got status 500" : "";
  };
  EXPECT_TRUE(search(bug).find);
  amend = [](const HuntCase& test, TestRecord& record) {
    if (test.has_schedule()) return;
    record.verdict.findings = {{.kind = "server-error", .message = "GET /a got status 500"}};
  };
  EXPECT_FALSE(search(bug).find);
}

template <typename Kind>
std::ptrdiff_t count_in(const HuntCase& test) {
  return std::ranges::count_if(test.scenario.faults, is_one_of<Kind>, &TimedFault::fault);
}

TEST_F(ApplicationHunt, ALeakIsFoundByASeriesOfOutagesAndShrinksToTheFewest) {
  kinds = {FaultKind::kill};
  const HuntResult result = search([](const HuntCase& test) {
    return kills(test, db) && count_in<RunLoad>(test) >= 6 ? "the pool is empty" : "";
  });
  EXPECT_EQ(count_in<Kill>(result.find.value().test), 7);
}

TEST_F(ApplicationHunt, ALeakOnErrorsShrinksToTheFewestLoads) {
  kinds = {FaultKind::refuse};
  seen.packets.at(1).can_be_refused = true;
  const HuntResult result = search([](const HuntCase& test) {
    return has<RefuseRequests>(test) && count_in<RunLoad>(test) >= 4 ? "the pool is empty" : "";
  });
  EXPECT_EQ(count_in<RunLoad>(result.find.value().test), 4);
  EXPECT_EQ(count_in<RefuseRequests>(result.find->test), 2);
}

TEST_F(ApplicationHunt, ALoadThatCannotBeRepeatedRunsOnceInASeries) {
  kinds = {FaultKind::kill};
  const HuntResult clean =
      search([](const HuntCase& test) { return has<RunLoad>(test) ? "two rows" : ""; });
  EXPECT_FALSE(clean.find);
  EXPECT_THAT(note_of(clean), HasSubstr("The load cannot be repeated"));
  const HuntResult leak = search([](const HuntCase& test) {
    if (has<RunLoad>(test)) return "two rows";
    return count_in<Kill>(test) >= 5 ? "no descriptor is left" : "";
  });
  EXPECT_THAT(leak.find.value().outcome.why, HasSubstr("no descriptor"));
}

TEST_F(ApplicationHunt, ARestCountsOnlyIfTheLoadRepeatsAndTheTestDoesNotExpire) {
  const auto rests = [](const HuntCase& test, Duration least) {
    const auto* const repeat = find_fault<RepeatLoad>(test.scenario);
    return repeat != nullptr && repeat->rest >= least;
  };
  const HuntResult stale =
      search([&](const HuntCase& test) { return rests(test, 60s) ? "a" : ""; });
  EXPECT_FALSE(rests(stale.find.value().test, 80s));
  const HuntResult once = search([&](const HuntCase& test) { return rests(test, 0s) ? "a" : ""; });
  EXPECT_FALSE(once.find);
  EXPECT_THAT(note_of(once), HasSubstr("The load cannot be repeated"));
  const HuntResult expires = search([&](const HuntCase& test) {
    return rests(test, 60s) ? "401 for the load" : test.application.check_at ? "401" : "";
  });
  EXPECT_FALSE(expires.find);
  EXPECT_THAT(note_of(expires), HasSubstr("The test expires"));
}

TEST_F(ApplicationHunt, ALateSegmentShrinksToAboutTheLeastDelay) {
  const HuntResult result = search([](const HuntCase& test) {
    const auto* const late = find_fault<StrikeSegment>(test.scenario);
    return late != nullptr && late->action == Action::late && late->delay >= 12ms ? "early" : "";
  });
  const Duration delay = find_fault<StrikeSegment>(result.find.value().test.scenario)->delay;
  EXPECT_GE(delay, 12ms);
  EXPECT_LE(delay, 15ms);
}

std::string two_bugs(const HuntCase& test) {
  const std::string number = std::to_string(test.scenario.faults.size() + test.seed);
  if (has<CutLinks>(test)) return "order " + number + " is doubled";
  return has<Kill>(test) ? "order " + number + " is lost" : "";
}

TEST_F(ApplicationHunt, KeepGoingCountsEachBugOnce) {
  limits.keep_going = true;
  EXPECT_EQ(search(two_bugs).other_finds.size(), 1);
}

TEST_F(ApplicationHunt, IgnoringOneBugReportsTheOtherAndIgnoringBothQuotesThem) {
  for (const char* word : {"lost", "doubled"}) {
    const HuntFind find = search(two_bugs).find.value();
    EXPECT_THAT(find.outcome.why, HasSubstr(word));
    limits.policy.ignored.push_back(identity_of(*find.outcome.failures.begin()));
  }
  const HuntResult result = search(two_bugs);
  EXPECT_FALSE(result.find);
  std::set<std::string> faults;
  for (const auto& [identity, failure] : result.progress.ignored_failures) {
    EXPECT_THAT(failure.gist, HasSubstr("order"));
    faults.insert(failure.faults.begin(), failure.faults.end());
  }
  EXPECT_THAT(faults, ElementsAre("kill", "partition"));
}

TEST_F(ApplicationHunt, ATestThatFailsWithoutFaultsIsNoFindingAndCannotBeIgnored) {
  limits.policy.ignored = {"check-failed"};
  const HuntResult result = search([](const HuntCase&) { return "broken"; });
  EXPECT_FALSE(result.find);
  EXPECT_THAT(result.progress.why_unchecked, HasSubstr("must pass without faults"));
}

}  // namespace
}  // namespace bruit::workbench::application_test::search
