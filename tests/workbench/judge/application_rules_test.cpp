// Each kind of finding about an application's steps, services and assertions.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bruit/workbench/record/failure_key.h"
#include "judged_application.h"

namespace bruit::workbench::application_test {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;
using testing::Not;
using testing::Pair;

constexpr const char* db_crashes = "0.5s kill db\n2s restart db\n";

TEST(ApplicationSteps, ATestWhoseStepsPassHasNoFinding) {
  EXPECT_THAT(Judged{.faults = db_crashes}.verdict().findings, IsEmpty());
}

TEST(ApplicationSteps, ACutIsToldByItsFirstLossRatherThanByARequestOnAnotherLink) {
  Judged test{.faults = "0.5s cut api <-> db\n2s mend api <-> db\n"};
  test.fail_check("error: no such order");
  const auto attempt = [](Duration at, std::uint32_t from, std::uint32_t to) {
    return PacketRecord{
        .at = at, .from = from, .to = to, .kind = PacketRecord::Kind::connect, .is_lost = true};
  };
  test.seen.packets = {{.at = 400ms, .from = step_host, .to = db, .size = 6, .words = "COMMIT"},
                       attempt(450ms, api, db),
                       attempt(550ms, step_host, db),
                       attempt(3s, api, db)};
  EXPECT_THAT(test.violations()["check-failed"],
              HasSubstr("db had not answered the request \"COMMIT\" of test."));
  test.seen.packets.back().at = 600ms;
  EXPECT_THAT(test.violations()["check-failed"],
              AllOf(HasSubstr("The first loss was a connection attempt from api to db at 0.6"),
                    Not(HasSubstr("COMMIT"))));
}

// A request from api to db, whose body has a segment of its own.
std::string story_of_separate_body(const char* faults, Duration body_at, bool is_lost) {
  Judged test{.faults = faults};
  test.fail_check("error: no such order");
  const PacketRecord head{
      .at = 400ms, .from = api, .to = db, .size = 9, .connection = 1, .label = "PUT /ada"};
  test.seen.packets = {head,
                       {.at = body_at,
                        .from = api,
                        .to = db,
                        .size = 9,
                        .words = "new address",
                        .sent = body_at - 60ms,
                        .connection = 1,
                        .is_lost = is_lost,
                        .order = 1}};
  return test.violations()["check-failed"];
}

TEST(ApplicationSteps, AReplyAtTheFaultHasTheNameOfItsRequest) {
  Judged test{.faults = db_crashes};
  test.fail_check("error: no such order");
  test.seen.packets = {
      {.at = 400ms, .from = db, .to = api, .size = 9, .connection = 1, .label = "BRPOP"},
      {.at = 500ms,
       .from = api,
       .to = db,
       .size = 9,
       .is_reply = true,
       .sent = 499ms,
       .connection = 1,
       .order = 1,
       .label = "a list of 2"}};
  EXPECT_THAT(test.violations()["check-failed"],
              HasSubstr("was \"a list of 2\", in reply to \"BRPOP\"."));
}

TEST(ApplicationSteps, ASeparateBodyHasTheNameOfItsRequest) {
  EXPECT_THAT(story_of_separate_body(db_crashes, 450ms, false),
              HasSubstr("db had not answered the request \"PUT /ada\" of api."));
  EXPECT_THAT(story_of_separate_body(db_crashes, 500ms, false),
              HasSubstr("The packet at that moment was a part of \"PUT /ada\"."));
  EXPECT_THAT(story_of_separate_body(db_crashes, 600ms, false),
              HasSubstr("The request \"PUT /ada\" of api to db came next."));
  EXPECT_THAT(story_of_separate_body(db_crashes, 550ms, false),
              HasSubstr("The request \"PUT /ada\" of api to db was in flight."));
  EXPECT_THAT(story_of_separate_body("0.5s cut api <-> db\n2s mend api <-> db\n", 600ms, true),
              HasSubstr("The first loss was \"PUT /ada\" from api to db"));
}

TEST(ApplicationSteps, AFailedCheckNamesTheFaultItsCommandAndItsWords) {
  Judged test{.faults = db_crashes};
  test.fail_check("2 orders are lost");
  test.record.checks.back().command = "./audit";
  EXPECT_THAT(
      test.violations(),
      ElementsAre(Pair("check-failed",
                       ContainsRegex("^The check failed after db was killed.*for 1.5s.*tried 3 "
                                     "times in 1min.*in `./audit`.*2 orders are lost"))));
}

TEST(ApplicationSteps, ALoadMayFailOnlyAfterAFault) {
  Judged test{.faults = db_crashes};
  test.record.load = failed(0s, "refused");
  EXPECT_THAT(test.violations(), IsEmpty());
  EXPECT_THAT(test.warnings(), ElementsAre(Pair("load-failed", HasSubstr("refused"))));
  for (const Policy& policy : {Policy{.is_strict = true}, Policy{.fails_on = {"load-failed"}}}) {
    test.policy = policy;
    EXPECT_THAT(test.violations(), ElementsAre(Pair("load-failed", HasSubstr("db was killed"))));
  }
  test.policy = {};
  for (const char* faults : {"", "5s kill db\n6s restart db\n"}) {
    test.faults = faults;
    EXPECT_THAT(test.violations(),
                ElementsAre(Pair("load-failed", HasSubstr("without any fault"))));
  }
}

TEST(ApplicationSteps, AStepAtItsLimitNamesTheKeyThatWasSet) {
  Judged test;
  test.record.load = failed(0s, "");
  test.record.load->has_timed_out = true;
  EXPECT_THAT(test.violations()["load-failed"], HasSubstr("raise load-timeout"));
}

TEST(ApplicationSteps, AStepThatHangsOnlyAfterAFaultNeedsNoLongerLimit) {
  Judged test{.faults = db_crashes};
  test.fail_check("");
  test.record.checks.back().has_timed_out = true;
  EXPECT_THAT(test.violations(), ElementsAre(Pair("check-failed", Not(HasSubstr("raise")))));
}

TEST(ApplicationSteps, AReplyOnItsWayHasAnswered) {
  Judged test{.faults = db_crashes};
  test.fail_check("error: no such order");
  test.seen.packets = {
      {.at = 400ms, .from = step_host, .to = api, .size = 6, .words = "ORDER"},
      {.at = 900ms, .from = api, .to = step_host, .size = 2, .is_reply = true, .sent = 450ms}};
  EXPECT_THAT(test.violations()["check-failed"],
              HasSubstr("api had answered the request \"ORDER\""));
  test.seen.packets.back().sent = 550ms;
  EXPECT_THAT(test.violations()["check-failed"], HasSubstr("api had not answered"));
}

TEST(ApplicationSteps, ASeriesOfOutagesIsToldOnce) {
  Judged test;
  for (const std::string second : {"2", "4", "6"}) {
    for (const char* const line : {"s kill db\n", "s load\n", ".5s restart db\n"}) {
      test.faults.append(second).append(line);
    }
    test.record.further_loads.push_back(failed(3s, "refused"));
  }
  test.fail_check("the pool is empty");
  EXPECT_THAT(
      test.violations(),
      ElementsAre(
          Pair("check-failed",
               AllOf(HasSubstr("after db was killed 3 times, and the load ran during the outages."),
                     HasSubstr("The load was repeated 3 times, and failed 3 times.")))));
}

TEST(ApplicationSteps, ACheckThatDidNotRunProvesNothing) {
  Judged test;
  test.record.checks.clear();
  EXPECT_THAT(test.doubts(), ElementsAre(Key("unchecked-history")));
}

TEST(ApplicationSteps, AFailedAttemptIsQuotedAndCanFailTheTest) {
  Judged test;
  test.record.checks = {failed(20s, "3 notes are lost"), passed(30s)};
  EXPECT_THAT(test.doubts(), ElementsAre(Pair("check-repeated", HasSubstr("control ended"))));
  test.record.control_check = failed(30s, "2 notes are lost");
  EXPECT_THAT(test.doubts(), ElementsAre(Pair("check-repeated", HasSubstr("2 notes are lost"))));
  test.record.control_check = passed(30s);
  EXPECT_THAT(test.notes(), ElementsAre(Pair("check-repeated",
                                             ContainsRegex("attempt 2, 10s after.*3 notes are"))));
  test.policy.fails_on = {"check-repeated"};
  EXPECT_THAT(test.violations(), ElementsAre(Pair("check-repeated", HasSubstr("3 notes are"))));
}

TEST(ApplicationSteps, ALongWaitSaysWhetherTheCheckPassesLater) {
  Judged test{.flags = {.waits_for_check = true}};
  test.fail_check("not yet");
  test.record.late_checks = {failed(4h + 20s, "not yet")};
  EXPECT_THAT(test.notes()["late-check"], HasSubstr("still fails 4h after its first attempt"));
  test.record.late_checks = {passed(470s)};
  EXPECT_THAT(test.notes()["late-check"], HasSubstr("recovery-timeout = \"8min\""));
  EXPECT_THAT(test.violations()["check-failed"], HasSubstr("tried 3 times"));
}

TEST(ApplicationSteps, ACheckThatPassesWithoutItsServicesCountsAsTheFileSays) {
  for (const auto& [keys, severity] : {std::pair("", Severity::doubt),
                                       {"blind-check = 'warn'", Severity::warning},
                                       {"blind-check = 'refuse'", Severity::doubt},
                                       {"blind-check = 'accept'", Severity::note}}) {
    Judged test{.keys = keys, .flags = {.checks_without_services = true}};
    EXPECT_THAT(test.all(severity), ElementsAre(Pair("blind-check", HasSubstr("passes")))) << keys;
    test.fail_check("refused");
    EXPECT_EQ(test.verdict().validity(), Validity::valid) << keys;
  }
}

TEST(ApplicationSteps, AnEarlyEndNamesTheFaultAndTheWordsOfItsService) {
  Judged test{.faults = db_crashes,
              .record = {.fatal = FatalRun{api, failed(2s, "lost its lock")}},
              .early_end = EarlyEnd{.reason = "The service api crashed.", .node = api}};
  EXPECT_THAT(test.violations(),
              ElementsAre(Pair(
                  "node-failure",
                  testing::ContainsRegex("^After db was killed[^\n]*, the service api crashed"))));
  EXPECT_EQ(test.verdict().findings.front().message, "api: lost its lock");
  test.early_end->is_timeout = true;
  EXPECT_THAT(test.violations(), ElementsAre(Key("start-timeout")));
}

TEST(ApplicationSteps, OnlyATestWithoutFaultsExplainsItsRefusedConnections) {
  Judged test;
  test.fail_check("refused");
  test.record.connection_hints = {"The name shop did not resolve."};
  EXPECT_THAT(test.violations()["check-failed"], HasSubstr("did not resolve"));
  test.faults = db_crashes;
  EXPECT_THAT(test.violations()["check-failed"], Not(HasSubstr("did not resolve")));
}

TEST(ApplicationSteps, AKillThatMetNoChangeSaysSo) {
  Judged test{.faults = "0.5s kill db before change 3\n2s restart db\n"};
  EXPECT_THAT(test.notes(), ElementsAre(Key("missed-change")));
  test.record.interrupted_calls = {{Time(500ms), db, "before rename() of log"}};
  EXPECT_THAT(test.notes(), IsEmpty());
  test.fail_check("");
  EXPECT_THAT(test.violations()["check-failed"], HasSubstr("killed before rename() of log"));
}

TEST(ApplicationSteps, WhatBecameOfThePrivateFilesIsNoted) {
  Judged test;
  test.record.files.unshared = {"db wrote /data, which api used."};
  EXPECT_THAT(test.notes(), ElementsAre(Pair("private-files", HasSubstr("/data"))));
  test.fail_check("");
  EXPECT_THAT(test.violations()["check-failed"], HasSubstr("/data"));
  EXPECT_THAT(test.notes(), IsEmpty());
}

TEST(ServiceExits, AnUnexpectedOneIsAWarningOrAViolation) {
  for (const auto& [keys, fails_on, severity] :
       {std::tuple("", "storm", Severity::violation),
        {"version = 1", "storm", Severity::violation},
        {"service-exit = 'warn'", "storm", Severity::warning},
        {"service-exit = 'warn'", "service-exit", Severity::violation}}) {
    Judged test{.keys = keys, .policy = {.fails_on = {fails_on}}};
    test.add_exit(api, failed(3s, "error: no socket"));
    EXPECT_THAT(test.all(severity)["service-exit"],
                ContainsRegex("api exited with status 1.*no socket.*restart = true"))
        << keys;
    EXPECT_THAT(test.notes()["service-restarted"], HasSubstr("api exited 1 time"));
  }
}

TEST(ServiceExits, AJobIsSaidToHaveFailed) {
  Judged test{.api_keys = ", once = true"};
  test.add_exit(api, failed(3s, "error: no socket"));
  EXPECT_THAT(test.notes()["service-restarted"], HasSubstr("api failed 1 time"));
}

TEST(ServiceExits, OnlyAnEarlierFaultOfItsOwnHostExcusesOne) {
  for (const auto& [faults, is_excused] : {std::pair("1s pause api\n2s resume api\n", true),
                                           {"5s pause api\n6s resume api\n", false},
                                           {"1s pause db\n2s resume db\n", false},
                                           {"1s cut api <-> db\n2s heal api <-> db\n", false}}) {
    Judged test{.faults = faults};
    test.add_exit(api, failed(3s, "gone"));
    EXPECT_EQ(test.violations().empty(), is_excused) << faults;
  }
}

TEST(ServiceExits, OneThatTheFileExcusesStillNamesItsFault) {
  Judged test{.api_keys = ", restart = true", .faults = db_crashes};
  test.add_exit(api, failed(3s, "gone"));
  EXPECT_THAT(test.violations(), IsEmpty());
  EXPECT_THAT(test.notes()["excused-exit"], ContainsRegex("after db was killed.*restart = true"));
}

TEST(ServiceExits, OneWithStatusZeroCountsOnlyAfterAFault) {
  Judged test{.policy = {.fails_on = {"clean-exit"}}};
  test.add_exit(api, passed(3s));
  EXPECT_THAT(test.violations(), IsEmpty());
  test.faults = db_crashes;
  EXPECT_THAT(test.violations(), ElementsAre(Pair("clean-exit", HasSubstr("after db was killed"))));
  test.policy = {};
  EXPECT_THAT(test.warnings(), ElementsAre(Key("clean-exit")));
}

TEST(ServiceExits, AServiceThatNeverStartsAgainIsDeadDespiteRestart) {
  for (const auto& [keys, severity] : {std::pair("", Severity::violation),
                                       {"version = 1", Severity::violation},
                                       {"dead-service = 'warn'", Severity::warning}}) {
    Judged test{
        .keys = keys, .api_keys = ", restart = true", .faults = "0.5s kill api\n2s restart api\n"};
    test.add_exit(api, failed(70s, "corrupt state")).dead_since = Time(2s);
    EXPECT_THAT(test.all(severity),
                ElementsAre(Pair("dead-service", ContainsRegex("api does not start again after api "
                                                               "was killed.*corrupt state"))))
        << keys;
  }
}

TEST(ServiceExits, ALongRecoveryDoesNotHideTheErrorOfAClient) {
  Judged test{.faults = db_crashes};
  for (const char letter : std::string("abcdefghijklm")) {
    test.log.push_back({2s, db, std::string("recovered ") + letter});
  }
  test.log.push_back({3s, api, "TypeError: no socket"});
  test.log.push_back({3s, api, "at nextWrite"});
  CommandRun run = failed(2s, "TypeError: no socket");
  run.short_quote += "\n    at nextWrite";
  test.add_exit(api, run);
  EXPECT_THAT(test.violations()["service-exit"],
              AllOf(ContainsRegex("db: recovered j\n[^\n]*api: TypeError.*at nextWrite"),
                    Not(ContainsRegex("nextWrite.*nextWrite"))));
}

TEST(ServiceExits, AQuotedLineIsMarkedIfLaterOnesLikeItAreDropped) {
  Judged test{.faults = db_crashes};
  test.log = {{2s, api, "lost order 1f3"},
              {2s, api, "no socket"},
              {3s, api, "lost order 27a"},
              {3s, api, "lost order 9"}};
  test.fail_check("lost");
  EXPECT_THAT(
      test.violations()["check-failed"],
      ContainsRegex("order 1f3  .repeated later.\n[^\n]*no socket\n[^\n]*order 27a\nThe check"));
}

TEST(ApplicationStorms, OneIsAWarningThatCanFailATestAndEndItsOutage) {
  Judged test{.faults = db_crashes};
  test.record.rates = {{api, db, false, 100, Time(1s)}, {db, api, true, 500}};
  test.record.outage_ended = Time(11s);
  EXPECT_THAT(test.warnings(),
              ElementsAre(Pair("storm", ContainsRegex("^[^\n]*api sent 100 connection attempts per "
                                                      "second to db .* db was killed[^\n]*\n$"))));
  EXPECT_THAT(test.notes(), ElementsAre(Pair("outage-ended", HasSubstr("at 11"))));
  test.policy.fails_on = {"storm"};
  EXPECT_THAT(test.violations(), ElementsAre(Key("storm")));
}

TEST(ApplicationAssertions, OnlyAViolatedOneFailsTheTest) {
  using Kind = AssertionRecord::Kind;
  Judged test;
  test.record.assertions = {{Kind::sometimes, "a retry", true},
                            {Kind::sometimes, "a hit", true, true},
                            {Kind::always, "optional"}};
  EXPECT_THAT(test.notes(), ElementsAre(Pair("never-held", "Never held: sometimes \"a retry\"\n")));
  test.record.assertions.push_back(
      {Kind::always, "one charge", true, true, {{api, Time(1s), "api.py:7", "{\"order\":5}"}}});
  EXPECT_THAT(test.violations(),
              ElementsAre(Pair("assertion", ContainsRegex("always \"one charge\" was false on "
                                                          "api.*api.py:7.*\"order\":5"))));
}

TEST(ApplicationAssertions, WhatCouldNotBeReadIsSaid) {
  Judged test;
  test.record.uncounted_assertions = 2;
  test.record.hosts_with_buffered_assertions = {api};
  EXPECT_THAT(test.notes()["unread-assertions"],
              ContainsRegex("2 reports were not counted.*of api may have been lost"));
  EXPECT_THAT(test.doubts(), IsEmpty());
  test.record.unreadable_assertions = 1;
  EXPECT_THAT(test.doubts(), Contains(Key("unread-assertions")));
}

std::string identity_after(const char* faults, const std::string& message,
                           const std::string& command = "") {
  Judged test{.faults = faults};
  test.fail_check(message);
  test.record.checks.back().command = command;
  return identity_of(key_of(test.verdict().findings.front()));
}

TEST(FailureIdentity, TheStruckServiceCountsOnlyForAFailureWithoutWords) {
  constexpr const char* api_pauses = "0.5s pause api\n2s resume api\n";
  EXPECT_EQ(identity_after(db_crashes, "order 7 is lost"),
            identity_after(api_pauses, "order 12 is lost"));
  EXPECT_NE(identity_after(db_crashes, "order 7 is lost"),
            identity_after(db_crashes, "order 7 is doubled"));
  EXPECT_NE(identity_after(db_crashes, "", "./audit"), identity_after(api_pauses, "", "./audit"));
  EXPECT_NE(identity_after(db_crashes, "", "./audit"), identity_after(db_crashes, "", "./count"));
  EXPECT_NE(identity_after(db_crashes, ""), identity_after(api_pauses, ""));
}

}  // namespace
}  // namespace bruit::workbench::application_test
