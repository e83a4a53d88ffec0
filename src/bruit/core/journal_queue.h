// JournalQueue: what a node writes to its journal next, and when. Whoever has the disk asks it; a
// shell with real files and the simulator follow the same rules.
//
//     strategy->publish(value, now, outbox);            // or any other call
//     queue.take(outbox, now);
//     if (const auto* batch = queue.begin(now)) ...     // write it as one transaction, then
//     strategy->confirm(queue.written(), now, outbox);  // ... and answer as many clients
//
// J1  One transaction at a time. What comes meanwhile is the next one, so that a thousand values
//     cost one sync ("group commit").
// J2  A value of a client is written at once. What came from peers goes with it, or by itself after
//     a while: its origin has it on disk.
// J3  If a write fails, all values of clients that wait are given up: what follows one that is
//     missing cannot be numbered. What came from peers stays while the log retains it, and is
//     tried again.
// J4  After a failure clients are refused for a moment, so that a full disk is not asked again for
//     each of them. A driver may exempt writes that free space, with retry_at_once().
// J5  Gaps and a due checkpoint wait like learned entries. Learned entries are written at once when
//     they exceed learned_bytes_max, so a catch-up does not pile up in memory.
//
// A driver that sets StrategyOptions::journal_state calls begin(now, strategy) instead, stores the
// whole batch, and calls strategy.confirm_checkpoint() before confirm().
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "bruit/core/strategy.h"
#include "bruit/core/time.h"

namespace bruit::core {

class JournalQueue {
 public:
  // How long what came from peers waits at most for a client's value to go with. Guess: half of the
  // second that is promised.
  static constexpr Duration learned_wait = std::chrono::milliseconds(500);
  // From a failure to the next attempt. Guess: as soon as people notice.
  static constexpr Duration retry_after = std::chrono::seconds(1);
  // Counted as in Retention::bytes_max.
  static constexpr std::size_t learned_bytes_max = std::size_t{256} << 10;

  struct Batch {
    std::vector<Entry> entries;
    std::size_t own = 0;  // so many of them, the first ones, are of this node's clients

    // Only begin(now, strategy) fills the remaining fields.
    std::optional<Checkpoint> checkpoint{};
    std::vector<Duration> ages{};  // of `entries`, by index
    std::vector<Gap> gaps{};       // reported since the last durable batch; positions are zero
  };

  // Takes out of `outbox` what is for the journal. Deliveries and gaps stay in it.
  void take(Outbox& outbox, Time now);
  // Makes begin(now, strategy) return a batch at `due` or earlier, even one without entries. A
  // driver calls it when it has state of its own to store, and before it shuts down.
  void request_write(Time due);

  // Whether a client's value can be taken; if not, the last write has just failed.
  bool accepts(Time now) const { return refuses_until_ <= now; }
  // Ends the pause after a failure for the next write, which frees space. accepts() is unchanged.
  void retry_at_once() { retry_at_ = Time::min(); }

  // What is to be written now, as one transaction; null if there is nothing, or if it is not yet
  // time, or if the last one is still being written. Valid until written() or failed().
  const Batch* begin(Time now);
  // Also takes the strategy's checkpoint. The batch may have no entries.
  const Batch* begin(Time now, Strategy& strategy);
  // Does the same with Strategy::begin_partial_checkpoint().
  const Batch* begin_partial(Time now, Strategy& strategy);
  // When begin() has something; nothing if that depends on a call. Time::min() is at once: compare
  // it with the time, and subtract nothing from it.
  std::optional<Time> next() const;
  bool is_writing() const { return writing_.has_value(); }

  // The batch is durable: how many values to confirm.
  std::size_t written();
  // Nothing of it is: Strategy::withdraw(), and say so to all clients that wait.
  void failed(Time now);

  // Reports that the log holds only its latest `retained` entries (Status::retained_entries), so
  // older ones need not be written. It bounds the queue while a write hangs. Amortised O(1).
  void limit_learned(std::size_t retained);

  // Entries that are not known to be durable.
  std::size_t size() const;

 private:
  bool is_due(Time now) const;
  Batch& start_batch();
  const Batch* start_batch(Checkpoint checkpoint, Time now);
  void add_gap(const Gap& gap);
  void discard_dropped(const Checkpoint& checkpoint);

  std::vector<Entry> own_;
  std::vector<Entry> learned_;
  std::vector<Time> born_;  // of the learned entries in `writing_`, then of those in `learned_`
  std::size_t learned_bytes_ = 0;
  std::vector<Gap> gaps_;
  std::set<std::tuple<Origin, std::uint64_t, std::uint64_t>> taken_gaps_;  // finds repeats in it
  std::optional<Time> due_;  // set if anything but `own_` waits
  std::optional<Batch> writing_;
  // Both are set from a failure to a success.
  Time retry_at_ = Time::min();
  Time refuses_until_ = Time::min();
};

}  // namespace bruit::core
