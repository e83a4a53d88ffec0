#include "bruit/core/keys/writer.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/core/check.h"

namespace bruit::core::keys {
namespace {

// A smaller step would also catch the corrections of NTP, and each origin costs memory forever.
constexpr Duration clock_step_min = std::chrono::seconds(1);

std::uint64_t stamp_of(Duration wall) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(wall / std::chrono::microseconds(1), 1));
}

}  // namespace

// A virtual machine that is reverted continues with numbers that it has used before. Its wall clock
// then steps forward, and its own clock does not.
void Writer::observe_clock(Duration wall, Time now) {
  const Duration offset = wall - now.time_since_epoch();
  const std::optional<Duration> before = std::exchange(clock_offset_, offset);
  if (before && std::chrono::abs(offset - *before) < clock_step_min) return;
  // The first write renews too, because a snapshot may have been taken before it.
  renew(mix(wall.count()) + now.time_since_epoch().count());
}

// Only a copy of this process, or an undone future of it, can have used these numbers.
void Writer::observe_counts(Time now) {
  const auto is_own = [this](const Staged& each) { return each.change.row->id.origin == origin_; };
  const std::uint64_t count = count_in(state_.counts().all(), origin_);
  const auto oldest = std::ranges::find_if(staged_, is_own);
  if (count == (oldest != staged_.end() ? oldest->change.row->id.number : next_number_)) return;
  renew(mix(count) + now.time_since_epoch().count());
}

void Writer::renew(std::uint64_t entropy) {
  origin_ = mix(origin_ + mix(entropy));
  next_number_ = 0;
}

std::int64_t Writer::bytes_of(const Name& name, Time now) const {
  const Row* row = find(name, now);
  return row != nullptr ? static_cast<std::int64_t>(row->bytes()) : 0;
}

std::int64_t Writer::growth(std::span<const Write> writes, Time now) const {
  std::map<Name, std::size_t> sizes;
  for (const Write& write : writes) {
    sizes[Name::of(write.space, write.key)] =
        write.value ? write.key.size() + write.value->size() + row_overhead : 0;
  }
  std::int64_t growth = 0;
  for (const auto& [name, size] : sizes) {
    growth += static_cast<std::int64_t>(size) - bytes_of(name, now);
  }
  return growth;
}

void Writer::stage(Write write, Duration wall, Time now) {
  BRUIT_CHECK(write.space < spaces && write.key.size() <= key_size_max);
  BRUIT_CHECK(write.ttl >= Duration::zero() && write.ttl <= ttl_max);
  const Name name = Name::of(write.space, write.key);
  Staged staged{.change = {}, .replaced_serials = {}, .growth = -bytes_of(name, now)};
  std::uint64_t stamp = stamp_of(wall);
  const auto replace = [&](const Row& row) {
    staged.change.replaces.push_back(row.id);
    staged.replaced_serials.push_back(row.serial);
    stamp = std::max(stamp, row.stamp + 1);
  };
  for (const Table::Slot& slot : state_.table().rows_of(name)) replace(*slot.row);
  const auto previous = latest_.find(name);
  if (previous != latest_.end() && !previous->second->is_delete()) replace(*previous->second);
  if (!write.value && staged.change.replaces.empty()) return;
  if (previous != latest_.end()) latest_.erase(previous);

  const bool is_delete = !write.value;
  const RowRef row = state_.make({.id = {origin_, next_number_++},
                                  .space = write.space,
                                  .key = std::move(write.key),
                                  .value = std::move(write.value).value_or(std::string()),
                                  .stamp = is_delete ? 0 : stamp,
                                  .ttl = write.ttl},
                                 now);
  latest_.emplace(row->name(), row);
  staged.change.row = row;
  if (!is_delete) staged.growth += static_cast<std::int64_t>(row->bytes());
  growth_ += staged.growth;
  staged_bytes_ += row->bytes();
  staged_.push_back(std::move(staged));
}

void Writer::describe(Transaction& transaction) const {
  CountMap counts;
  for (const Staged& staged : staged_) {
    const RowRef& row = staged.change.row;
    if (!row->is_delete()) transaction.added.push_back(row);
    transaction.dropped.insert(transaction.dropped.end(), staged.replaced_serials.begin(),
                               staged.replaced_serials.end());
    counts[row->id.origin] = row->id.number + 1;
  }
  for (const auto& [origin, count] : counts) {
    transaction.counts.push_back(
        {origin, std::max(count, count_in(state_.counts().all(), origin))});
  }
}

Change Writer::commit() {
  Staged staged = std::move(staged_.front());
  staged_.pop_front();
  const Row& row = *staged.change.row;
  const auto latest = latest_.find(row.name());
  if (&*latest->second == &row) latest_.erase(latest);
  growth_ -= staged.growth;
  staged_bytes_ -= row.bytes();
  state_.apply(staged.change, State::Journalled::yes);
  return std::move(staged.change);
}

// No peer has seen the numbers, but the next one would leave a hole.
void Writer::withdraw(Time now) {
  if (staged_.empty()) return;
  latest_.clear();
  staged_.clear();
  staged_bytes_ = 0;
  growth_ = 0;
  renew(now.time_since_epoch().count());
}

const Row* Writer::find(const Name& name, Time now) const {
  const auto latest = latest_.find(name);
  if (latest == latest_.end()) return state_.table().find(name, now);
  const Row& row = *latest->second;
  return row.is_delete() || row.deadline <= now ? nullptr : &row;
}

}  // namespace bruit::core::keys
