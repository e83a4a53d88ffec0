#include "bruit/core/anti_entropy/store.h"

#include <bit>

#include "bruit/core/coverage_mark.h"

namespace bruit::core::anti_entropy {

static Time after(Time time, int times, Duration limit) {
  return limit == Retention::forever ? timing::never : time + times * limit;
}

std::uint64_t count_in(const Versions& versions, const Origin& origin) {
  const auto found = std::ranges::lower_bound(versions, origin, {}, &Version::origin);
  return found != versions.end() && found->origin == origin ? found->count : 0;
}

std::size_t Store::Log::index_of(std::uint64_t sequence) const {
  std::size_t index = 0;
  for (std::size_t step = std::bit_floor(held.size()); step > 0; step /= 2) {
    if (index + step <= held.size() && held[index + step - 1].sequence < sequence) index += step;
  }
  return index;
}

std::uint64_t Store::count_of(const Origin& origin) const {
  const auto found = logs_.find(origin);
  return found == logs_.end() ? 0 : found->second.count;
}

bool Store::covers(const Versions& theirs) const {
  return std::ranges::all_of(theirs, [&](auto& of) { return count_of(of.origin) >= of.count; });
}

Versions Store::versions(bool writes_checkpoints) const {
  Versions versions;
  for (const auto& [origin, log] : logs_) {
    const std::uint64_t unsynced = writes_checkpoints ? log.count - log.durable : 0;
    if (!log.is_retired) versions.push_back({origin, log.count, unsynced});
  }
  return versions;
}

bool Store::add(const Item& item) {
  const std::uint64_t count = count_of(item.entry.origin);
  if (item.entry.sequence < count) return false;
  if (item.entry.sequence == count) {
    accept(slot_of(item.entry.origin), item);
  } else if (early_bytes_ < timing::early_bytes_max || item.source == Item::Source::journal) {
    BRUIT_MARK("rounds.S1.buffers-an-early-entry");
    if (early_.try_emplace({item.entry.origin, item.entry.sequence}, item).second) {
      early_bytes_ += log_bytes(item.entry.value);
    }
  }
  return true;
}

// Appends `next`, if there is one, and then the early entries that follow without a hole.
void Store::accept(Slot& slot, std::optional<Item> next) {
  while (true) {
    if (next && next->entry.sequence == slot.second.count) {
      hold(slot, *next);
      advance(slot, slot.second.count + 1, next->born);
      effects_.accepted.push_back(std::move(*next));
    }
    const auto early = early_.lower_bound({slot.first, 0});
    if (early == early_.end() || early->first > std::pair(slot.first, slot.second.count)) return;
    next = std::move(early_.extract(early).mapped());
    early_bytes_ -= log_bytes(next->entry.value);
  }
}

void Store::clear_early_entries() {
  std::erase_if(early_, [](auto& early) { return early.second.source == Item::Source::peer; });
  early_bytes_ = 0;
  for (const auto& early : early_) early_bytes_ += log_bytes(early.second.entry.value);
}

void Store::hold(Slot& slot, const Item& item) {
  slot.second.held.push({item.entry.sequence, item.born, item.entry.value});
  arrival_.push(&slot);
  bytes_ += log_bytes(item.entry.value);
  if (slot.first.node != self_ || item.entry.sequence < slot.second.replicated) return;
  unreplicated_bytes_ += log_bytes(item.entry.value);
}

void Store::advance(Slot& slot, std::uint64_t count, Time born) {
  auto& [origin, log] = slot;
  digest_ += digest_term(origin, count) - digest_term(origin, log.is_retired ? 0 : log.count);
  log.count = count;
  log.newest = std::max(log.newest, born);
  log.is_retired = false;
  expiry_ = std::min(expiry_, after(log.newest, 2, retention_.horizon));
}

void Store::skip(const Skip& skip, Time now) {
  const std::uint64_t count = count_of(skip.origin);
  if (count < skip.first || count >= skip.end) return;
  BRUIT_MARK("rounds.K3.reports-a-gap");
  effects_.gap_ages.push_back(skip.age);
  effects_.gaps.push_back({skip.origin, count, skip.end, effects_.accepted.size()});
  effects_.checkpoint_due = true;
  advance(slot_of(skip.origin), skip.end, now - skip.age);
  accept(slot_of(skip.origin), std::nullopt);
}

void Store::fill(Exchange& reply, const Versions& theirs, std::size_t bytes_max, Time now) const {
  std::multimap<Time, const Slot*> behind;  // by their oldest missing entry, so that none starves
  for (const Slot& slot : logs_) {
    const auto& [origin, log] = slot;
    const std::uint64_t from = count_in(theirs, origin);
    if (!log.is_retired && from < log.count) behind.emplace(log.born(log.index_of(from)), &slot);
  }
  reply.more = bytes_max == 0 && !behind.empty();
  for (std::size_t left = behind.size(), bytes = 0; left > 0 && bytes_max > 0; --left) {
    const auto& [origin, log] = *behind.extract(behind.begin()).mapped();
    const auto is_expired = [&](auto i) { return now - log.held[i].born >= retention_.horizon; };
    const std::uint64_t first = count_in(theirs, origin);
    std::size_t i = log.index_of(first);
    while (i < log.held.size() && is_expired(i)) ++i;
    std::uint64_t next = i < log.held.size() ? log.held[i].sequence : log.count;
    if (next > first) reply.skips.push_back({origin, first, next, now - log.born(i)});
    const std::size_t until = bytes + (bytes_max - std::min(bytes, bytes_max) + left - 1) / left;
    for (; bytes < until && i < log.held.size() && log.held[i].sequence == next; ++i) {
      const Held& held = log.held[i];
      if (is_expired(i) || (bytes > 0 && bytes + message_bytes(held.value) > bytes_max)) break;
      bytes += message_bytes(held.value);
      reply.entries.push_back({{origin, next++, held.value}, now - held.born});
    }
    reply.more = reply.more || next < log.count;
  }
}

void Store::release(const Origin& origin, std::uint64_t count) {
  const auto found = logs_.find(origin);
  if (origin.node != self_ || found == logs_.end() || count <= found->second.replicated) return;
  Log& log = found->second;
  const std::size_t end = log.index_of(count);
  for (std::size_t i = log.index_of(std::exchange(log.replicated, count)); i < end; ++i) {
    unreplicated_bytes_ -= log_bytes(log.held[i].value);
  }
}

Time Store::drop_entries(Time now) {
  is_blocked_ = false;
  while (!arrival_.empty()) {
    auto& [origin, log] = *arrival_[0];
    const Held& oldest = log.held[0];
    const Time aged = after(oldest.born, 1, std::min(retention_.age_max, retention_.horizon));
    if (bytes_ <= retention_.bytes_max && now < aged) return aged;
    const Time expired = after(oldest.born, 1, retention_.horizon);
    is_blocked_ = origin.node == self_ && oldest.sequence >= log.replicated && now < expired;
    if (is_blocked_) return expired;
    BRUIT_MARK("rounds.K1.drops-an-entry");
    release(origin, oldest.sequence + 1);
    bytes_ -= log_bytes(oldest.value);
    effects_.dropped.push_back(arrival_.pop()->second.held.pop().value);
    effects_.checkpoint_due = true;
  }
  return timing::never;
}

Time Store::trim(const Origin& current, Time now) {
  const Time next = drop_entries(now);
  if (now < expiry_) return std::min(next, expiry_);
  expiry_ = timing::never;
  for (auto slot = logs_.begin(); slot != logs_.end();) {
    auto& [origin, log] = *slot;
    if (now >= after(log.newest, 2, retention_.horizon) && !std::exchange(log.is_retired, true)) {
      BRUIT_MARK("rounds.K5.retires-an-origin");
      digest_ -= digest_term(origin, log.count);
    }
    Time due = after(log.newest, log.is_retired ? 3 : 2, retention_.horizon);
    if (due <= now && (origin == current || !log.held.empty())) due = now + retention_.horizon;
    if (due > now) expiry_ = std::min(expiry_, due);
    slot = due > now ? std::next(slot) : logs_.erase(slot);
  }
  return std::min(next, expiry_);
}

void Store::restore(const Checkpoint& checkpoint, const std::vector<Item>& items, Time now) {
  for (const Checkpoint::Log& log : checkpoint.logs) {
    advance(slot_of(log.origin), log.count, now - log.age);
    slot_of(log.origin).second.replicated = log.replicated;
  }
  for (const Item& item : items) {
    if (!add(item)) hold(slot_of(item.entry.origin), item);  // the checkpoint counts it
  }
  for (auto& [origin, log] : logs_) log.durable = log.count;
  effects_.accepted.clear();
}

std::vector<Checkpoint::Log> Store::begin_checkpoint(Time now) {
  std::vector<Checkpoint::Log> stored;
  for (auto& [origin, log] : logs_) {
    log.syncing = log.count;
    const std::uint64_t first = log.held.empty() ? log.count : log.held[0].sequence;
    stored.push_back({origin, first, log.count, log.replicated, now - log.newest});
  }
  return stored;
}

}  // namespace bruit::core::anti_entropy
