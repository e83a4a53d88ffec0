#include "bruit/core/make_strategy.h"

#include "bruit/core/check.h"
#include "bruit/core/mix.h"
#include "bruit/core/strategies/batched_tree.h"
#include "bruit/core/strategies/flood.h"
#include "bruit/core/strategies/reliable_flood.h"
#include "bruit/core/strategies/rounds/rounds.h"
#include "bruit/core/strategies/tree.h"

namespace bruit::core {
namespace {

struct Description {
  StrategyKind kind;
  std::string_view name;
  std::string_view text;
};

constexpr std::array descriptions{
    Description{StrategyKind::flood, "flood",
                "forward each new value to every node once, without retries (3b)"},
    Description{StrategyKind::reliable_flood, "reliable-flood",
                "flood, and retransmit until acknowledged (3c)"},
    Description{StrategyKind::tree, "tree",
                "send each value along a spanning tree, with retries (3d)"},
    Description{StrategyKind::batched_tree, "batched-tree",
                "send along the tree in batches, on a fixed timer (3e)"},
    Description{StrategyKind::rounds, "rounds",
                "batch values into as few messages as the latency budget allows"},
};
static_assert(descriptions.size() == all_strategies.size());

const Description& description_of(StrategyKind kind) {
  for (const Description& description : descriptions) {
    if (description.kind == kind) return description;
  }
  check_failed("a strategy kind without a description", __FILE__, __LINE__);
}

// Without an incarnation, the start time is all that tells the runs of a node apart.
StrategyOptions with_incarnation(StrategyOptions options, Time start) {
  if (options.incarnation == unknown_incarnation && !options.journal) {
    const auto ticks = static_cast<std::uint64_t>(start.time_since_epoch().count());
    options.incarnation = mix_to_id(~ticks);
  }
  return options;
}

}  // namespace

std::string_view to_string(StrategyKind kind) { return description_of(kind).name; }

std::optional<StrategyKind> parse_strategy(std::string_view name) {
  for (const Description& description : descriptions) {
    if (description.name == name) return description.kind;
  }
  return std::nullopt;
}

std::string_view describe(StrategyKind kind) { return description_of(kind).text; }

bool has_journal(StrategyKind kind) { return kind == StrategyKind::rounds; }

std::unique_ptr<Strategy> make_strategy(const StrategyOptions& options, const Members& members,
                                        Time start) {
  BRUIT_CHECK(options.flush_interval > Duration::zero());
  BRUIT_CHECK(options.flush_interval <= longest_option);
  BRUIT_CHECK(options.retry.first > Duration::zero());
  BRUIT_CHECK(options.retry.longest >= options.retry.first);
  BRUIT_CHECK(options.retry.longest <= longest_option);
  BRUIT_CHECK(options.queue_limit >= 1);
  BRUIT_CHECK(!options.journal || has_journal(options.kind));
  BRUIT_CHECK(is_valid(options.rounds));
  BRUIT_CHECK(!members.is_open() || options.kind == StrategyKind::rounds);
  switch (options.kind) {
    case StrategyKind::flood:
      return std::make_unique<Flood>(members);
    case StrategyKind::reliable_flood:
      return std::make_unique<ReliableFlood>(options, members);
    case StrategyKind::tree:
      return std::make_unique<Tree>(options, members);
    case StrategyKind::batched_tree:
      return std::make_unique<BatchedTree>(options, members, start);
    case StrategyKind::rounds:
      return std::make_unique<rounds::Rounds>(with_incarnation(options, start), members, start);
  }
  check_failed("a known strategy kind", __FILE__, __LINE__);
}

}  // namespace bruit::core
