// The verdicts on a late segment, racing requests, a refusal, fragments and a rest.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "judged_application.h"

namespace bruit::workbench::application_test::segments {
namespace {

using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;
using testing::Pair;
using testing::StartsWith;

PacketRecord segment(std::uint64_t order, HostLink link, std::uint64_t connection, Duration at,
                     const char* label) {
  return {.at = at,
          .from = link.from,
          .to = link.to,
          .size = 9,
          .sent = std::chrono::milliseconds(order),
          .connection = connection,
          .order = order,
          .label = label};
}

Judged with_late_commit(const std::string& delay) {
  Judged test{.faults = "0s late api -> db segment 1 by " + delay + "\n"};
  test.seen.packets = {segment(6, {step_host, db}, 2, 7ms, "SELECT 1"),
                       segment(5, {api, db}, 1, 18ms, "COMMIT")};
  test.seen.segments.struck = {5};
  test.record.load = failed(0s, "no such order");
  return test;
}

TEST(LateSegment, TheLoadMustPassAndTheFindingNamesBothPackets) {
  EXPECT_THAT(with_late_commit("12ms").violations(),
              ElementsAre(Pair("load-failed",
                               StartsWith("The load failed when \"COMMIT\" from api to db arrived "
                                          "12ms late, so that \"SELECT 1\" from test to db "
                                          "overtook it."))));
}

TEST(LateSegment, TheRivalIsTheNearestRequestThatItCannotHaveCaused) {
  Judged test = with_late_commit("12ms");
  test.seen.packets.push_back(segment(7, {step_host, db}, 2, 18'300us, "SELECT 2"));
  test.seen.packets.push_back(segment(8, {step_host, db}, 2, 19ms, "SELECT 3"));
  EXPECT_THAT(test.violations(),
              ElementsAre(Pair("load-failed",
                               testing::HasSubstr("\"SELECT 2\" from test to db caught up with"))));
  test.latency = 200us;
  EXPECT_THAT(test.violations()["load-failed"], HasSubstr("\"SELECT 1\" from test to db overtook"));
}

TEST(LateSegment, ASeparateBodyHasTheNameOfItsRequest) {
  Judged test = with_late_commit("12ms");
  test.seen.packets = {segment(4, {api, db}, 1, 5ms, "PUT /ada"),
                       segment(5, {api, db}, 1, 18ms, "")};
  test.seen.packets.back().words = "new address";
  EXPECT_THAT(test.violations()["load-failed"], HasSubstr("when \"PUT /ada\" from api to db"));
  test.seen.packets.push_back(segment(6, {db, api}, 1, 30ms, "200 OK"));
  test.seen.packets.back().is_reply = true;
  test.seen.segments.struck = {6};
  EXPECT_THAT(test.violations()["load-failed"], HasSubstr("when the reply to \"PUT /ada\""));
}

TEST(LateSegment, BeyondTheLongestDelayTheLoadMayFail) {
  EXPECT_THAT(with_late_commit("101ms").violations(), IsEmpty());
  Judged patient = with_late_commit("101ms");
  patient.keys += "\nmax-delay = '1s'";
  EXPECT_THAT(patient.violations(), ElementsAre(Key("load-failed")));
}

TEST(LateSegment, OneThatMetNothingIsNotBlamed) {
  Judged test = with_late_commit("12ms");
  test.seen.segments.struck = {0};
  EXPECT_THAT(test.violations()["load-failed"], HasSubstr("without any fault"));
  EXPECT_THAT(test.notes(), ElementsAre(Key("missed-segment")));
}

TEST(Fragments, TheLoadMustPass) {
  Judged test{.faults = "0s fragment db -> api\n"};
  test.record.load = failed(0s, "invalid UTF-8");
  EXPECT_THAT(test.violations()["load-failed"],
              StartsWith("The load failed when the data from db to api arrived in parts."));
}

Judged with_race(unsigned original, unsigned copy) {
  Judged test{.faults = "0s race test -> api segment 1\n"};
  test.seen.packets = {segment(1, {step_host, api}, 1, 2ms, "POST /users"),
                       segment(2, {step_host, api}, 2, 3ms, "POST /users"),
                       segment(3, {api, db}, 3, 4ms, "SELECT id"),
                       segment(4, {api, db}, 4, 5ms, "SELECT id"),
                       segment(5, {api, db}, 3, 6ms, "INSERT")};
  test.seen.segments.struck = {1};
  test.seen.segments.race = {{"POST /users", 1, 1, 1ms, 9ms, original},
                             {"POST /users", 2, 2, 2ms, 9ms, copy}};
  return test;
}

TEST(RacedRequest, AServerErrorShowsBothRequestsAndTheirCalls) {
  EXPECT_THAT(with_race(201, 500).violations(),
              ElementsAre(Pair(
                  "server-error",
                  ContainsRegex(
                      "^The reply had status 500 when the request \"POST /users\" to api was sent "
                      "twice.*\\(the original\\).*\\(the copy\\).*\\(connection 1\\): SELECT.*"
                      "\\(connection 2\\): SELECT.*\\(connection 1\\): INSERT"))));
}

TEST(RacedRequest, AServerMayRefuseTheDuplicate) {
  EXPECT_THAT(with_race(201, 409).violations(), IsEmpty());
  Judged busy = with_race(201, 503);
  EXPECT_THAT(busy.violations(), ElementsAre(Key("server-error")));
  busy.seen.segments.race->other.has_retry_after = true;
  EXPECT_THAT(busy.violations(), IsEmpty());
}

TEST(RacedRequest, TheCheckIsExcusedOnlyIfARefusalHasEndedTheLoad) {
  Judged test = with_race(409, 201);
  test.fail_check("the second user is missing");
  EXPECT_THAT(test.violations(), ElementsAre(Key("check-failed")));
  test.record.load = failed(0s, "409");
  EXPECT_THAT(test.violations(), IsEmpty());
  test.seen.segments.race->original.status = 201;
  EXPECT_THAT(test.violations(), ElementsAre(Key("check-failed")));
}

TEST(RacedRequest, AServerMayGiveUpOnACallThatBruitHolds) {
  Judged test = with_race(504, 201);
  test.seen.segments.race->held = 5;
  EXPECT_THAT(test.violations(), IsEmpty());
  EXPECT_THAT(test.warnings(), ElementsAre(Key("server-error")));
}

TEST(RacedRequest, AStatementOfSeveralSegmentsIsListedOnce) {
  Judged test = with_race(201, 500);
  test.seen.packets.back().is_part = true;
  test.seen.packets.push_back(segment(6, {api, db}, 3, 7ms, "INSERT"));
  test.seen.packets.push_back(segment(7, {api, db}, 3, 8ms, "INSERT"));
  test.seen.packets.back().is_part = true;
  test.seen.segments.race->held = 5;
  EXPECT_THAT(test.violations()["server-error"],
              ContainsRegex("SELECT id\n[^\n]*0.007 s[^\n]*: INSERT  \\[held\\]\nA server may"));
}

Judged with_overlap() {
  Judged test = with_race(201, 201);
  test.faults = "0s overlap test -> api segment 1\n";
  SegmentObservations::Race& race = test.seen.segments.race.value();
  race.other.label = test.seen.packets[1].label = "DELETE /users";
  race.is_with_next = race.was_claimed = true;
  return test;
}

TEST(OverlappingRequests, TheLoadMustPassAndTheFindingNamesBoth) {
  Judged test = with_overlap();
  test.record.load = failed(0s, "no such user");
  EXPECT_THAT(
      test.violations()["load-failed"],
      ContainsRegex("^The load failed when the requests \"POST /users\" and \"DELETE /users\" to "
                    "api overlapped.*\\(the first\\): POST.*\\(the second\\): DELETE"));
}

TEST(OverlappingRequests, ARequestThatTheLoadNeverSentShowsNothing) {
  Judged test = with_overlap();
  test.fail_check("a user is missing");
  EXPECT_THAT(test.violations(), ElementsAre(Key("check-failed")));
  test.seen.segments.race->was_claimed = false;
  EXPECT_THAT(test.violations(), IsEmpty());
  EXPECT_THAT(test.notes(), ElementsAre(Key("void-overlap")));
}

TEST(Refusal, TheLoadMayFailAndTheFindingSaysWhatItWasTold) {
  Judged test{.faults = "0s refuse api -> db segment 1\n"};
  test.seen.packets = {segment(3, {api, db}, 2, 3ms, "POST /rows")};
  test.seen.packets.back().is_lost = true;
  test.seen.segments = {.requests = {{"POST /orders", 1, 1, 1ms, 9ms, 200}}, .struck = {3}};
  test.record.load = failed(0s, "503");
  EXPECT_THAT(test.violations(), IsEmpty());
  test.fail_check("the order is lost");
  EXPECT_THAT(
      test.violations()["check-failed"],
      ContainsRegex("^The check failed after db refused the request \"POST /rows\" of api with "
                    "status 503.*\"POST /orders\", and then got status 200"));
}

Judged with_reply(unsigned status) {
  Judged test = with_late_commit("12ms");
  test.record.load = passed(0s);
  test.seen.segments.requests = {{"GET /orders", 2, 6, 6ms, 9ms, status}};
  return test;
}

TEST(ServerError, OneThatTheLoadPassesOverIsAViolation) {
  EXPECT_THAT(
      with_reply(500).violations(),
      ElementsAre(Pair("server-error",
                       StartsWith("The reply to \"GET /orders\" had status 500 when \"COMMIT\""))));
  EXPECT_THAT(with_reply(404).violations(), IsEmpty());
}

TEST(ServerError, AMissedDeadlineIsAWarningAndRetryAfterIsNothing) {
  Judged test = with_reply(503);
  EXPECT_THAT(test.violations(), IsEmpty());
  EXPECT_THAT(test.warnings(), ElementsAre(Key("server-error")));
  test.seen.segments.requests.front().has_retry_after = true;
  EXPECT_THAT(test.warnings(), IsEmpty());
}

TEST(ServerError, ItIsExpectedInAnOutageAndANoteWithoutFaults) {
  Judged test = with_reply(500);
  test.faults = "0s kill db\n1s restart db\n";
  EXPECT_THAT(test.violations(), IsEmpty());
  test.faults.clear();
  EXPECT_THAT(test.violations(), IsEmpty());
  EXPECT_THAT(test.notes(), ElementsAre(Key("server-error")));
}

Judged after_rest(const std::string& how) {
  Judged test{.faults = "0s idle 400s" + how + "\n"};
  test.record = {.ended = Time(410s),
                 .load = failed(401s, "connection lost"),
                 .first_load = passed(0s),
                 .checks = {passed(409s)}};
  return test;
}

TEST(Rest, TheSecondLoadMustPass) {
  EXPECT_THAT(after_rest("").violations(),
              ElementsAre(Pair("load-failed", StartsWith("The load failed after a rest of 400s"))));
}

TEST(Rest, AForgottenOrClosingConnectionIsAWarningThatCanFailTheTest) {
  for (const auto& [how, words] : {std::pair(" forget", "that the network had forgotten.*NAT"),
                                   {" drop", "that the network had silently forgotten.*NAT"},
                                   {" close db -> api", "just as db closed it.*sooner than db"}}) {
    Judged test = after_rest(how);
    test.seen.segments.stale_link = {api, db};
    EXPECT_THAT(test.violations(), IsEmpty());
    EXPECT_THAT(test.warnings(), ElementsAre(Pair("idle-connection", ContainsRegex(words))));
    test.policy.fails_on = {"idle-connection"};
    EXPECT_THAT(test.violations(), ElementsAre(Pair("idle-connection", ContainsRegex(words))));
  }
}

TEST(Rest, OneThatWasCutShortSaysSo) {
  Judged test = after_rest("");
  test.record.load = passed(31s);
  test.record.is_rest_cut_short = true;
  EXPECT_THAT(test.notes(), ElementsAre(Pair("short-rest", HasSubstr("cut short after 30s"))));
}

}  // namespace
}  // namespace bruit::workbench::application_test::segments
