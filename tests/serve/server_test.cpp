// The server over real sockets, and the command around it.
#include "bruit/serve/server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <fstream>
#include <future>
#include <thread>
#include <vector>

#include "cli/bruit_command.h"
#include "maelstrom/child.h"

namespace bruit::serve::server_test {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using namespace std::string_literals;
using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::MatchesRegex;
using testing::StartsWith;

void connect_to(tcp::socket& socket, const std::string& address) {
  const std::size_t colon = address.rfind(':');
  socket.connect({asio::ip::make_address(address.substr(0, colon)),
                  static_cast<std::uint16_t>(std::stoi(address.substr(colon + 1)))});
}

// What the server at `address` sends in answer to these bytes, until it closes.
std::string talk(const std::string& address, const std::string& bytes) {
  asio::io_context context;
  tcp::socket socket(context);
  connect_to(socket, address);
  boost::system::error_code error;
  asio::write(socket, asio::buffer(bytes), error);
  std::string answer;
  asio::read(socket, asio::dynamic_buffer(answer), error);  // until its end
  return answer;
}

class ServerTest : public testing::Test {
 protected:
  ServerTest() : thread_([this] { server_.run(); }) {}
  ~ServerTest() override {
    server_.stop();
    thread_.join();
  }

  Response respond(const Request& request) const {
    if (request.target == "/fail") throw std::runtime_error("no luck");
    if (request.target == "/file") {
      Response response = text_response(200, "");
      response.body = folder_.path() / "file";
      return response;
    }
    return text_response(200, request.target + " of " + request.host + ": " + request.body);
  }
  std::string ask(const std::string& bytes) { return talk(server_.address(), bytes); }

  cli::TemporaryFolder folder_;
  Server server_{{}, [this](const Request& request) { return respond(request); }};

 private:
  std::thread thread_;
};

TEST_F(ServerTest, AnswersSeveralRequestsOfOneConnection) {
  const std::string answer =
      ask("GET /a HTTP/1.1\r\nHost: x\r\n\r\n"
          "POST /b HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\nConnection: close\r\n\r\nyes");
  EXPECT_THAT(answer, AllOf(StartsWith("HTTP/1.1 200 OK\r\n"), HasSubstr("/a of x: "),
                            EndsWith("/b of x: yes")));
  EXPECT_THAT(answer, HasSubstr("X-Content-Type-Options: nosniff"));
}

TEST_F(ServerTest, AnswersHeadWithoutTheBody) {
  const std::string answer = ask("HEAD /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  EXPECT_THAT(answer, AllOf(HasSubstr("Content-Length: 9\r\n"), EndsWith("\r\n\r\n")));
}

TEST_F(ServerTest, SendsFilesAndSaysWhenThereIsNone) {
  const std::string request = "GET /file HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
  EXPECT_THAT(ask(request), StartsWith("HTTP/1.1 404 "));
  std::ofstream(folder_.path() / "file") << std::string(300'000, 'x');
  EXPECT_THAT(ask(request),
              AllOf(StartsWith("HTTP/1.1 200 "), EndsWith(std::string(300'000, 'x'))));
}

// A slow line: a part every now and then, each in time, and all together not.
TEST_F(ServerTest, SendsAFileForAsLongAsSomebodyTakesIt) {
  constexpr std::size_t size = 30'000'000;
  std::ofstream(folder_.path() / "file") << std::string(size, 'x');
  Server server({.timeout = std::chrono::milliseconds(500)},
                [this](const Request& request) { return respond(request); });
  std::thread serving([&server] { server.run(); });
  asio::io_context context;
  tcp::socket socket(context);
  connect_to(socket, server.address());
  asio::write(socket, asio::buffer("GET /file HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"s));
  std::string part(size / 10, ' ');
  std::size_t received = 0;
  for (boost::system::error_code error; !error;) {
    received += asio::read(socket, asio::buffer(part), error);
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  EXPECT_GT(received, size);
  server.stop();
  serving.join();
}

TEST_F(ServerTest, SaysWhatIsWrongWithARequest) {
  EXPECT_THAT(ask("hello\r\n\r\n"), StartsWith("HTTP/1.1 400 "));
  EXPECT_THAT(ask("GET / HTTP/1.1\r\nX: " + std::string(20'000, 'x') + "\r\n\r\n"),
              StartsWith("HTTP/1.1 431 "));
  EXPECT_THAT(ask("POST / HTTP/1.1\r\nContent-Length: 99999999\r\n\r\n"),
              StartsWith("HTTP/1.1 413 "));
  EXPECT_THAT(ask("GET /fail HTTP/1.1\r\nConnection: close\r\n\r\n"),
              AllOf(StartsWith("HTTP/1.1 500 "), HasSubstr("no luck")));
}

TEST_F(ServerTest, RefusesAnAddressThatIsTaken) {
  const std::string address = server_.address();
  const auto port = static_cast<std::uint16_t>(std::stoi(address.substr(address.rfind(':') + 1)));
  const auto listen_again = [&] {
    Server second({.address = "127.0.0.1", .port = port},
                  [](const Request&) { return Response{}; });
  };
  try {
    listen_again();
    FAIL();
  } catch (const std::runtime_error& error) {
    EXPECT_THAT(error.what(), AllOf(HasSubstr("cannot listen on 127.0.0.1:"), HasSubstr("in use")));
  }
  EXPECT_THROW(Server({.address = "here"}, nullptr), std::invalid_argument);
}

const std::string one_request = "GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";

// One thread makes them, and the second waits until somebody has read the first.
TEST(LongAnswers, LeaveWhenTheyAreReady) {
  std::atomic<int> begun = 0;
  std::promise<void> read;
  const auto was_read = read.get_future().share();
  Server server(
      {},
      [&](const Request&) {
        if (++begun == 1) return text_response(200, "first");
        const auto state = was_read.wait_for(std::chrono::seconds(20));
        return text_response(200, state == std::future_status::ready ? "in turn" : "stuck");
      },
      [](const Request&) { return true; });
  std::thread serving([&server] { server.run(); });
  asio::io_context context;
  std::vector<tcp::socket> clients;
  for (int i = 0; i < 2; ++i) {
    connect_to(clients.emplace_back(context), server.address());
    asio::write(clients.back(), asio::buffer(one_request));
  }
  std::vector<std::string> answers(2);
  boost::system::error_code error;
  std::thread second([&] {
    boost::system::error_code ignored;
    asio::read(clients[1], asio::dynamic_buffer(answers[1]), ignored);
    if (answers[1].ends_with("first")) read.set_value();
  });
  asio::read(clients[0], asio::dynamic_buffer(answers[0]), error);
  if (answers[0].ends_with("first")) read.set_value();
  second.join();
  server.stop();
  serving.join();
  EXPECT_THAT(answers, testing::UnorderedElementsAre(EndsWith("first"), EndsWith("in turn")));
}

TEST(LongAnswers, AreOnTheirWayToSoManyAtATime) {
  std::promise<void> ready;
  const auto is_ready = ready.get_future().share();
  Server server(
      {},
      [&](const Request&) {
        is_ready.wait();
        return text_response(200, "done");
      },
      [](const Request&) { return true; });
  std::thread serving([&server] { server.run(); });
  std::vector<std::future<std::string>> answers;
  for (std::size_t i = 0; i <= Server::slow_answers_max; ++i) {
    answers.push_back(
        std::async(std::launch::async, [&server] { return talk(server.address(), one_request); }));
  }
  // One of them is refused before any is ready.
  std::size_t refused = 0;
  while (refused == 0) {
    for (auto& answer : answers) {
      if (answer.wait_for(std::chrono::milliseconds(1)) == std::future_status::ready) ++refused;
    }
  }
  ready.set_value();
  std::size_t done = 0;
  for (auto& answer : answers) done += answer.get().ends_with("done") ? 1 : 0;
  server.stop();
  serving.join();
  EXPECT_EQ(refused, 1U);
  EXPECT_EQ(done, Server::slow_answers_max);
}

TEST(ServerAtItsEnd, BeginsNoMoreResponses) {
  std::atomic<int> asked = 0;
  std::atomic<int> begun = 0;
  std::promise<void> ready;
  const auto is_ready = ready.get_future().share();
  Server server(
      {},
      [&](const Request&) {
        ++begun;
        is_ready.wait();
        return Response{};
      },
      [&](const Request&) { return ++asked > 0; });
  std::thread serving([&server] { server.run(); });
  asio::io_context context;
  std::vector<tcp::socket> clients;
  for (int i = 0; i < 3; ++i) {
    connect_to(clients.emplace_back(context), server.address());
    asio::write(clients.back(), asio::buffer("GET / HTTP/1.1\r\nHost: x\r\n\r\n"s));
  }
  while (asked < 3 || begun < 1) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  server.stop();
  ready.set_value();
  serving.join();
  EXPECT_EQ(begun, 1);
}

// Of a response that takes for ever.
TEST(ServerAtItsEnd, IsOverAtTheSecondSignal) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto serve = [] {
    Server server({}, [](const Request&) -> Response {
      for (;;) {
        ::kill(::getpid(), SIGINT);
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
      }
    });
    server.stop_at_signals();
    std::thread client([&server] { talk(server.address(), "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); });
    server.run();
  };
  EXPECT_EXIT(serve(), testing::KilledBySignal(SIGINT), "");
}

// `bruit serve`, which has said where it listens.
struct ServeCommand {
  ServeCommand() {
    const std::string line = child.line();
    EXPECT_THAT(line, MatchesRegex("http://127.0.0.1:[0-9]+/[?]token=[0-9a-f]{32}  runs in .*"));
    token = line.substr(line.find('=') + 1, 32);
    address = line.substr(7, line.find('/', 7) - 7);
  }
  cli::TemporaryFolder store;
  maelstrom::Child child{"bruit", {"serve", "--port", "0", "--store", store.path().string()}};
  std::string address;
  std::string token;

  std::string get(const std::string& target) const {
    return talk(address, "GET " + target + " HTTP/1.1\r\nHost: " + address +
                             "\r\nConnection: close\r\n\r\n");
  }
};

TEST(ServeCommandTest, GivesRunsOnlyForItsOwnToken) {
  const ServeCommand command;
  const ServeCommand other;
  EXPECT_THAT(command.get("/api/runs"), StartsWith("HTTP/1.1 403 "));
  EXPECT_THAT(command.get("/api/runs?token=" + other.token), StartsWith("HTTP/1.1 403 "));
  EXPECT_THAT(command.get("/?token=" + command.token),
              AllOf(StartsWith("HTTP/1.1 200 "), HasSubstr("Referrer-Policy: no-referrer"),
                    testing::Not(HasSubstr(command.token))));
}

TEST(ServeCommandTest, AnswersUntilItIsInterrupted) {
  for (const int number : {SIGINT, SIGTERM}) {
    ServeCommand command;
    EXPECT_THAT(command.get("/api/runs?token=" + command.token),
                AllOf(StartsWith("HTTP/1.1 200 OK"), HasSubstr("\"runs\":[]")));
    EXPECT_THAT(
        talk(command.address, "GET / HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n"),
        StartsWith("HTTP/1.1 403 "));
    command.child.signal(number);
    EXPECT_EQ(command.child.wait(), 0);
  }
}

TEST(ServeCommandTest, SaysWhatItCannotListenOn) {
  maelstrom::Child child("bruit", {"serve", "--listen", "nowhere"});
  EXPECT_EQ(child.wait(), 254);
  EXPECT_THAT(child.errors(),
              HasSubstr("nowhere is not a valid address; expected one like 127.0.0.1"));
}

}  // namespace
}  // namespace bruit::serve::server_test
