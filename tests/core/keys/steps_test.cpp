// Steps, compared with an array that has a count for each of a few hashes.
#include "bruit/core/keys/steps.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>

namespace bruit::core::keys::steps_test {
namespace {

// Each hash stands for all up to the next.
constexpr auto hashes = std::to_array<std::uint64_t>({0, 1, 2, 50, hash_max - 1, hash_max});
using Plain = std::array<std::uint64_t, hashes.size()>;

Steps steps_of(const Plain& plain) {
  Steps steps;
  for (std::size_t i = 0; i < hashes.size(); ++i) steps.append(hashes[i], plain[i]);
  return steps;
}

class KeySteps : public testing::Test {
 protected:
  static constexpr int rounds = 2000;

  Plain draw() {
    Plain plain{};
    for (std::uint64_t& count : plain) count = below(3) == 0 ? below(5) : 2;
    return plain;
  }
  std::uint64_t below(std::uint64_t end) { return random_() % end; }
  Span draw_span() {
    const std::size_t first = below(hashes.size()), end = first + 1 + below(hashes.size() - first);
    return {hashes[first], end == hashes.size() ? hash_max : hashes[end] - 1};
  }

 private:
  std::mt19937_64 random_{24};
};

TEST_F(KeySteps, AnswerLikeTheArray) {
  for (int round = 0; round < rounds; ++round) {
    const Plain plain = draw();
    const Steps steps = steps_of(plain);
    for (std::size_t i = 0; i < hashes.size(); ++i) ASSERT_EQ(steps.at(hashes[i]), plain[i]);
    ASSERT_EQ(steps.min(), std::ranges::min(plain));
    ASSERT_EQ(steps.max(), std::ranges::max(plain));
    ASSERT_EQ(steps.is_level(), steps.min() == steps.max());
    Plain sorted = plain;
    std::ranges::sort(sorted);
    const std::uint64_t count = below(6);
    const auto* lowest = std::ranges::lower_bound(sorted, count);
    ASSERT_EQ(steps.lowest_from(count),
              lowest != sorted.end() ? std::optional(*lowest) : std::nullopt);
  }
}

TEST_F(KeySteps, RiseOnlyWithinTheSpan) {
  for (int round = 0; round < rounds; ++round) {
    const Plain before = draw(), other = draw();
    const Span span = draw_span();
    Plain after = before;
    for (std::size_t i = 0; i < hashes.size(); ++i) {
      if (span.contains(hashes[i])) after[i] = std::max(before[i], other[i]);
    }
    Steps steps = steps_of(before);
    ASSERT_EQ(steps.covers(steps_of(other)),
              std::ranges::equal(before, other, std::greater_equal()));
    ASSERT_EQ(steps.raise(steps_of(other), span), after != before);
    ASSERT_EQ(steps, steps_of(after));
  }
}

TEST_F(KeySteps, AdvanceOnlyWhereTheNumberIsNext) {
  for (int round = 0; round < rounds; ++round) {
    const Plain before = draw();
    const std::uint64_t number = below(5);
    Plain after = before;
    std::ranges::replace(after, number, number + 1);
    Steps steps = steps_of(before);
    ASSERT_EQ(steps.advance(number), after != before);
    ASSERT_EQ(steps, steps_of(after));
  }
}

TEST_F(KeySteps, APartDependsOnNothingOutsideItsSpan) {
  for (int round = 0; round < rounds; ++round) {
    const Plain plain = draw();
    const Span span = draw_span();
    Plain other = draw();
    const Steps part = steps_of(plain).within(span);
    for (std::size_t i = 0; i < hashes.size(); ++i) {
      if (!span.contains(hashes[i])) continue;
      ASSERT_EQ(part.at(hashes[i]), plain[i]);
      other[i] = plain[i];
    }
    ASSERT_EQ(steps_of(other).within(span), part);
  }
}

}  // namespace
}  // namespace bruit::core::keys::steps_test
