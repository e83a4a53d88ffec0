// `bruit-agent watch`.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/key_mirror.h"
#include "bruit/agent/client/reconnect.h"
#include "bruit/agent/client/shell_command.h"
#include "bruit/agent/client/stop_request.h"
#include "bruit/agent/client/watch_state.h"

namespace bruit::agent {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds whole_state_interval{1};

std::chrono::milliseconds next_retry(std::chrono::milliseconds delay) {
  return std::clamp(2 * delay, first_retry, command_retry_max);
}

// Acts on the state of the mirror.
class Watcher {
 public:
  virtual ~Watcher() = default;
  // Runs at most one command. Returns when it wants to be called again without a change.
  virtual Clock::time_point act(KeyMirror& mirror) = 0;
};

// Handles each key that differs from what it has applied. A key whose command fails is retried
// with its latest value, and holds up no other key.
class KeyWatcher final : public Watcher {
 public:
  explicit KeyWatcher(const WatchOptions& options) : options_(options), state_(options) {
    for (const auto& [key, hash] : state_.applied()) schedule(key, Clock::now());
  }

  Clock::time_point act(KeyMirror& mirror) override {
    for (const std::string& key : mirror.take_changed()) schedule(key, Clock::now());
    while (!queue_.empty() && queue_.begin()->first <= Clock::now()) {
      const std::string key = std::move(queue_.extract(queue_.begin()).value().second);
      const auto held = mirror.keys().find(key);
      const std::string* value = held != mirror.keys().end() ? &held->second : nullptr;
      const std::chrono::milliseconds delay = due_.extract(key).mapped().delay;
      if (state_.has_applied(key, value)) continue;
      apply(key, value, delay);
      break;
    }
    return queue_.empty() ? Clock::time_point::max() : queue_.begin()->first;
  }

 private:
  struct Due {
    Clock::time_point at;
    std::chrono::milliseconds delay;  // since its command failed
  };

  // A key that is waiting keeps its place, so that frequent changes do not starve it.
  void schedule(const std::string& key, Clock::time_point at,
                std::chrono::milliseconds delay = {}) {
    const auto [due, is_new] = due_.try_emplace(key, Due{at, delay});
    if (!is_new && due->second.at <= at) return;
    queue_.erase({std::exchange(due->second.at, at), key});
    queue_.emplace(at, key);
  }

  void apply(const std::string& key, const std::string* value, std::chrono::milliseconds delay) {
    if (options_.command.empty()) {
      state_.mark(key);
      print(event_line(key, value, options_.json));
      return state_.record(key, value);
    }
    // The command would get the key up to that byte, which is another key.
    if (key.contains('\0')) {
      return report(
          fmt::format("skipping the key \"{}\", because no environment variable can hold "
                      "a zero byte. Use --all for such keys",
                      escaped(key)));
    }
    ::setenv("BRUIT_KEY", key.c_str(), 1);
    ::setenv("BRUIT_EVENT", value != nullptr ? "set" : "del", 1);
    const std::string input =
        options_.json ? event_line(key, value, true) : (value != nullptr ? *value : std::string());
    state_.mark(key);
    const auto failure = run_shell_command(options_.command, input, state_.lock());
    if (!failure) return state_.record(key, value);
    delay = next_retry(delay);
    report(fmt::format("the command for the key \"{}\" {}; retrying in {} ms", escaped(key),
                       failure->text, delay.count()));
    schedule(key, Clock::now() + delay, delay);
  }

  const WatchOptions& options_;
  WatchState state_;
  std::map<std::string, Due> due_;
  std::set<std::pair<Clock::time_point, std::string>> queue_;  // the same keys
};

// Handles the whole state at the start and after changes.
class StateWatcher final : public Watcher {
 public:
  explicit StateWatcher(const WatchOptions& options) : options_(options) {}

  Clock::time_point act(KeyMirror& mirror) override {
    is_outdated_ = !mirror.take_changed().empty() || is_outdated_;
    if (is_outdated_ && Clock::now() >= earliest_) apply(listing_of(mirror.keys(), options_.json));
    return is_outdated_ ? earliest_ : Clock::time_point::max();
  }

 private:
  void apply(const std::string& listing) {
    std::optional<CommandFailure> failure;
    if (options_.command.empty()) {
      print(listing + '\n');
    } else {
      failure = run_shell_command(options_.command, listing, nullptr);
    }
    is_outdated_ = failure.has_value();
    delay_ = failure ? std::max<std::chrono::milliseconds>(next_retry(delay_), whole_state_interval)
                     : std::chrono::milliseconds();
    if (failure)
      report(fmt::format("the command {}; retrying in {} ms", failure->text, delay_.count()));
    earliest_ = Clock::now() + (failure ? delay_ : whole_state_interval);
  }

  const WatchOptions& options_;
  bool is_outdated_ = true;
  Clock::time_point earliest_{};
  std::chrono::milliseconds delay_{};
};

[[noreturn]] void follow_keys(Connection& connection, const WatchOptions& options,
                              KeyMirror& mirror, Watcher& watcher) {
  if (const auto loading = select_database(connection, options.database)) {
    report("waiting: " + *loading);
  }
  mirror.start(connection, options.pattern);
  while (true) {
    throw_if_stop_requested();
    const Clock::time_point next = watcher.act(mirror);
    const Clock::duration wait = std::min<Clock::duration>(next - Clock::now(), command_retry_max);
    mirror.follow(connection, std::chrono::ceil<std::chrono::milliseconds>(wait));
  }
}

}  // namespace

int watch(const std::string& socket, const WatchOptions& options) {
  catch_stop_signals();
  try {
    const std::unique_ptr<Watcher> watcher =
        options.is_whole_state ? std::unique_ptr<Watcher>(std::make_unique<StateWatcher>(options))
                               : std::make_unique<KeyWatcher>(options);
    KeyMirror mirror;
    return with_reconnection(socket, [&](Connection& connection) -> int {
      follow_keys(connection, options, mirror, *watcher);
    });
  } catch (const Stopped&) {
    return 0;
  }
}

}  // namespace bruit::agent
