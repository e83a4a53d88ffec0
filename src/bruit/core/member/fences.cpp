#include "bruit/core/member/fences.h"

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>

namespace bruit::core {
namespace {

// After its label, a fence has the origin, the first hash and the count of each step, as numbers of
// eight bytes with the lowest first.
constexpr std::size_t fence_step_bytes = 24;

Value encode_fence(const keys::CountMap& counts) {
  std::string bytes(fence_label);
  for (const keys::Step& step : keys::list_counts(counts)) {
    for (const std::uint64_t number : {step.origin, step.from, step.count}) {
      for (int shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(number >> shift);
    }
  }
  return Value(bytes);
}

}  // namespace

// It stops at a step that is incomplete or does not ascend.
keys::CountMap decode_fence(std::string_view bytes) {
  bytes.remove_prefix(fence_label.size());
  const auto number = [&bytes] {
    std::uint64_t read = 0;
    for (int shift = 0; shift < 64; shift += 8, bytes.remove_prefix(1)) {
      read |= std::uint64_t{static_cast<unsigned char>(bytes.front())} << shift;
    }
    return read;
  };
  std::vector<keys::Step> steps;
  while (bytes.size() >= fence_step_bytes) {
    const keys::Step step{number(), number(), number()};
    if (!steps.empty() &&
        std::pair(step.origin, step.from) <= std::pair(steps.back().origin, steps.back().from)) {
      break;
    }
    steps.push_back(step);
  }
  return keys::read_counts(steps);
}

// --- O1 ---

void Fences::note_withdrawn() {
  written_.clear();
  listed_.reset();
}

// A member does not know under which origins its earlier processes wrote, or whose delete a delete
// that finds nothing rests on. Hence the counts of all writers.
std::optional<Value> Fences::take_fence() {
  if (own_.insert(node_.rounds().replica().publisher().current()).second) listed_.reset();
  if (wait_max_ == Duration::zero()) return std::nullopt;
  const keys::Counts& counts = keys_.state().counts();
  keys::CountMap needed;
  if (!listed_ || listed_->idle_writes != keys_.idle_writes()) {
    if (!listed_ || listed_->revision != counts.revision()) {
      if (listed_) needed = counts.risen_since(listed_->revision);
      if (needed.empty()) needed = counts.all();
    }
    listed_ = {counts.revision(), keys_.idle_writes()};
    if (keys::list_counts(needed).size() * fence_step_bytes > bytes_max_) {
      ++figures_.shortened;
      needed.clear();
      for (const auto& [origin, count] : keys_.committed()) written_.try_emplace(origin, count);
    }
  }
  for (const auto& [origin, count] : std::exchange(written_, {})) {
    needed[origin].raise(keys::Steps(count));
  }
  if (needed.empty()) return std::nullopt;
  return encode_fence(needed);
}

// --- O2 to O4 ---

bool Fences::is_covered(const keys::CountMap& needed) const {
  return keys::covers(keys_.state().counts().all(), needed);
}

bool Fences::is_in_log(const Entry& entry) const {
  const auto* slot = node_.rounds().replica().store().find(entry.origin);
  if (slot == nullptr || slot->second.held.empty()) return false;
  return slot->second.held[0].sequence <= entry.sequence;
}

void Fences::filter(Outbox& outbox, bool can_catch_up, Time now) {
  const auto has_fence = [](const Entry& entry) { return is_fence(entry.value); };
  if (queues_.empty() && std::ranges::none_of(outbox.delivered, has_fence)) return;

  std::vector<Entry> entries = std::exchange(outbox.delivered, {});
  std::vector<Duration> ages = std::exchange(outbox.delivered_ages, {});
  ages.resize(entries.size());
  std::size_t next = 0;
  const auto take_until = [&](std::size_t end) {
    for (; next < end; ++next) take(std::move(entries[next]), ages[next], now, outbox);
  };
  for (Gap& gap : outbox.gaps) {
    take_until(gap.position);
    abandon(gap.origin.node, now, outbox);
    gap.position = outbox.delivered.size();
  }
  take_until(entries.size());
  for (auto each = queues_.begin(); each != queues_.end();) {
    release(each->second, !can_catch_up, now, outbox);
    each = each->second.empty() ? queues_.erase(each) : std::next(each);
  }
}

// The writes of an own fence take effect with its transaction, before any subscriber reads.
void Fences::take(Entry entry, Duration age, Time now, Outbox& outbox) {
  const Origin origin = entry.origin;
  keys::CountMap needed;
  if (own_.contains(origin)) {
    abandon(origin.node, now, outbox);
  } else if (is_fence(entry.value) && wait_max_ > Duration::zero()) {
    needed = decode_fence(entry.value.bytes());
    if (is_covered(needed)) needed.clear();
  }
  if (needed.empty() && !queues_.contains(origin.node)) {
    outbox.delivered.push_back(std::move(entry));
    outbox.delivered_ages.push_back(age);
    return;
  }
  if (!needed.empty()) ++figures_.waits;
  ++figures_.waiting;
  ranges_.try_emplace(origin, Gap{origin, entry.sequence}).first->second.end = entry.sequence + 1;
  queues_[origin.node].push_back({std::move(entry), now - age, now, std::move(needed)});
}

void Fences::release(Queue& queue, bool abandons, Time now, Outbox& outbox) {
  for (; !queue.empty(); queue.pop_front()) {
    Item& item = queue.front();
    if (!is_covered(item.needed)) {
      if (!abandons && now < item.arrived + wait_max_ && is_in_log(item.entry)) return;
      ++figures_.abandoned;
      if (!keys_.is_readable()) ++figures_.abandoned_while_loading;
    }
    if (!item.needed.empty()) figures_.waited += now - item.arrived;
    --figures_.waiting;
    const auto range = ranges_.find(item.entry.origin);
    range->second.first = item.entry.sequence + 1;
    if (range->second.first == range->second.end) ranges_.erase(range);
    outbox.delivered.push_back(std::move(item.entry));
    outbox.delivered_ages.push_back(now - item.born);
  }
}

void Fences::abandon(NodeId publisher, Time now, Outbox& outbox) {
  if (auto queue = queues_.extract(publisher)) release(queue.mapped(), true, now, outbox);
}

Time Fences::next_deadline() const {
  Time next = Time::max();
  for (const auto& [publisher, queue] : queues_) {
    next = std::min(next, queue.front().arrived + wait_max_);
  }
  return next;
}

std::vector<Gap> Fences::ranges() const { return {std::from_range, std::views::values(ranges_)}; }

std::vector<Fences::Waiting> Fences::waiting() const {
  std::vector<Waiting> all;
  for (const auto& [publisher, queue] : queues_) {
    for (const Item& item : queue) all.push_back({item.entry, item.arrived});
  }
  return all;
}

void Fences::check_invariants() const {
  std::size_t queued = 0;
  for (const auto& [publisher, queue] : queues_) {
    BRUIT_CHECK(!queue.empty() && !is_covered(queue.front().needed));
    queued += queue.size();
  }
  std::size_t in_ranges = 0;
  for (const auto& [origin, range] : ranges_) in_ranges += range.end - range.first;
  BRUIT_CHECK(queued == figures_.waiting && in_ranges >= queued);
}

}  // namespace bruit::core
