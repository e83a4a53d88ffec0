// The checker of logs against a naive one, on random small histories. The naive one follows the
// definitions of the errors with nothing but maps, and looks at everything again and again.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/kafka/kafka.h"
#include "small_log.h"

namespace bruit::workbench::kafka::naive_log_test {
namespace {

// Each error as a text; of keys on whose log there is no agreement only those that do not need one.
class Naive {
 public:
  explicit Naive(const std::vector<Step>& steps) : steps_(steps) {
    for (const char* key : {"a", "b"}) {
      check(key);
      if (is_always_empty(key)) always_empty = true;
    }
    if (!has_order()) errors.insert("empty-transaction-graph");
  }
  std::set<std::string> errors;
  bool invented = false;
  bool always_empty = false;  // polls list a key, and never with a message

 private:
  bool is_always_empty(const std::string& key) const {
    bool is_listed = false;
    for (const Step& step : steps_) {
      const auto found = step.polled.find(key);
      if (step.type != "ok" || found == step.polled.end()) continue;
      if (!found->second.empty()) return false;
      is_listed = true;
    }
    return is_listed;
  }

  // Whether a send or a poll succeeded before another one, or a message was polled that was sent.
  bool has_order() const {
    for (const Step& step : steps_) {
      if (step.f == "assign") continue;
      for (std::size_t i = 0; i < step.before; ++i) {
        if (steps_[i].f != "assign" && steps_[i].type == "ok") return true;
      }
      for (const auto& [key, pairs] : step.polled) {
        for (const auto& [offset, value] : pairs) {
          for (const Step& other : steps_) {
            if (other.f == "send" && other.key == key && other.value == value) return true;
          }
        }
      }
    }
    return false;
  }

  bool was_read(const std::string& key, int value) const {
    return std::any_of(steps_.begin(), steps_.end(), [&](const Step& step) {
      const auto found = step.polled.find(key);
      if (step.type != "ok" || found == step.polled.end()) return false;
      return std::any_of(found->second.begin(), found->second.end(),
                         [&](const auto& pair) { return pair.second == value; });
    });
  }

  void check(const std::string& key) {
    std::map<int, std::set<int>> log;
    for (const Step& step : steps_) {
      if (step.f == "send" && step.key == key && step.type == "ok") {
        log[step.offset].insert(step.value);
      }
      const auto found = step.polled.find(key);
      if (found == step.polled.end()) continue;
      for (const auto& [offset, value] : found->second) log[offset].insert(value);
    }
    bool agreed = true;
    std::map<int, std::set<int>> offsets_of;
    for (const auto& [offset, values] : log) {
      if (values.size() > 1) {
        errors.insert(fmt::format("inconsistent-offsets {} {}", key, offset));
        agreed = false;
      }
      for (const int value : values) offsets_of[value].insert(offset);
    }
    for (const auto& [value, offsets] : offsets_of) {
      if (offsets.size() > 1) errors.insert(fmt::format("duplicate {} {}", key, value));
    }
    for (const Step& step : steps_) {
      if (step.f == "send" && step.key == key) {
        if (step.type == "ok" && !was_read(key, step.value)) {
          errors.insert(fmt::format("unseen {} {}", key, step.value));
        }
        if (step.type == "fail" && was_read(key, step.value)) {
          errors.insert(fmt::format("G1a {} {}", key, step.value));
        }
        // Polled before it was sent.
        for (std::size_t j = 0; j < step.before; ++j) {
          const auto found = steps_[j].polled.find(key);
          if (found == steps_[j].polled.end() || step.type == "fail") continue;
          // Only what is acknowledged comes before anything in time.
          if (steps_[j].type != "ok") continue;
          for (const auto& [offset, value] : found->second) {
            if (value == step.value) errors.insert("cycle");
          }
        }
      }
      const auto found = step.polled.find(key);
      if (found == step.polled.end()) continue;
      for (const auto& [offset, value] : found->second) {
        const bool is_sent = std::any_of(steps_.begin(), steps_.end(), [&](const Step& other) {
          return other.f == "send" && other.key == key && other.value == value;
        });
        if (!is_sent) invented = true;
      }
    }
    if (!agreed) {
      disputed.insert(key);
      return;
    }
    check_order(key, log, offsets_of);
  }

  void check_order(const std::string& key, const std::map<int, std::set<int>>& log,
                   const std::map<int, std::set<int>>& offsets_of) {
    // A value that is there twice counts where it is last.
    const auto index = [&](int value) -> std::optional<int> {
      const auto found = offsets_of.find(value);
      if (found == offsets_of.end()) return std::nullopt;
      return static_cast<int>(std::distance(log.begin(), log.find(*found->second.rbegin())));
    };
    const auto tell = [&](const std::string& prefix, int before, int after) {
      const auto from = index(before);
      const auto to = index(after);
      if (!from || !to || *to - *from == 1) return;
      errors.insert(fmt::format("{}{} {} {} {}", prefix, *to - *from > 1 ? "skip" : "nonmonotonic",
                                key, before, after));
    };
    int bound = -1;
    for (const auto& [value, offsets] : offsets_of) {
      if (!was_read(key, value)) continue;
      bound =
          std::max(bound, static_cast<int>(std::distance(log.begin(), log.find(*offsets.begin()))));
    }
    for (const Step& step : steps_) {
      if (step.f == "send" && step.key == key && step.type == "ok" && !was_read(key, step.value) &&
          *index(step.value) <= bound) {
        errors.insert(fmt::format("lost-write {} {}", key, step.value));
      }
    }
    struct Last {
      std::optional<int> polled;
      bool has_polled = false;
      std::optional<int> sent;
    };
    std::map<int, Last> last;
    for (const Step& step : steps_) {
      Last& mine = last[step.process];
      if (step.f == "assign" && step.type != "fail" && !step.assigned.contains(key)) mine = {};
      if (step.f == "send" && step.key == key && step.type != "fail") {
        if (mine.sent && index(*mine.sent) && index(step.value) &&
            *index(step.value) <= *index(*mine.sent)) {
          errors.insert(fmt::format("send-nonmonotonic {} {} {}", key, *mine.sent, step.value));
        }
        mine.sent = step.value;
      }
      const auto found = step.polled.find(key);
      if (found == step.polled.end()) continue;
      const Pairs& pairs = found->second;
      for (std::size_t i = 1; i < pairs.size(); ++i) {
        tell("int-", pairs[i - 1].second, pairs[i].second);
      }
      if (mine.polled && !pairs.empty()) tell("", *mine.polled, pairs.front().second);
      if (step.type != "ok") continue;
      mine.polled = pairs.empty() ? std::nullopt : std::optional(pairs.back().second);
    }
  }

  const std::vector<Step>& steps_;

 public:
  std::set<std::string> disputed;
};

std::set<std::string> ours(const KafkaCheck& check, const std::set<std::string>& disputed) {
  const MessageHistory& history = check.history;
  const KafkaResult& result = check.result;
  std::set<std::string> errors;
  const auto key = [&](KeyId id) { return *history.key_edn(id).get_if<std::string>(); };
  const auto key_of = [&](MessageId m) { return key(history.messages()[m].key); };
  const auto value = [&](MessageId m) { return *history.value_edn(m).get_if<std::int64_t>(); };
  const auto jumps = [&](const std::vector<Jump>& all, const std::string& name) {
    for (const Jump& jump : all) {
      if (disputed.contains(key_of(jump.before))) continue;
      errors.insert(fmt::format("{} {} {} {}", name, key_of(jump.before), value(jump.before),
                                value(jump.after)));
    }
  };
  for (const MessageId m : result.duplicates) {
    errors.insert(fmt::format("duplicate {} {}", key_of(m), value(m)));
  }
  for (const auto& at : result.inconsistent_offsets) {
    errors.insert(fmt::format("inconsistent-offsets {} {}", key(at.key),
                              check.logs.log(at.key)[at.index].offset));
  }
  for (const MessageId m : result.unseen) {
    errors.insert(fmt::format("unseen {} {}", key_of(m), value(m)));
  }
  for (const auto& read : result.aborted_reads) {
    errors.insert(fmt::format("G1a {} {}", key_of(read.message), value(read.message)));
  }
  for (const auto& lost : result.lost_writes) {
    if (disputed.contains(key_of(lost.message))) continue;
    errors.insert(fmt::format("lost-write {} {}", key_of(lost.message), value(lost.message)));
  }
  jumps(result.poll_skips, "skip");
  jumps(result.nonmonotonic_polls, "nonmonotonic");
  jumps(result.inner_poll_skips, "int-skip");
  jumps(result.inner_nonmonotonic_polls, "int-nonmonotonic");
  jumps(result.nonmonotonic_sends, "send-nonmonotonic");
  if (result.cycles.find("empty-transaction-graph") != nullptr) {
    errors.insert("empty-transaction-graph");
  } else if (!result.cycles.entries.empty()) {
    errors.insert("cycle");
  }
  return errors;
}

TEST(NaiveLog, FindsTheSameInEveryHistory) {
  constexpr std::uint32_t histories = 100'000;
  std::map<std::string, int> counts;
  for (std::uint32_t seed = 1; seed <= histories; ++seed) {
    const std::vector<Step> steps = Generator(seed).run();
    const std::string text = to_history(steps);
    std::istringstream in(text);
    const History history = read_history_edn(in, "history");
    const KafkaCheck check = check_kafka(history);
    const Naive naive(steps);
    ASSERT_EQ(check.result.invented.has_value(), naive.invented) << text;
    ASSERT_EQ(check.result.always_empty.has_value(), naive.always_empty) << text;
    if (naive.invented || naive.always_empty) {
      ASSERT_EQ(check.result.validity, Validity::unknown) << text;
      ++counts[naive.invented ? "invented" : "always-empty"];
      continue;
    }
    ASSERT_EQ(ours(check, naive.disputed), naive.errors) << "seed " << seed << "\n" << text;
    ASSERT_EQ(check.result.validity == Validity::valid, naive.errors.empty()) << text;
    std::set<std::string> kinds;
    for (const auto& error : naive.errors) kinds.insert(error.substr(0, error.find(' ')));
    for (const auto& kind : kinds) ++counts[kind];
    if (naive.errors.empty()) ++counts["valid"];
  }
  for (const auto& [kind, count] : counts) std::printf("%8d %s\n", count, kind.c_str());
  // Each kind was there often enough to mean something.
  for (const char* kind :
       {"valid", "invented", "duplicate", "inconsistent-offsets", "unseen", "G1a", "lost-write",
        "skip", "nonmonotonic", "int-skip", "int-nonmonotonic", "send-nonmonotonic", "cycle",
        "always-empty", "empty-transaction-graph"}) {
    EXPECT_GT(counts[kind], 300) << kind;
  }
}

}  // namespace
}  // namespace bruit::workbench::kafka::naive_log_test
