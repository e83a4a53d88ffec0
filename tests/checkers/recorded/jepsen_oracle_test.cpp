// The checkers of Jepsen's workloads agree with naive ones on small random histories. Clients act
// on correct objects, with failures and timeouts; half of the histories are then spoilt.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "checkers/recorded/history_text.h"
#include "checkers/recorded/naive_jepsen.h"

namespace bruit::workbench::jepsen_oracle_test {
namespace {

using naive_jepsen::Operation;
using naive_jepsen::Operations;
using naive_jepsen::Verdict;

enum class Keys : unsigned char { none, pairs, field };

class RandomHistory {
 public:
  RandomHistory(std::string workload, unsigned seed)
      : workload_(std::move(workload)), random_(seed), keys_(static_cast<Keys>(seed % 3)) {
    for (int count = 2 + below(8); count > 0; --count) operations_.push_back(draw_operation());
    for (int key = 0; key < key_count(); ++key)
      operations_.push_back({.f = last_function(), .key = key});
    run();
    if (below(2) == 0) spoil();
  }

  Verdict verdict(Verdict (*check)(const Operations&)) const {
    Verdict worst = Verdict::valid;
    for (int key = 0; key < key_count(); ++key) {
      Operations own = operations_;
      std::erase_if(own, [key](const Operation& each) { return each.key != key; });
      worst = std::max(worst, check(own));
    }
    return worst;
  }

  std::string text() const {
    std::map<int, std::string> entries;
    for (const Operation& each : operations_) {
      entries[each.begin] = entry(each, "invoke");
      if (!each.outcome.empty()) entries[each.end] = entry(each, each.outcome);
    }
    std::string text;
    for (const auto& [moment, line] : entries) text += line;
    return text;
  }

 private:
  int below(int limit) { return static_cast<int>(random_() % static_cast<unsigned>(limit)); }
  int key_count() const { return keys_ == Keys::none ? 1 : 2; }
  std::string last_function() const {
    if (workload_ == "mutex") return "acquire";
    return workload_ == "queue" ? "drain" : "read";
  }

  Operation draw_operation() {
    const bool changes = below(5) < 3;
    Operation next{.f = changes ? "add" : "read",
                   .key = below(key_count()),
                   .argument = static_cast<int>(operations_.size())};
    if (workload_ == "counter") next.argument = below(6) - 1;
    if (workload_ == "bank" && changes) next.f = "transfer";
    if (workload_ == "mutex") next.f = below(2) == 0 ? "acquire" : "release";
    if (workload_ == "queue") {
      next.f = changes ? "enqueue" : "dequeue";
      next.argument = below(5);
    }
    return next;
  }

  // Each operation takes effect at one moment of its interval. One without an outcome may not.
  void run() {
    std::map<int, std::vector<int>> objects;
    std::vector<std::pair<Operation*, bool>> open;  // and whether it has had its moment
    std::size_t next = 0;
    for (int moment = 0; next < operations_.size() || !open.empty(); ++moment) {
      const bool is_last = next + static_cast<std::size_t>(key_count()) >= operations_.size();
      if (next < operations_.size() && (open.empty() || (!is_last && below(3) == 0))) {
        operations_[next].begin = moment;
        operations_[next].process = static_cast<int>(next);
        open.emplace_back(&operations_[next++], false);
        continue;
      }
      const auto chosen = open.begin() + below(static_cast<int>(open.size()));
      Operation& operation = *chosen->first;
      if (std::exchange(chosen->second, true)) {
        operation.end = moment;
        open.erase(chosen);
        continue;
      }
      const bool happens = below(8) > 0 && apply(operation, objects[operation.key]);
      operation.outcome = happens ? "ok" : "fail";
      if (below(8) == 0) operation.outcome = below(2) == 0 ? "info" : "";
    }
  }

  // The object is the list of what was added, enqueued, transferred or acquired.
  static bool change(Operation& operation, std::vector<int>& object) {
    if (operation.f == "acquire" && !object.empty()) return false;
    if (operation.f == "release" || operation.f == "dequeue") {
      if (object.empty()) return false;
      if (operation.f == "dequeue") operation.result = {object.front()};
      object.erase(object.begin());
    } else if (operation.f == "drain") {
      operation.result = std::exchange(object, {});
    } else {
      object.push_back(operation.argument);
    }
    return true;
  }

  bool apply(Operation& operation, std::vector<int>& object) const {
    if (operation.f != "read") return change(operation, object);
    const int sum = std::accumulate(object.begin(), object.end(), 0);
    operation.result = object;
    if (workload_ == "counter") operation.result = {sum};
    if (workload_ == "bank") operation.result = {50 - sum, sum};
    return true;
  }

  void spoil() {
    const bool takes_last = below(2) == 0;
    Operation& victim =
        takes_last
            ? operations_.back()
            : operations_[static_cast<std::size_t>(below(static_cast<int>(operations_.size())))];
    std::vector<int>& result = victim.result;
    if (result.empty() && victim.f != "read" && victim.f != "drain") {
      if (victim.f != "dequeue") victim.outcome = victim.outcome == "ok" ? "fail" : "ok";
    } else if (workload_ == "counter" || workload_ == "bank") {
      if (result.empty()) return;
      const int error = below(7) - 3;
      result.back() += error;
      if (workload_ == "bank" && below(2) == 0) result.front() -= error;
    } else {
      if (!result.empty() && (victim.f == "dequeue" || below(3) > 0)) result.erase(result.begin());
      if (victim.f == "dequeue" || below(2) == 0)
        result.push_back(below(naive_jepsen::value_max + 1));
    }
  }

  std::string value(const Operation& each, bool is_result) const {
    if (each.f == "transfer") return fmt::format("{{:from 0, :to 1, :amount {}}}", each.argument);
    if (each.f == "add" || each.f == "enqueue") return std::to_string(each.argument);
    if (!is_result || workload_ == "mutex") return "nil";
    if (workload_ == "bank") return fmt::format("{{0 {}, 1 {}}}", each.result[0], each.result[1]);
    if (workload_ == "counter" || each.f == "dequeue") return std::to_string(each.result[0]);
    return fmt::format("[{}]", fmt::join(each.result, " "));
  }

  std::string entry(const Operation& each, const std::string& type) const {
    std::string text = value(each, type == "ok");
    if (keys_ == Keys::pairs) text = fmt::format("[{} {}]", each.key, text);
    if (keys_ == Keys::field) text += fmt::format(", :key {}", each.key);
    return history_text::entry(type, std::to_string(each.process), each.f, text);
  }

  std::string workload_;
  std::mt19937 random_;
  Keys keys_;
  Operations operations_;
};

class JepsenOracleSlow : public history_text::HistoryText {
 protected:
  void compare(const std::string& workload, Verdict (*naive)(const Operations&)) {
    constexpr std::array as_validity{Validity::valid, Validity::unknown, Validity::invalid};
    std::map<Verdict, int> counts;
    for (unsigned seed = 0; seed < 10'000; ++seed) {
      const RandomHistory history(workload, seed);
      const Verdict expected = history.verdict(naive);
      ++counts[expected];
      ASSERT_EQ(verdict(history.text(), {.workload = workload, .workload_only = true}),
                as_validity.at(static_cast<std::size_t>(expected)))
          << "seed " << seed << ":\n"
          << history.text();
    }
    EXPECT_GT(counts[Verdict::valid], 3000);
    EXPECT_GT(counts[Verdict::invalid], 500);
    fmt::print("{}: {} valid, {} unknown, {} invalid\n", workload, counts[Verdict::valid],
               counts[Verdict::unknown], counts[Verdict::invalid]);
  }
};

TEST_F(JepsenOracleSlow, Set) { compare("set", naive_jepsen::check_set); }
TEST_F(JepsenOracleSlow, SetFull) { compare("set-full", naive_jepsen::check_set_full); }
TEST_F(JepsenOracleSlow, Counter) { compare("counter", naive_jepsen::check_counter); }
TEST_F(JepsenOracleSlow, Bank) { compare("bank", naive_jepsen::check_bank); }
TEST_F(JepsenOracleSlow, Mutex) { compare("mutex", naive_jepsen::check_mutex); }
TEST_F(JepsenOracleSlow, Queue) { compare("queue", naive_jepsen::check_queue); }

}  // namespace
}  // namespace bruit::workbench::jepsen_oracle_test
