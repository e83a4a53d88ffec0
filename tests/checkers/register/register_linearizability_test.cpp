// The search for linearizations, against one that tries every order.
#include "bruit/checkers/register/register_linearizability.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "bruit/basics/random.h"
#include "bruit/checkers/register/register_depth_first.h"

namespace bruit::workbench::register_linearizability_test {
namespace {

using Kind = RegisterOperation::Kind;
constexpr std::size_t never = RegisterOperation::never;
using testing::ElementsAre;

RegisterOperation read(std::uint32_t value, std::size_t invoked, std::size_t completed) {
  return {Kind::read, value, 0, invoked, completed};
}
RegisterOperation write(std::uint32_t value, std::size_t invoked, std::size_t completed) {
  return {Kind::write, 0, value, invoked, completed};
}
RegisterOperation cas(std::uint32_t from, std::uint32_t to, std::size_t invoked,
                      std::size_t completed) {
  return {Kind::cas, from, to, invoked, completed};
}

Validity verdict(const std::vector<RegisterOperation>& operations) {
  return check_register(operations).validity;
}

// Naive: puts any operation next that no other must precede, in every way there is.
class TriesEverything {
 public:
  explicit TriesEverything(const std::vector<RegisterOperation>& operations)
      : operations_(operations), done_(operations.size()) {}

  bool linearizable(std::uint32_t value = 0) {
    bool all_done = true;
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const auto& next = operations_[i];
      if (done_[i]) continue;
      if (next.completed != never) all_done = false;
      const bool must_wait =
          std::any_of(operations_.begin(), operations_.end(), [&](const auto& other) {
            return !done_[static_cast<std::size_t>(&other - operations_.data())] &&
                   other.completed < next.invoked;
          });
      if (must_wait || (next.kind != Kind::write && next.expected != value)) continue;
      done_[i] = true;
      const bool found = linearizable(next.kind == Kind::read ? value : next.written);
      done_[i] = false;
      if (found) return true;
    }
    return all_done;
  }

 private:
  const std::vector<RegisterOperation>& operations_;
  std::vector<bool> done_;
};

struct HistoryShape {
  std::size_t clients;
  std::size_t operations;
  std::uint64_t values;
  double unknown;  // share of writes and cas without completion
  double lies;     // share of reads that return a random value, and cas that succeed anyhow
};

// What clients would see of a register that does each operation at a random moment while it is
// open.
std::vector<RegisterOperation> random_history(const HistoryShape& shape, Random& random) {
  struct Client {
    bool open = false;
    bool done = false;
    RegisterOperation operation;
  };
  std::vector<Client> clients(shape.clients);
  std::vector<RegisterOperation> history;
  std::uint32_t value = 0;
  std::size_t position = 0;
  std::size_t started = 0;
  const auto any_open = [&] {
    return std::any_of(clients.begin(), clients.end(), [](const Client& c) { return c.open; });
  };
  while (started < shape.operations || any_open()) {
    Client& client = clients[random.below(clients.size())];
    auto& operation = client.operation;
    if (!client.open) {
      if (started == shape.operations) continue;
      ++started;
      operation = {.kind = static_cast<Kind>(random.below(3)),
                   .expected = static_cast<std::uint32_t>(random.below(shape.values)),
                   .written = static_cast<std::uint32_t>(1 + random.below(shape.values - 1)),
                   .invoked = position++,
                   .completed = never};
      client.open = true;
      client.done = false;
    } else if (!client.done) {
      client.done = true;
      if (operation.kind == Kind::read) {
        if (!random.chance(shape.lies)) operation.expected = value;
      } else if (operation.kind == Kind::write || operation.expected == value) {
        value = operation.written;
      } else if (!random.chance(shape.lies)) {
        client.open = false;  // it failed and is no part of the history
      }
    } else {
      client.open = false;
      if (operation.kind == Kind::read || !random.chance(shape.unknown)) {
        operation.completed = position++;
      }
      history.push_back(operation);
    }
  }
  return history;
}

TEST(RegisterLinearizability, AgreesWithTryingEveryOrder) {
  int valid = 0;
  int invalid = 0;
  for (std::uint64_t seed = 0; seed < 20'000; ++seed) {
    Random random(seed, 1);
    const HistoryShape shape{.clients = 1 + random.below(4),
                             .operations = 1 + random.below(8),
                             .values = 2 + random.below(3),
                             .unknown = random.chance(0.5) ? 0.3 : 0,
                             .lies = random.chance(0.7) ? 0.2 : 0};
    const auto history = random_history(shape, random);
    const bool expected = TriesEverything(history).linearizable();
    (expected ? valid : invalid) += 1;
    ASSERT_EQ(verdict(history), expected ? Validity::valid : Validity::invalid) << "seed " << seed;
    ASSERT_EQ(search_depth_first(history, 1'000'000).validity, verdict(history)) << "seed " << seed;
    if (shape.lies == 0) {
      ASSERT_TRUE(expected) << "seed " << seed;
    }
  }
  EXPECT_GT(valid, 5'000);
  EXPECT_GT(invalid, 2'000);
}

bool is_linearization(const std::vector<std::size_t>& order,
                      const std::vector<RegisterOperation>& history) {
  std::vector<bool> used(history.size());
  std::uint32_t value = 0;
  std::size_t latest_invocation = 0;
  for (const std::size_t number : order) {
    const RegisterOperation& operation = history[number];
    if (used[number] || operation.completed < latest_invocation) return false;
    if (operation.kind != Kind::write && operation.expected != value) return false;
    if (operation.kind != Kind::read) value = operation.written;
    used[number] = true;
    latest_invocation = std::max(latest_invocation, operation.invoked);
  }
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (!used[i] && history[i].completed != never) return false;
  }
  return true;
}

TEST(RegisterLinearizability, BothSearchesReturnAValidOrder) {
  for (std::uint64_t seed = 0; seed < 3'000; ++seed) {
    Random random(seed, 7);
    const auto history = random_history({2 + random.below(5), 25, 4, 0.15, 0.03}, random);
    const auto order = find_linearization(history);
    ASSERT_EQ(order.has_value(), verdict(history) == Validity::valid) << "seed " << seed;
    if (!order) continue;
    ASSERT_TRUE(is_linearization(*order, history)) << "seed " << seed;
    // Without room for configurations, only the depth-first search can succeed.
    const auto other = find_linearization(history, {.configurations = 0});
    ASSERT_TRUE(other && is_linearization(*other, history)) << "seed " << seed;
  }
}

TEST(RegisterLinearizability, FindsAViolationAfterHundredsOfUnknownOutcomes) {
  Random random(1, 8);
  auto history = random_history({5, 3'000, 5, 0.25, 0}, random);
  ASSERT_GT(std::ranges::count(history, never, &RegisterOperation::completed), 256);
  history.push_back(write(7, 10'000, 10'001));
  history.push_back(write(8, 10'002, 10'003));
  history.push_back(read(7, 10'004, 10'005));
  const auto result =
      check_register(history, {.comparisons = 2'000'000, .depth_first_work = 3'000'000});
  ASSERT_TRUE(result.counterexample);
  EXPECT_EQ(result.counterexample->operation, history.size() - 1);
  EXPECT_THAT(result.counterexample->possible, ElementsAre(1, 2, 3, 4, 8));
  ASSERT_EQ(result.counterexample->prefixes.size(), 1U);
  EXPECT_EQ(result.counterexample->prefixes.front().value, 8U);
}

TEST(RegisterLinearizability, TheRelaxedSearchRejectsOnlyInvalidHistories) {
  int rejected = 0;
  for (std::uint64_t seed = 0; seed < 3'000; ++seed) {
    Random random(seed, 9);
    auto history = random_history({2 + random.below(4), 20, 5, 0.25, 0.05}, random);
    const LinearizabilityResult exact = check_register(history);
    // Swaps that can never apply use up the slots, so that only the relaxed search can decide.
    constexpr std::size_t padding = LinearizabilityLimits::open_operations;
    for (RegisterOperation& operation : history) {
      operation.invoked += padding;
      if (operation.completed != never) operation.completed += padding;
    }
    for (std::size_t i = 0; i < padding; ++i) history.push_back(cas(9, 9, i, never));
    const LinearizabilityResult relaxed = check_register(history, {.depth_first_work = 0});
    if (!relaxed.counterexample) continue;
    ++rejected;
    ASSERT_TRUE(exact.counterexample) << "seed " << seed;
    if (relaxed.counterexample->operation != exact.counterexample->operation) continue;
    ASSERT_THAT(relaxed.counterexample->possible,
                testing::IsSupersetOf(exact.counterexample->possible))
        << "seed " << seed;
  }
  EXPECT_GT(rejected, 500);
}

TEST(RegisterLinearizability, TellsTheFirstOperationThatFitsInNowhere) {
  for (std::uint64_t seed = 0; seed < 5'000; ++seed) {
    Random random(seed, 2);
    const auto history = random_history({3, 8, 3, 0.2, 0.3}, random);
    const auto result = check_register(history);
    if (result.validity == Validity::valid) continue;
    ASSERT_TRUE(result.counterexample.has_value());
    const std::size_t failed = history[result.counterexample->operation].completed;
    // Up to there everything can be linearized if what completes later is still open, with it not.
    std::vector<RegisterOperation> before;
    std::vector<RegisterOperation> with;
    for (const auto& operation : history) {
      RegisterOperation open = operation;
      if (operation.completed > failed) open.completed = never;
      if (operation.invoked > failed) continue;
      // An open read has no result yet.
      if (open.kind == Kind::read && open.completed == never) continue;
      with.push_back(open);
      if (open.completed == failed) {
        if (open.kind == Kind::read) continue;
        open.completed = never;
      }
      before.push_back(open);
    }
    ASSERT_TRUE(TriesEverything(before).linearizable()) << "seed " << seed;
    ASSERT_FALSE(TriesEverything(with).linearizable()) << "seed " << seed;
    // A read in its place would fit with the values that are told to be possible, and no others.
    const auto failing = std::find_if(with.begin(), with.end(), [&](const auto& operation) {
      return operation.completed == failed;
    });
    const auto& possible = result.counterexample->possible;
    failing->kind = Kind::read;
    for (std::uint32_t value = 0; value < 3; ++value) {
      failing->expected = value;
      ASSERT_EQ(TriesEverything(with).linearizable(),
                std::binary_search(possible.begin(), possible.end(), value))
          << "seed " << seed << ", value " << value;
    }
    ASSERT_FALSE(result.counterexample->prefixes.empty());
  }
}

TEST(RegisterLinearizability, KnownHistories) {
  EXPECT_EQ(verdict({}), Validity::valid);
  EXPECT_EQ(verdict({write(1, 0, 1), read(1, 2, 3)}), Validity::valid);
  // Stale: the write had ended before the read began.
  EXPECT_EQ(verdict({write(1, 0, 1), write(2, 2, 3), read(1, 4, 5)}), Validity::invalid);
  // Both orders of a concurrent write and read are fine, ...
  EXPECT_EQ(verdict({write(1, 0, 1), write(2, 2, 5), read(1, 3, 4)}), Validity::valid);
  EXPECT_EQ(verdict({write(1, 0, 1), write(2, 2, 5), read(2, 3, 4)}), Validity::valid);
  // ... but not new and then old.
  EXPECT_EQ(verdict({write(1, 0, 1), write(2, 2, 7), read(2, 3, 4), read(1, 5, 6)}),
            Validity::invalid);
  // Of two swaps from the same value one must fail.
  EXPECT_EQ(verdict({write(1, 0, 1), cas(1, 2, 2, 4), cas(1, 3, 3, 5)}), Validity::invalid);
  EXPECT_EQ(verdict({write(1, 0, 1), cas(1, 2, 2, 4), cas(2, 1, 3, 5)}), Validity::valid);
}

TEST(RegisterLinearizability, AnUnknownOutcomeMayShowAtAnyTimeLaterOrNever) {
  EXPECT_EQ(verdict({write(1, 0, 1), write(2, 2, never), read(1, 3, 4), read(1, 5, 6)}),
            Validity::valid);
  EXPECT_EQ(verdict({write(1, 0, 1), write(2, 2, never), read(1, 3, 4), read(2, 5, 6)}),
            Validity::valid);
  EXPECT_EQ(verdict({write(1, 0, 1), write(2, 2, never), read(2, 3, 4), read(1, 5, 6)}),
            Validity::invalid);
  // Not before it was asked for.
  EXPECT_EQ(verdict({write(1, 0, 1), read(2, 2, 3), write(2, 4, never)}), Validity::invalid);
}

TEST(RegisterLinearizability, SaysWhatTheRegisterCanHaveHeld) {
  const std::vector<RegisterOperation> history{write(1, 0, 1), write(2, 2, 3), write(3, 4, 7),
                                               read(1, 5, 6)};
  const auto result = check_register(history);
  ASSERT_TRUE(result.counterexample.has_value());
  EXPECT_EQ(result.counterexample->operation, 3U);
  EXPECT_THAT(result.counterexample->possible, ElementsAre(2, 3));
  ASSERT_EQ(result.counterexample->prefixes.size(), 1U);
  EXPECT_EQ(result.counterexample->prefixes[0].value, 2U);
  EXPECT_THAT(result.counterexample->prefixes[0].last, ElementsAre(0, 1));
  EXPECT_THAT(result.counterexample->prefixes[0].open, ElementsAre(2, 3));
}

TEST(RegisterLinearizability, AlsoWhatItCanHaveHeldBeforeOthersSawTheNext) {
  const auto result = check_register(std::vector{cas(0, 1, 0, 5), read(1, 1, 3), read(2, 2, 4)});
  ASSERT_TRUE(result.counterexample.has_value());
  EXPECT_EQ(result.counterexample->operation, 2U);
  EXPECT_THAT(result.counterexample->possible, ElementsAre(0, 1));
}

TEST(RegisterLinearizability, WhatAReadReturnedIsNotWhatTheRegisterCanHaveHeld) {
  // Both reads began after both writes: the first to end settles what the other must return.
  const auto result =
      check_register(std::vector{write(1, 0, 2), write(2, 1, 3), read(2, 4, 6), read(1, 5, 7)});
  ASSERT_TRUE(result.counterexample.has_value());
  EXPECT_EQ(result.counterexample->operation, 3U);
  EXPECT_THAT(result.counterexample->possible, ElementsAre(2));
}

TEST(RegisterLinearizability, IsUnknownWhereItsLimitsEnd) {
  // Twelve swaps at once and a chain through all of them.
  std::vector<RegisterOperation> history;
  for (std::uint32_t i = 0; i < 12; ++i) history.push_back(cas(i % 3, (i + 1) % 3, i, 100 + i));
  EXPECT_EQ(verdict(history), Validity::valid);
  using Limit = LinearizabilityResult::Limit;
  const auto few = check_register(history, {.configurations = 20, .depth_first_work = 0});
  EXPECT_EQ(few.validity, Validity::unknown);
  EXPECT_EQ(few.limit, Limit::configurations);
  const auto hasty = check_register(history, {.comparisons = 20, .depth_first_work = 0});
  EXPECT_EQ(hasty.validity, Validity::unknown);
  EXPECT_EQ(hasty.limit, Limit::comparisons);

  history.clear();
  for (std::uint32_t i = 0; i < 300; ++i) history.push_back(write(1, i, never));
  history.push_back(read(1, 300, 301));
  EXPECT_EQ(verdict(history), Validity::valid);
  const auto crowded = check_register(history, {.depth_first_work = 0});
  EXPECT_EQ(crowded.validity, Validity::unknown);
  EXPECT_EQ(crowded.limit, Limit::open_operations);
}

TEST(RegisterLinearizability, ThousandsOfOperationsByTwentyBusyClientsStayCheap) {
  Random random(1, 3);
  const auto result = check_register(random_history({20, 10'000, 5, 0, 0}, random));
  EXPECT_EQ(result.validity, Validity::valid);
  EXPECT_LT(result.configurations_most, 5'000U);
}

TEST(RegisterLinearizability, DecidesValidHistoriesWithManyTimeouts) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    Random random(seed, 3);
    const auto history = random_history({5, 1'000, 5, 0.15, 0}, random);
    EXPECT_EQ(check_register(history, {.comparisons = 10'000}).validity, Validity::valid) << seed;
  }
}

TEST(RegisterLinearizability, SoDoTenUnknownOutcomes) {
  Random random(1, 3);
  const auto result = check_register(random_history({10, 2'000, 5, 0.01, 0}, random));
  EXPECT_EQ(result.validity, Validity::valid);
  EXPECT_LT(result.configurations_most, 10'000U);
}

TEST(RegisterLinearizability, DecidesLongValidHistoriesWithUnknownOutcomes) {
  for (const auto& [operations, unknown] : {std::pair(30'000U, 0.05), std::pair(5'000U, 0.3)}) {
    for (const std::uint64_t values : {5U, 50U, 200U}) {
      Random random(values, 4);
      const auto history = random_history({10, operations, values, unknown, 0}, random);
      EXPECT_EQ(verdict(history), Validity::valid) << operations << ", " << values << " values";
    }
  }
}

TEST(RegisterLinearizability, TheDepthFirstSearchIsExactWithManyUnknownOutcomes) {
  for (std::uint64_t seed = 0; seed < 10'000; ++seed) {
    Random random(seed, 5);
    const auto history = random_history({2 + random.below(3), 20, 4, 0.6, 0.15}, random);
    const LinearizabilityResult expected = check_register(history, {.depth_first_work = 0});
    std::vector<std::size_t> order;
    const LinearizabilityResult found = search_depth_first(history, 10'000'000, &order);
    ASSERT_EQ(found.validity, expected.validity) << "seed " << seed;
    if (found.validity == Validity::valid) {
      ASSERT_TRUE(is_linearization(order, history)) << "seed " << seed;
    } else {
      ASSERT_EQ(found.counterexample->operation, expected.counterexample->operation) << seed;
    }
  }
}

}  // namespace
}  // namespace bruit::workbench::register_linearizability_test
