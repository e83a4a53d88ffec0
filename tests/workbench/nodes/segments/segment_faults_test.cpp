// What becomes of segments, and which requests of a load can race.
#include "bruit/workbench/nodes/segments/segment_faults.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace bruit::workbench::segment_faults_test {
namespace {

using namespace std::chrono_literals;
using Action = StrikeSegment::Action;
using core::Duration;
using core::Time;
using Flaw = SegmentObservations::Race::Flaw;
using Kind = sandbox::WirePacket::Kind;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::string_view post = "POST /a HTTP/1.1\r\nContent-Length: 4\r\n\r\nbody";
constexpr std::string_view created = "HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n";
constexpr std::string_view next = "PUT /b HTTP/1.1\r\nContent-Length: 0\r\n\r\n";
constexpr std::string_view conflict = "HTTP/1.1 409 Conflict\r\nContent-Length: 0\r\n\r\n";
constexpr std::uint64_t copy_connection = 99;

// The load talks to host 1.
class SegmentFaultsTest : public testing::Test, public sandbox::Segments {
 public:
  void release() override { calls.emplace_back("release"); }
  std::uint64_t open_client(std::uint32_t /*host*/, sandbox::SocketAddress /*server*/) override {
    calls.emplace_back("open");
    return copy_connection;
  }
  void write_client(std::uint64_t /*connection*/, std::string_view bytes) override {
    calls.emplace_back(bytes);
  }
  void close_client(std::uint64_t /*connection*/) override {}
  void detach(std::uint64_t /*connection*/) override { ADD_FAILURE() << "only the relay detaches"; }
  void adopt(std::uint64_t /*connection*/) override { calls.emplace_back("adopt"); }
  std::vector<std::size_t> listening_ports() const override { return {0, 1}; }
  void answer(std::uint64_t /*connection*/, std::string_view bytes, bool closes) override {
    calls.push_back("answer " + std::string(bytes) + (closes ? " and close" : ""));
  }

  SegmentFaultsTest() { faults.set_phase(SegmentFaults::Phase::load); }

  sandbox::WirePacket packet(bool is_reply, std::string_view bytes, Kind kind = Kind::data) {
    now += 1ms;
    return {.kind = kind,
            .from = is_reply ? 1U : 0U,
            .to = is_reply ? 0U : 1U,
            .bytes = bytes,
            .sent = now.time_since_epoch(),
            .connection = 1,
            .is_from_server = is_reply,
            .offset = is_reply ? 0 : std::exchange(sent, sent + bytes.size()),
            .order = ++order};
  }
  sandbox::SendPlan ask(std::string_view bytes, Duration idle = {}) {
    return faults.on_send(packet(false, bytes), idle);
  }
  sandbox::SendPlan answer(std::string_view bytes, Kind kind = Kind::data, Duration idle = {}) {
    return faults.on_send(packet(true, bytes, kind), idle);
  }
  void answer_copy(std::string_view bytes, Kind kind = Kind::data) {
    sandbox::WirePacket reply = packet(true, bytes, kind);
    reply.connection = copy_connection;
    faults.on_arrival(reply, now);
    faults.act(*this, now);
  }
  // The load's first request overlaps `next`, which gets this reply.
  void overlap(std::string_view first_reply, std::string_view second_reply) {
    faults.set_next_request(WholeRequest{"PUT /b", {}, std::string(next), false, true});
    faults.add(OverlapRequests{{0, 1}}, now);
    ask(post);
    faults.act(*this, now);
    answer_copy("", Kind::accept);
    answer(first_reply);
    calls.clear();
    answer_copy(second_reply);
  }
  SegmentObservations::Race race() const { return faults.observations(Time()).race.value(); }
  std::vector<std::string> requests() const {
    std::vector<std::string> all;
    for (const LoadRequest& each : faults.observations(Time()).requests) {
      if (!each.only_reads) all.push_back(each.label + " " + std::to_string(each.status));
    }
    return all;
  }

  LinkEffects effects;
  SegmentFaults faults{effects};
  Time now{};
  std::uint64_t sent = 0;
  std::uint64_t order = 0;
  std::vector<std::string> calls;
};

TEST_F(SegmentFaultsTest, OnlyTheNamedSegmentOfTheNamedLinkIsLate) {
  faults.add(StrikeSegment{{0, 1}, 2, Action::late, 12ms}, now);
  const std::vector delays{ask("a").delay, answer("b").delay, ask("c").delay, ask("d").delay};
  EXPECT_THAT(delays, ElementsAre(0ms, 0ms, 12ms, 0ms));
  EXPECT_THAT(faults.observations(Time()).struck, ElementsAre(3));
}

TEST_F(SegmentFaultsTest, FragmentsEndInsideACharacterToo) {
  faults.add(FragmentSegments{HostLink{1, 0}});
  EXPECT_THAT(answer("0123456789é12").cuts, ElementsAre(1, 7, 11, 13));
  EXPECT_THAT(answer("a").cuts, IsEmpty());
  EXPECT_THAT(ask("0123").cuts, IsEmpty());
  faults.end_faults();
  EXPECT_THAT(answer("0123").cuts, IsEmpty());
}

TEST_F(SegmentFaultsTest, TheWritingRequestsOfAReusedConnectionAreFoundByteByByte) {
  const auto talk = [&](std::string_view request, std::string_view reply) {
    for (const char& byte : request) ask({&byte, 1});
    for (const char& byte : reply) answer({&byte, 1});
  };
  talk("HEAD / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n");
  talk("PUT /b HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n",
       "HTTP/1.1 100 Continue\r\n\r\n"
       "HTTP/1.1 202 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n");
  talk("GET / HTTP/1.1\r\n\r\n", created);
  talk("DELETE /c HTTP/1.1\r\n\r\n", "HTTP/1.0 500 No\r\n\r\nuntil the end");
  EXPECT_THAT(requests(), ElementsAre("PUT /b 202", "DELETE /c 0"));
  answer("", Kind::close);
  EXPECT_THAT(requests(), ElementsAre("PUT /b 202", "DELETE /c 500"));
}

TEST_F(SegmentFaultsTest, AnotherProtocolHasNothingToCopy) {
  faults.add(StrikeSegment{{0, 1}, 2, Action::race}, now);
  ask("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  EXPECT_FALSE(ask(post).is_held);
  EXPECT_THAT(requests(), IsEmpty());
  EXPECT_THAT(faults.observations(Time()).struck, ElementsAre(0));
}

TEST_F(SegmentFaultsTest, BothRequestsLeaveTogetherAndTheLoadWaitsForBothReplies) {
  faults.add(StrikeSegment{{0, 1}, 2, Action::race}, now);
  EXPECT_FALSE(ask(post.substr(0, 40)).is_held);
  EXPECT_TRUE(ask(post.substr(40)).is_held);
  faults.act(*this, now);
  answer_copy("", Kind::accept);
  EXPECT_THAT(calls, ElementsAre("open", "release", post));
  EXPECT_TRUE(answer(created).is_held);
  EXPECT_TRUE(faults.holds_load(now));
  answer_copy("HTTP/1.1 503 Busy\r\nRetry-After: 1\r\nContent-Length: 0\r\n\r\n");
  EXPECT_THAT(calls, ElementsAre("open", "release", post, "release"));
  EXPECT_EQ(std::tuple(race().original.status, race().other.status, race().other.has_retry_after),
            std::tuple(201U, 503U, true));
}

TEST_F(SegmentFaultsTest, AControlKeepsTheTwoRequestsApart) {
  faults.add(StrikeSegment{{0, 1}, 1, Action::copy_last}, now);
  EXPECT_FALSE(ask(post).is_held);
  EXPECT_TRUE(answer(created).is_held);
  EXPECT_EQ(faults.act(*this, now), now + request_gap);
  EXPECT_THAT(calls, IsEmpty());
  faults.act(*this, now + request_gap);
  EXPECT_THAT(calls, ElementsAre("open"));
}

TEST_F(SegmentFaultsTest, ARehearsalFindsTheNextRequestAndChangesNothing) {
  faults.add(OverlapRequests{{0, 1}}, now);
  EXPECT_FALSE(ask(post).is_held);
  EXPECT_FALSE(answer(created).is_held);
  EXPECT_FALSE(faults.next_request());
  ask(next);
  EXPECT_EQ(faults.next_request().value().bytes, next);
}

TEST_F(SegmentFaultsTest, TheLoadGetsTheKeptReplyWhenItSendsItsNextRequest) {
  overlap(created, created);
  EXPECT_FALSE(faults.holds_load(now));
  EXPECT_TRUE(ask(next.substr(0, 9)).is_swallowed);
  EXPECT_TRUE(ask(next.substr(9)).is_swallowed);
  faults.act(*this, now);
  EXPECT_THAT(calls, ElementsAre("release", "answer " + std::string(created)));
  EXPECT_TRUE(race().was_claimed);
  EXPECT_FALSE(ask(next).is_swallowed);
}

TEST_F(SegmentFaultsTest, AnOverlapIsVoidIfTheLoadGoesOnWithAnotherRequest) {
  overlap(created, created);
  ask(post);
  EXPECT_EQ(race().flaw, Flaw::other_request);
}

TEST_F(SegmentFaultsTest, ARequestThatTheOverlapHasRefusedIsSentAgain) {
  overlap(conflict, created);
  faults.act(*this, now += request_gap);
  answer_copy("", Kind::accept);
  EXPECT_TRUE(faults.holds_load(now));
  answer_copy(created);
  EXPECT_THAT(calls, ElementsAre("open", post, "answer " + std::string(created), "release"));
  EXPECT_EQ(std::pair(race().original.first_status, race().original.status), std::pair(409U, 201U));
}

TEST_F(SegmentFaultsTest, TheLaterRequestLeavesWhileASegmentOfTheEarlierIsHeld) {
  faults.set_next_request(WholeRequest{"PUT /b", {}, std::string(next)});
  faults.add(OverlapRequests{.link = {0, 1}, .hold = {{{1, 2}, 2, 9ms}}, .is_reversed = true}, now);
  EXPECT_TRUE(ask(post).is_held);
  faults.act(*this, now);
  answer_copy("", Kind::accept);
  sandbox::WirePacket call{.kind = Kind::data, .from = 1, .to = 2, .bytes = "x", .order = 7};
  call.connection = 5;
  EXPECT_EQ(faults.on_send(call, {}).delay, 0ms);
  faults.act(*this, now);
  EXPECT_THAT(calls, ElementsAre("open", next));
  EXPECT_EQ(faults.on_send(call, {}).delay, 9ms);
  faults.act(*this, now);
  EXPECT_THAT(calls, ElementsAre("open", next, "release"));
  answer(created);
  answer_copy("HTTP/1.1 504 Timeout\r\nContent-Length: 0\r\n\r\n");
  EXPECT_EQ(race().flaw, Flaw::deadline);
}

TEST_F(SegmentFaultsTest, ARequestWithANewCookieOrIdentifierNeedsThePreviousReply) {
  const auto needs = [&](const std::string& first, const std::string& fields,
                         const std::string& second) {
    ask(first + " HTTP/1.1\r\nContent-Length: 0\r\n\r\n");
    answer("HTTP/1.1 200 OK\r\nContent-Length: 8\r\n" + fields + "\r\n{\"id\":1}");
    ask(second + "\r\n\r\n");
    answer(created);
    return faults.observations(Time()).requests.back().needs_previous_reply;
  };
  EXPECT_TRUE(needs("POST /items", "", "PUT /items/1 HTTP/1.1"));
  EXPECT_FALSE(needs("POST /items", "", "PUT /items/8 HTTP/1.1"));
  EXPECT_FALSE(needs("GET /items", "", "PUT /items/1 HTTP/1.1"));
  EXPECT_FALSE(needs("POST /items/1", "", "PUT /items/1 HTTP/1.1"));
  EXPECT_TRUE(needs("GET /", "Set-Cookie: s=a; Path=/\r\n", "PUT /b HTTP/1.1\r\nCookie: s=a"));
}

TEST_F(SegmentFaultsTest, ARefusedRequestNeverArrivesAndIsAnsweredWhenItIsWhole) {
  faults.add(StrikeSegment{{0, 1}, 1, Action::refuse}, now);
  EXPECT_TRUE(ask(post.substr(0, 40)).is_swallowed);
  faults.act(*this, now);
  EXPECT_THAT(calls, IsEmpty());
  EXPECT_TRUE(ask(post.substr(40)).is_swallowed);
  faults.act(*this, now);
  ASSERT_THAT(calls, ElementsAre(testing::EndsWith("} and close")));
  HttpReader reader(HttpReader::Direction::replies);
  reader.add(calls.front().substr(7));
  const HttpMessage reply = reader.next().value();
  EXPECT_EQ(reply.status, 503);
  EXPECT_THAT(reply.values, testing::EndsWith("\"}"));
}

TEST_F(SegmentFaultsTest, TheRefusalOfHeadHasNoBody) {
  faults.add(StrikeSegment{{0, 1}, 1, Action::refuse}, now);
  ask("HEAD /a HTTP/1.1\r\n\r\n");
  faults.act(*this, now);
  EXPECT_THAT(calls, ElementsAre(testing::EndsWith("\r\n\r\n and close")));
}

TEST_F(SegmentFaultsTest, AClientThatAwaitsContinueIsRefusedBeforeItsBody) {
  faults.add(StrikeSegment{{0, 1}, 1, Action::refuse}, now);
  ask("PUT /a HTTP/1.1\r\nContent-Length: 4\r\nexpect: 100-Continue\r\n\r\n");
  faults.act(*this, now);
  EXPECT_TRUE(ask("body").is_swallowed);
  EXPECT_TRUE(ask(next).is_swallowed);
  faults.act(*this, now);
  EXPECT_THAT(calls, ElementsAre(testing::StartsWith("answer HTTP/1.1 503")));
}

TEST_F(SegmentFaultsTest, AnOverlapTellsTheLoadOnceToContinue) {
  const std::string header = "PUT /b HTTP/1.1\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n";
  faults.set_next_request(WholeRequest{"PUT /b", {}, header + "body", false, true});
  faults.add(OverlapRequests{{0, 1}}, now);
  ask(post);
  faults.act(*this, now);
  answer_copy("", Kind::accept);
  answer(created);
  answer_copy(continue_reply);
  answer_copy(created);
  calls.clear();
  for (const std::string& part : {header, std::string("bo"), std::string("dy")}) {
    ask(part);
    faults.act(*this, now);
  }
  EXPECT_THAT(calls, ElementsAre("answer " + std::string(continue_reply),
                                 "answer " + std::string(created)));
  EXPECT_TRUE(race().was_claimed);
}

TEST_F(SegmentFaultsTest, OnlyAnHttpRequestIsRefused) {
  faults.add(StrikeSegment{{0, 1}, 1, Action::refuse}, now);
  EXPECT_FALSE(ask("*1\r\n$4\r\nPING\r\n").is_swallowed);
}

TEST_F(SegmentFaultsTest, AForgottenConnectionCanGoSilent) {
  faults.add(RepeatLoad{.rest = 400s, .forgets = true, .drops = true});
  faults.set_phase(SegmentFaults::Phase::rest);
  const sandbox::SendPlan plan = ask("a", 400s);
  EXPECT_TRUE(plan.silences && !plan.is_refused);
}

TEST_F(SegmentFaultsTest, OnlyAConnectionThatWasIdleDuringTheRestIsForgotten) {
  faults.add(RepeatLoad{.rest = 400s, .forgets = true});
  EXPECT_FALSE(ask("a", 400s).is_refused);
  faults.set_phase(SegmentFaults::Phase::rest);
  faults.set_phase(SegmentFaults::Phase::load);
  EXPECT_FALSE(ask("a", 60s).is_refused);
  EXPECT_TRUE(ask("a", 400s).is_refused);
  EXPECT_EQ(faults.observations(Time()).stale_link, (HostLink{0, 1}));
}

TEST_F(SegmentFaultsTest, TheCloseOfAnIdleConnectionWaitsForTheNextRequest) {
  faults.add(RepeatLoad{.rest = 400s, .link = HostLink{1, 0}});
  faults.set_phase(SegmentFaults::Phase::rest);
  EXPECT_FALSE(answer("", Kind::close, 1ms).is_held);
  EXPECT_TRUE(answer("", Kind::close, 5s).is_held);
  EXPECT_FALSE(faults.observations(Time()).stale_link);
  ask("a", 5s);
  EXPECT_EQ(faults.observations(Time()).stale_link, (HostLink{0, 1}));
}

}  // namespace
}  // namespace bruit::workbench::segment_faults_test
