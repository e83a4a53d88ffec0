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

std::int64_t bytes_after(const Write& write) {
  if (!write.value) return 0;
  return static_cast<std::int64_t>(write.key.size() + write.value->size() + row_overhead);
}

std::int64_t bytes_after(const Row& row) {
  return row.is_delete() ? 0 : static_cast<std::int64_t>(row.bytes());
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
  const std::uint64_t count = state_.counts().of(origin_).max();
  const auto oldest = std::ranges::find_if(staged_, is_own);
  if (count == (oldest != staged_.end() ? oldest->change.row->id.number : next_number_)) return;
  renew(mix(count) + now.time_since_epoch().count());
}

void Writer::renew(std::uint64_t entropy) {
  origin_ = mix(origin_ + mix(entropy));
  next_number_ = 0;
}

std::int64_t Writer::bytes_of(const Name& name) const {
  const auto latest = latest_.find(name);
  if (latest != latest_.end()) return bytes_after(*latest->second);
  return static_cast<std::int64_t>(Table::bytes_of(state_.table().rows_of(name)));
}

bool Writer::has_room(std::span<const Write> writes, std::size_t bytes_max) const {
  // Far from the limit it does not matter what the writes replace, which saves their lookups.
  std::int64_t growth = 0;
  for (const Write& write : writes) growth += bytes_after(write);
  if (std::cmp_less_equal(bytes() + growth, bytes_max)) return true;

  std::map<Name, std::int64_t> sizes;
  for (const Write& write : writes) sizes[Name::of(write.space, write.key)] = bytes_after(write);
  growth = 0;
  for (const auto& [name, size] : sizes) growth += size - bytes_of(name);
  return growth <= 0 || std::cmp_less_equal(bytes() + growth, bytes_max);
}

void Writer::stage(Write write, Duration wall, Time now) {
  BRUIT_CHECK(write.space < spaces && write.key.size() <= key_size_max);
  BRUIT_CHECK(write.ttl >= Duration::zero() && write.ttl <= ttl_max);
  const Name name = Name::of(write.space, write.key);
  const std::span<const Table::Slot> held = state_.table().rows_of(name);
  auto latest = latest_.lower_bound(name);
  const Row* previous =
      latest != latest_.end() && latest->first == name ? &*latest->second : nullptr;

  Staged staged{.change = {}, .growth = bytes_after(write)};
  staged.growth -= previous != nullptr ? bytes_after(*previous)
                                       : static_cast<std::int64_t>(Table::bytes_of(held));
  std::uint64_t stamp = stamp_of(wall);
  const auto replace = [&](const Row& row) {
    staged.change.replaces.push_back(row.id);
    replaced_serials_.push_back(row.serial);
    stamp = std::max(stamp, row.stamp + 1);
  };
  for (const Table::Slot& slot : held) replace(*slot.row);
  if (previous != nullptr && !previous->is_delete()) replace(*previous);
  if (!write.value && staged.change.replaces.empty()) return;
  if (previous != nullptr) latest = latest_.erase(latest);

  const bool is_delete = !write.value;
  const RowRef& row = staged.change.row =
      state_.make({.id = {origin_, next_number_++},
                   .space = write.space,
                   .key = std::move(write.key),
                   .value = std::move(write.value).value_or(std::string()),
                   .stamp = is_delete ? 0 : stamp,
                   .ttl = write.ttl},
                  now);
  latest_.emplace_hint(latest, row->name(), row);
  growth_ += staged.growth;
  staged_bytes_ += row->bytes();
  staged_.push_back(std::move(staged));
}

void Writer::describe(Transaction& transaction, CountMap& counts) const {
  std::map<std::uint64_t, std::uint64_t> ends;  // by origin
  for (const Staged& staged : staged_) {
    const RowRef& row = staged.change.row;
    if (!row->is_delete()) transaction.added.push_back(row);
    ends[row->id.origin] = row->id.number + 1;
  }
  transaction.dropped.insert(transaction.dropped.end(), replaced_serials_.begin(),
                             replaced_serials_.end());
  for (const auto& [origin, end] : ends) {
    Steps& steps = counts[origin] = state_.counts().of(origin);
    steps.raise(Steps(end));
  }
}

Change Writer::commit() {
  Staged staged = std::move(staged_.front());
  staged_.pop_front();
  replaced_serials_.erase(replaced_serials_.begin(),
                          replaced_serials_.begin() + std::ssize(staged.change.replaces));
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
  replaced_serials_.clear();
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

void Writer::check_invariants() const {
  std::size_t bytes = 0, replaced = 0;
  std::int64_t growth = 0;
  for (const Staged& staged : staged_) {
    BRUIT_CHECK(latest_.contains(staged.change.row->name()));
    bytes += staged.change.row->bytes();
    replaced += staged.change.replaces.size();
    growth += staged.growth;
  }
  BRUIT_CHECK(bytes == staged_bytes_ && growth == growth_ && replaced == replaced_serials_.size());
  BRUIT_CHECK(latest_.size() <= staged_.size());
}

}  // namespace bruit::core::keys
