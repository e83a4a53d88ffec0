// The model of get, put and append, against a checker that tries every order.
#include "bruit/checkers/objects/key_value.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/basics/random.h"
#include "bruit/report/register_picture.h"
#include "checkers/recorded/history_text.h"

namespace bruit::workbench::key_value_test {
namespace {

using history_text::done;
using testing::HasSubstr;
using KeyValue = history_text::HistoryText;

struct Request {
  std::string f;
  std::string value;
  std::size_t invoked = 0;
  std::size_t completed = 0;
  OpType outcome = OpType::ok;
};

struct Load {
  std::size_t clients = 0;
  std::size_t operations = 0;
  double faults = 0;  // the share of operations that fail or have no outcome
  double lies = 0;  // the share of gets that return an earlier value, and of updates that are lost
  bool has_unique_values = false;
};

// Clients of a store that applies each operation at a random moment while it is open.
class Store {
 public:
  Store(const Load& load, Random& random) : load_(load), random_(random) {
    std::vector<std::optional<std::size_t>> open(load.clients);
    std::vector<bool> is_applied(load.clients);
    for (std::size_t ended = 0; ended < load.operations;) {
      const std::size_t client = random.below(load.clients);
      std::optional<std::size_t>& number = open[client];
      if (!number) {
        if (requests.size() < load.operations) number = invoke();
      } else if (!is_applied[client]) {
        apply(requests[*number]);
        is_applied[client] = true;
      } else {
        requests[*number].completed = record(*number, requests[*number].outcome);
        number.reset();
        is_applied[client] = false;
        ++ended;
      }
    }
  }

  std::vector<Request> requests;
  History history;

 private:
  std::size_t record(std::size_t number, OpType type) {
    history.ops.push_back({.index = history.ops.size(),
                           .type = type,
                           .process = {static_cast<std::int64_t>(number)},
                           .f = requests[number].f,
                           .value = Edn(requests[number].value),
                           .error = {}});
    return history.ops.size() - 1;
  }

  std::size_t invoke() {
    const std::vector<std::string> names{"get", "get", "put", "append", "append"};
    const std::vector<std::string> values{"", "a", "b", "ab"};
    const std::size_t number = requests.size();
    requests.push_back({.f = names[random_.below(names.size())],
                        .value = load_.has_unique_values ? std::to_string(number) + ";"
                                                         : values[random_.below(values.size())]});
    requests.back().invoked = record(number, OpType::invoke);
    return number;
  }

  void apply(Request& request) {
    if (random_.chance(load_.faults))
      request.outcome = random_.chance(0.7) ? OpType::info : OpType::fail;
    const bool lies = random_.chance(load_.lies);
    if (request.f == "get") {
      request.value = lies ? past_[random_.below(past_.size())] : past_.back();
    } else if (!lies && (request.outcome == OpType::ok ||
                         (request.outcome == OpType::info && random_.chance(0.5)))) {
      past_.push_back((request.f == "put" ? "" : past_.back()) + request.value);
    }
  }

  const Load& load_;
  Random& random_;
  std::vector<std::string> past_{""};
};

// NOLINTNEXTLINE(misc-no-recursion)
bool has_valid_order(const std::vector<Request>& rest, const std::string& value) {
  const auto must_happen = [](const Request& each) { return each.outcome == OpType::ok; };
  if (std::ranges::none_of(rest, must_happen)) return true;
  for (std::size_t i = 0; i < rest.size(); ++i) {
    const Request& next = rest[i];
    const auto comes_first = [&](const Request& other) {
      return must_happen(other) && other.completed < next.invoked;
    };
    if (next.outcome == OpType::fail || std::ranges::any_of(rest, comes_first)) continue;
    if (next.f == "get" && next.value != value) continue;
    std::vector<Request> others = rest;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
    if (has_valid_order(others, next.f == "append" ? value + next.value : next.value)) return true;
  }
  return false;
}

// Each step lies within its operation, and the last state is not the one that the get returned.
void expect_picture(const KeyResult& object, const History& history) {
  const report::RegisterPicture picture = report::picture_of(object, history);
  ASSERT_FALSE(picture.orders.empty());
  for (const auto& order : picture.orders) {
    EXPECT_NE(object.values[order.found], rejected_reply(object, history).edn());
    for (const auto& step : order.steps) {
      const auto& operation = picture.operations[step.operation];
      const std::size_t completed = operation.completed.value();
      EXPECT_GE(step.after, operation.invoked);
      EXPECT_TRUE(step.after < completed || history.ops[completed].type == OpType::info);
    }
  }
}

TEST(KeyValueModel, AgreesWithTryingEveryOrder) {
  int invalid = 0;
  for (std::uint64_t seed = 0; seed < 10'000; ++seed) {
    Random random(seed, 1);
    const Load load{1 + random.below(4), 2 + random.below(8), 0.2, 0.3, random.chance(0.3)};
    const Store store(load, random);
    const CheckResult result = check_key_value(store.history);
    ASSERT_EQ(result.validity, valid_if(has_valid_order(store.requests, ""))) << "seed " << seed;
    if (result.validity == Validity::valid) continue;
    ++invalid;
    expect_picture(result.pictures.linearizations.keys.front(), store.history);
  }
  EXPECT_GT(invalid, 1'500);
  EXPECT_LT(invalid, 8'500);
}

TEST(KeyValueModel, DecidesLongHistoriesOfBusyClients) {
  for (const double lies : {0.0, 0.01}) {
    Random random(1, 2);
    const Load load{10, 5'000, 0.02, lies, true};
    EXPECT_EQ(check_key_value(Store(load, random).history).validity, valid_if(lies == 0));
  }
}

TEST_F(KeyValue, KeysAreFieldsOrPairs) {
  const std::string updates = done("put", R"("a", :key "k")") + done("append", R"("b", :key "k")") +
                              done("append", R"("c", :key "l")");
  EXPECT_EQ(verdict(updates + done("get", R"(nil, :key "k")", R"("ab")")), Validity::valid);
  const Judgement stale = judge(updates + done("get", R"(nil, :key "k")", R"("a")"));
  EXPECT_EQ(validity_of(stale.results), Validity::invalid);
  EXPECT_THAT(stale.words, HasSubstr(R"(Key "k": The get of process 0 (index 7) returned "a", but )"
                                     R"(a valid order of the earlier operations gives "ab".)"));
  const std::string puts = done("put", "[1 5]") + done("put", "[2 6]");
  EXPECT_EQ(verdict(puts + done("get", "[1 nil]", "[1 5]")), Validity::valid);
  EXPECT_EQ(verdict(puts + done("get", "[1 nil]", "[1 6]")), Validity::invalid);
}

TEST_F(KeyValue, AKeyStartsEmptyOrWithTheInitialValue) {
  const std::string append = done("append", R"("b")", R"("old")");
  EXPECT_EQ(verdict(done("get", "nil") + append + done("get", "nil", R"("b")")), Validity::valid);
  EXPECT_EQ(verdict(append + done("get", "nil")), Validity::invalid);
  EXPECT_EQ(verdict(append + done("get", "nil", R"("ab")"), {.workload = "", .initial_value = "a"}),
            Validity::valid);
  EXPECT_EQ(verdict(append), Validity::unknown);
  EXPECT_THAT(error(done("append", "1") + done("get", "nil", "[1]")), HasSubstr("only strings"));
}

}  // namespace
}  // namespace bruit::workbench::key_value_test
