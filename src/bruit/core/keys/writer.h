// Writer: numbers the operations of this member's clients. It implements M1, M8 and M10.
//
// A change is *staged* until it is durable. Neither a peer nor a plain read sees it, so a change
// whose transaction fails can be withdrawn.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bruit/core/keys/staged_changes.h"
#include "bruit/core/keys/state.h"
#include "bruit/core/mix.h"

namespace bruit::core::keys {

struct Write {
  std::uint32_t space = 0;             // below `spaces`
  std::string key{};                   // at most key_size_max bytes
  std::optional<std::string> value{};  // nothing deletes the key
  Duration ttl{};                      // up to ttl_max; zero if the key does not expire
  bool is_touch = false;               // it has no value, and only sets the time to live
};

class Writer {
 public:
  // `state` outlives the writer.
  Writer(State& state, std::uint64_t random) : state_(state), origin_(mix(random)) {}

  // M8. `wall` is the wall clock, since 1970.
  void observe_clock(Duration wall, Time now);
  void observe_counts(Time now);
  void renew(std::uint64_t entropy);

  // Whether bytes() would stay within the limit after the writes, or at least would not rise.
  bool has_room(std::span<const Write> writes, std::size_t bytes_max) const;
  // The same for Lives::all_bytes().
  bool has_room_in_all(std::span<const Write> writes, std::size_t bytes_max) const;
  void stage(Write&& write, Duration wall, Time now) {
    const std::uint64_t hash = Name::of(write.space, write.key).hash;
    stage(std::move(write), hash, wall, now);
  }
  // `hash` is that of the write's name.
  void stage(Write&& write, std::uint64_t hash, Duration wall, Time now);
  // Adds all staged changes to a transaction that has the state's unstored changes, and to the
  // counts that it will store.
  void describe(Transaction& transaction, CountMap& counts) const;
  // A hint that Table::prefetch_size calls of commit() follow.
  void prefetch_commits() const;
  // Applies the oldest staged change, which is durable, and returns it.
  PackedChange commit();
  void withdraw(Time now);

  // The row that a read returns once the staged changes are durable, or null.
  const PackedRow* find(const Name& name, Time now) const;
  // When that row is hidden.
  Time hides_at(const PackedRow& value, const Name& name) const;
  const StagedChanges& changes() const { return staged_; }
  std::uint64_t origin() const { return origin_; }
  std::uint64_t next_number() const { return next_number_; }
  std::size_t staged() const { return staged_.size(); }
  std::size_t staged_bytes() const { return staged_bytes_; }
  // Table::bytes() once the staged changes are durable.
  std::int64_t bytes() const { return static_cast<std::int64_t>(state_.table().bytes()) + growth_; }
  void check_invariants() const;

 private:
  using Staged = StagedChanges::Entry;
  using BytesOf = std::size_t (Lives::*)(KeyRows) const;
  bool fits(std::span<const Write> writes, std::int64_t room, BytesOf bytes_of) const;
  void stage_value(Write&& write, const Name& name, Duration wall, Time now);
  void stage_touch(Write&& write, const Name& name, Duration wall, Time now);
  Record number(Write&& write, std::uint64_t stamp, Duration wall, Time now);
  void replace(const PackedRow& row, Staged& staged);
  void push(Staged&& staged);
  const PackedRow* staged_touch_of(const PackedRow& value, const Name& name) const;

  State& state_;
  std::uint64_t origin_;
  std::uint64_t next_number_ = 0;
  std::optional<Duration> clock_offset_;  // of the wall clock at the latest write
  StagedChanges staged_;
  std::deque<std::uint64_t> replaced_serials_;  // of each id that those replace, in their order
  std::size_t staged_bytes_ = 0;
  std::int64_t growth_ = 0;  // the sum over `staged_`
};

}  // namespace bruit::core::keys
