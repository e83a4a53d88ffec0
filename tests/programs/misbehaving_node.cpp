// A node that does what a program should not, on request. See maelstrom/misbehaviour_test.cpp.
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "bruit/maelstrom/run.h"

using namespace bruit::maelstrom;
using namespace std::chrono_literals;

int main() {
  const auto waker = std::make_shared<Waker>();
  const auto program = [waker](Node& node) {
    node.on("echo", [&node](const Message& request) {
      node.reply(request, {{"type", "echo_ok"}});
    });
    node.on("throw", [](const Message&) { throw std::runtime_error("on purpose"); });
    node.on("throw_later", [&node](const Message&) -> Task<> {
      co_await node.sleep(1ms);
      throw std::runtime_error("on purpose, later");
    });
    node.on("print", [&node](const Message& request) {
      std::cout << "debugging: " << request.src << "\n";
      std::printf("and %s\n", node.id().c_str());
      node.reply(request, {{"type", "print_ok"}});
    });
    node.on("print_half_a_line", [](const Message&) {
      std::ios::sync_with_stdio(false);  // so std::cout knows nothing of it
      std::printf("half a line");
    });
    node.on("read_stdin", [&node](const Message& request) {
      char byte = 0;
      node.reply(request, {{"type", "read_stdin_ok"}, {"size", ::read(STDIN_FILENO, &byte, 1)}});
    });
    // Somebody presses Ctrl-C meanwhile.
    node.on("never_return", [](const Message&) {
      std::raise(SIGINT);
      std::raise(SIGINT);
      std::this_thread::sleep_for(600ms);
      std::cerr << "again\n";
      std::raise(SIGINT);
      std::exit(EXIT_FAILURE);
    });
    node.on("never_answer", [](const Message&) {});
    node.on("wait_forever", [&node](const Message&) -> Task<> { co_await node.sleep(24h); });
    node.on("block", [&node](const Message& request) {
      std::this_thread::sleep_for(700ms);
      node.reply(request, {{"type", "block_ok"}});
    });
    node.on("flood", [&node](const Message& request) {
      const std::string text(1000, 'x');
      for (int i = 0; i < 1'000'000; ++i)
        node.send(request.src, {{"type", "noise"}, {"text", text}});
    });
    node.on("call_the_dead", [&node](const Message&) {
      for (int i = 0; i < 1'000'000; ++i) node.rpc("n2", {{"type", "wake_up"}}, 1h, {});
    });
    // The same, but it takes no refusal for an answer.
    node.on("insist_on_calling_the_dead", [&node](const Message& request) {
      const std::int64_t attempts = required_integer(request.body, "attempts");
      std::int64_t refused = 0;
      for (std::int64_t i = 0; i < attempts; ++i) {
        try {
          node.rpc("n2", {{"type", "wake_up"}}, 1h, {});
        } catch (const RpcError&) {
          ++refused;
        }
      }
      node.reply(request, {{"type", "insisted"}, {"refused", refused}});
    });
    // A million calls, a thousand at a time, until all have been given up.
    node.on("call_the_dead_in_waves", [&node](const Message& request) -> Task<> {
      const json::object body{{"type", "wake_up"}};
      const json::object wave_over{{"type", "wave_over"}};
      int timeouts = 0;
      for (int wave = 0; wave < 1'000; ++wave) {
        std::vector<Call> calls;
        for (int i = 0; i < 1'000; ++i) calls.push_back(node.call("n2", body, 1ms));
        for (auto& call : calls) {
          const CallResult result = co_await std::move(call).result();
          if (!result && result.error().code() == ErrorCode::timeout) ++timeouts;
        }
        // All calls together exceed the output limit. Without this wait for the reader, a slow
        // reader would make the node refuse the last calls.
        co_await node.call(request.src, wave_over, 1h);
      }
      const json::object reply{{"type", "called"}, {"timeouts", timeouts}};
      node.reply(request, reply);
    });
    // A thread that wakes the node a thousand times before it can look.
    const auto woken = std::make_shared<int>(0);
    node.on_wake([woken] { ++*woken; });
    node.on("wake", [&node, waker, woken](const Message& request) -> Task<> {
      *woken = 0;
      std::thread([&waker] {
        for (int i = 0; i < 1'000; ++i) waker->wake();
      }).join();
      co_await node.sleep(10ms);
      const json::object reply{{"type", "woken"}, {"times", *woken}};
      node.reply(request, reply);
    });
  };
  return run(program, {.waker = waker});
}
