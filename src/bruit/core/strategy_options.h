// What can be chosen about a strategy. Defaults say where they come from, or that they are guesses.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>

#include "bruit/core/checkpoint.h"
#include "bruit/core/retention.h"
#include "bruit/core/strategies/rounds/messages.h"
#include "bruit/core/time.h"

namespace bruit::core {

enum class StrategyKind { flood, reliable_flood, tree, batched_tree, rounds };

inline constexpr std::array all_strategies{StrategyKind::flood, StrategyKind::reliable_flood,
                                           StrategyKind::tree, StrategyKind::batched_tree,
                                           StrategyKind::rounds};

// The longest of the durations below; shells refuse more with a message of their own.
inline constexpr Duration longest_option = std::chrono::hours(24);

// How often and for how long an unacknowledged message is repeated.
struct RetryOptions {
  // Above zero. Guess: five times the 100 ms one-way latency of challenges 3d and 3e, so that a
  // round trip delayed by the receive thread of Maelstrom (at most 100 ms a hop) is not repeated.
  Duration first = std::chrono::milliseconds(500);
  // From `first` to longest_option. The wait doubles up to this. A peer cut off for long costs at
  // most one message in this time.
  Duration longest = std::chrono::seconds(2);
};

// How late is too late: from the moment a node accepts a value to the moment every node shows it.
// Both above zero and up to longest_option.
struct Budget {
  // Challenge 3d's limits.
  Duration worst = std::chrono::milliseconds(600);
  Duration median = std::chrono::milliseconds(400);
};

struct RoundsOptions {
  Budget budget;
  // The number of followers of one hub, at least 1. A hub exceeds it only while it replaces a hub
  // that has failed. Without a limit the tree is a star, which is the fastest and needs no more
  // messages than any other.
  std::uint32_t fan_out = std::numeric_limits<std::uint32_t>::max();
  // Most bytes of values in one message, at least 1. A larger value is refused, and who lacks more
  // gets it in several messages. Guess: a pipe or a stream takes a mebibyte without a pause.
  std::size_t message_size_max = 1 << 20;
  // Most values that a node holds before publish() refuses, at least 1. What a peer lacks is in the
  // log anyway, so there is no queue that one which is away could fill.
  std::size_t log_limit = std::numeric_limits<std::size_t>::max();
  // By default each publish() counts, and deliveries differ by their origin and sequence number.
  // With this option the values are a set: publishing one that equals a retained value is a
  // duplicate. If the first is still being written to a journal, both enter the log, and one is
  // delivered.
  bool equal_values_are_one = false;
  // When the log drops entries. By default it keeps everything.
  Retention retention{};
  // publish() refuses a value that would raise Strategy::unreplicated_bytes() above this limit or
  // above retention.bytes_max. A node without unreplicated values accepts a value of any size.
  std::size_t unreplicated_bytes_max = std::numeric_limits<std::size_t>::max();
  // The one-way latency that a node assumes until it has measured one, up to longest_option. If the
  // real latency is higher, the first values can miss the budget.
  Duration latency_hint = std::chrono::milliseconds(100);
  // How often a node compares its log with the next member, whatever else happens; above zero and
  // up to longest_option. It sets the idle traffic, two messages per node and interval, and
  // convergence_bound().
  Duration sweep_interval = std::chrono::seconds(60);
  // If it is set, a node asks a neighbour at this interval to confirm its unreplicated values, so
  // Strategy::unreplicated_bytes() soon returns to zero. Above zero and up to longest_option.
  // Otherwise the node asks only when those values hold up its log or its publishers.
  std::optional<Duration> confirmation_interval{};
  // A node that knows more origins lists only the recent ones in an exchange, and sends a digest of
  // the rest. At least 1. The limit grows by this number for every 64 members.
  std::size_t listed_origins_max = 128;
  // The messages per second that a hub may send to be faster than the budget demands; its followers
  // together may send as many. With 0 the nodes use up the budget, which needs the fewest messages.
  std::uint32_t message_allowance = 0;
};

// Whether every option is within its range.
bool is_valid(const RoundsOptions& options);

// Returns `sweep_interval`.
Duration sweep_interval_of(const RoundsOptions& options);

// How long after the last fault every value has reached every member, at worst, if the links that
// work in both directions connect the `count` members by paths of at most `diameter` links. The
// time to transfer the missing values comes on top. Saturates at Duration::max().
Duration convergence_bound(const RoundsOptions& options, std::uint32_t count,
                           std::uint32_t diameter);

struct StrategyOptions {
  StrategyKind kind = StrategyKind::rounds;
  RoundsOptions rounds{};
  // Set if the node has a journal: what that holds, each entry once. Read at construction only. Not
  // delivered again: the shell has it. For strategies with has_journal() (make_strategy.h).
  std::optional<std::span<const Entry>> journal{};
  // For `rounds`: to be set, above 0, and never the same in two lives of one node. With the number
  // of a former life its values would be taken for known ones, which causes a gap. It need not
  // grow. Shells take the wall clock and random bits.
  Incarnation incarnation = unknown_incarnation;
  // batched-tree: how often a node's batches leave; above zero and up to longest_option. 200 ms is
  // the tutorial's choice for 3e.
  Duration flush_interval = std::chrono::milliseconds(200);
  RetryOptions retry{};
  // The reliable baselines: most values queued for one peer before publish() refuses; at least 1.
  // Guess: a minute of 1,000 values a second, some 10 MB; far above any challenge.
  std::size_t queue_limit = 65'536;
  // With `journal`: what the journal stores beside its entries; an empty state for a new journal.
  // Read at construction only. A shell that sets it must write checkpoints (Strategy::
  // begin_checkpoint()), and a journal needs them to follow the retention of the log.
  const JournalState* journal_state = nullptr;
};

}  // namespace bruit::core
