#include "bruit/agent/client/key_mirror.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "bruit/agent/client/reconnect.h"
#include "bruit/agent/client/stop_request.h"
#include "bruit/agent/protocol/writer.h"

namespace bruit::agent {
namespace {

// So that a stream of changes does not keep the caller from acting on them.
constexpr int pushes_per_call = 10'000;

// For the agent's first reply, and for the end of its loading.
constexpr std::chrono::seconds patience{10};

// Returns the push's words, of which there are as many as its kind has.
std::vector<Reply> receive_push(Connection& connection) {
  std::vector<Reply> words = checked(connection.receive()).elements;
  if (words.empty()) fail_unexpected_reply();
  const std::string& kind = words[0].text;
  const bool is_known = (kind == "set" && words.size() >= 3) ||
                        (kind == "del" && words.size() == 2) || kind == "reset" || kind == "synced";
  if (!is_known) fail_unexpected_reply();
  return words;
}

}  // namespace

std::optional<std::string> select_database(Connection& connection, int database) {
  std::string request;
  Writer(request).bulks({"SELECT", std::to_string(database)});
  connection.send(request);
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (!connection.await_input(patience)) {
    if (std::chrono::steady_clock::now() < deadline) continue;
    throw ConnectionError(fmt::format("the agent has not answered for {} s", patience.count()));
  }
  checked(connection.receive());
  const Reply reply = connection.call({"DBSIZE"});
  if (reply.is_error && reply.text.starts_with(refusal_code::keys_loading)) return reply.reason();
  checked(reply);
  return std::nullopt;
}

std::optional<std::string> select_loaded_database(Connection& connection, int database) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (true) {
    std::optional<std::string> loading = select_database(connection, database);
    if (!loading || std::chrono::steady_clock::now() >= deadline) return loading;
    pause_for(std::chrono::milliseconds(50));
  }
}

void KeyMirror::start(Connection& connection, const std::string& pattern) {
  checked(connection.call({"BRUIT", "WATCH", pattern}));
  take_push(connection);
}

void KeyMirror::follow(Connection& connection, std::chrono::milliseconds timeout) {
  for (int left = pushes_per_call; left > 0 && connection.await_input(timeout); --left) {
    take_push(connection);
    timeout = {};
  }
}

void KeyMirror::take_push(Connection& connection) {
  std::vector<Reply> push = receive_push(connection);
  if (push[0].text == "reset") return take_state(connection);
  if (push[0].text == "synced") fail_unexpected_reply();
  const std::string& key = push[1].text;
  if (push[0].text == "del") {
    if (keys_.erase(key) > 0) changed_.insert(key);
    return;
  }
  const auto [held, is_new] = keys_.try_emplace(key);
  if (is_new || held->second != push[2].text) changed_.insert(key);
  held->second = std::move(push[2].text);
}

// The old state stays until the new one is whole, so that no key seems deleted in between.
void KeyMirror::take_state(Connection& connection) {
  std::vector<std::pair<std::string, std::string>> pushed;
  for (auto push = receive_push(connection); push[0].text != "synced";
       push = receive_push(connection)) {
    if (push[0].text == "del") fail_unexpected_reply();
    if (push[0].text == "reset") pushed.clear();
    if (push[0].text == "set")
      pushed.emplace_back(std::move(push[1].text), std::move(push[2].text));
  }
  // A large map is much faster to fill in order. The last value of a key counts.
  std::ranges::stable_sort(pushed, {}, &decltype(pushed)::value_type::first);
  KeyMap state;
  for (auto& [key, value] : pushed) {
    state.insert_or_assign(state.end(), std::move(key), std::move(value));
  }
  for (const auto& [key, value] : state) {
    const auto held = keys_.extract(key);
    if (!held || held.mapped() != value) changed_.insert(changed_.end(), key);
  }
  for (const auto& [key, value] : keys_) changed_.insert(key);
  keys_ = std::move(state);
}

}  // namespace bruit::agent
