// The picture of a register that is not linearizable shows a true order, whatever the history.
#include "bruit/report/register_picture.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "bruit/basics/random.h"

namespace bruit::workbench::report::register_picture_test {
namespace {

template <typename Choice>
Choice mostly(double chance, Choice usual, Choice second, Choice third, Random& random) {
  if (random.chance(chance)) return usual;
  return random.chance(0.5) ? second : third;
}

// Clients that get random results, so that most histories are not linearizable.
History random_results(Random& random) {
  History history;
  std::vector<std::optional<Op>> open(2 + random.below(5));
  const auto value = [&] { return Edn(random.below(3)); };
  while (history.ops.size() < 60) {
    const std::size_t client = random.below(open.size());
    Op op = open[client].value_or(Op{});
    op.index = history.ops.size();
    op.process = {static_cast<std::int64_t>(client)};
    if (!open[client]) {
      op.f = mostly(0.6, "write", "read", "cas", random);
      if (op.f != "read") op.value = op.f == "cas" ? Edn(EdnVector{{value(), value()}}) : value();
      open[client] = op;
    } else {
      op.type = mostly(0.85, OpType::ok, OpType::fail, OpType::info, random);
      if (op.f == "read") op.value = value();
      open[client].reset();
    }
    history.ops.push_back(std::move(op));
  }
  return history;
}

void expect_true_order(const RegisterPicture::Order& order, const RegisterPicture& picture,
                       const KeyResult& key) {
  using Kind = RegisterOperation::Kind;
  std::uint32_t state = order.initial;
  std::size_t previous = picture.from;
  std::set<std::size_t> ordered;
  for (const RegisterPicture::Step& step : order.steps) {
    const auto operation = std::ranges::find(
        key.operations, picture.operations.at(step.operation).invoked, &RegisterOperation::invoked);
    ASSERT_NE(operation, key.operations.end());
    ASSERT_TRUE(std::max(previous, operation->invoked) <= step.after &&
                step.after < operation->completed);
    const bool is_culprit = step.operation == picture.culprit;
    ASSERT_TRUE(operation->kind == Kind::write ||
                state == (is_culprit ? order.found : operation->expected));
    if (!is_culprit && operation->kind != Kind::read) state = operation->written;
    ASSERT_EQ(step.state, state);
    previous = step.after;
    ordered.insert(step.operation);
  }
  EXPECT_TRUE(ordered.contains(picture.culprit));
  EXPECT_EQ(ordered.size(), order.steps.size());
}

TEST(RegisterPicture, HasATrueOrderForEachPossibleState) {
  int pictures = 0;
  for (std::uint64_t seed = 0; seed < 1'000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed, 1);
    const History history = random_results(random);
    const KeyResult key = check_lin_kv(history).keys.front();
    const auto& found = key.result.counterexample;
    if (!found) continue;
    ++pictures;
    const RegisterPicture picture = picture_of(key, history);
    EXPECT_EQ(picture.operations.at(picture.culprit).completed,
              key.operations[found->operation].completed);
    std::vector<std::uint32_t> states;
    for (const RegisterPicture::Order& order : picture.orders) {
      states.push_back(order.found);
      expect_true_order(order, picture, key);
    }
    std::ranges::sort(states);
    EXPECT_EQ(states, found->possible);
  }
  EXPECT_GT(pictures, 500);
}

TEST(RegisterPicture, StaysSmallIfTheCulpritWasOpenForLong) {
  History history;
  const auto add = [&](std::int64_t process, OpType type, const char* f, Edn value) {
    history.ops.push_back({.index = history.ops.size(),
                           .type = type,
                           .process = {process},
                           .f = f,
                           .value = std::move(value),
                           .error = {}});
  };
  add(0, OpType::invoke, "read", {});
  for (int i = 0; i < 2'000; ++i) {
    add(1, OpType::invoke, "write", i % 2);
    add(1, i % 5 == 0 ? OpType::fail : OpType::ok, "write", i % 2);
  }
  add(0, OpType::ok, "read", 7);
  const RegisterPicture picture = picture_of(check_lin_kv(history).keys.front(), history);
  EXPECT_LT(picture.operations.size(), 100U);
  EXPECT_EQ(picture.operations.at(picture.culprit).label, "read 7");
  ASSERT_FALSE(picture.orders.empty());
  const RegisterPicture::Order& order = picture.orders.front();
  EXPECT_EQ(order.steps_before + order.steps.size(), 1'601U);
}

}  // namespace
}  // namespace bruit::workbench::report::register_picture_test
