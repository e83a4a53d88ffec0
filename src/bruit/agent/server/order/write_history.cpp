#include "bruit/agent/server/order/write_history.h"

#include <algorithm>
#include <limits>
#include <ranges>
#include <vector>

#include "bruit/core/check.h"

namespace bruit::agent {
namespace {

// They take 1 MiB.
constexpr std::size_t recent_writes_max = std::size_t{1} << 16;

}  // namespace

void WriteHistory::release(Arrival arrival) {
  const auto wait = waits_.find(arrival);
  BRUIT_CHECK(wait != waits_.end());
  waits_.erase(wait);
  if (waits_.empty()) recent_.clear();
  if (!indexed_.empty() && indexed_until_ <= oldest_wait()) indexed_ = decltype(indexed_)();
}

// A wait that has lost track needs no further write.
Arrival WriteHistory::oldest_wait() const {
  const auto oldest = waits_.lower_bound(lost_until_);
  return oldest != waits_.end() ? *oldest : std::numeric_limits<Arrival>::max();
}

void WriteHistory::add(KeyHash key, Arrival arrival) {
  BRUIT_CHECK(arrival <= next_arrival_);
  const mesh::Space database = database_of(key);
  latest_changes_[database] = std::max(latest_changes_[database], arrival);
  if (key == every_key(database)) {
    latest_flushes_[database] = std::max(latest_flushes_[database], arrival);
    return;
  }
  recent_.push_back({key, arrival});
  index(recent_writes_max);
}

void WriteHistory::index(std::size_t kept) {
  for (; recent_.size() > kept; recent_.pop_front()) {
    const auto [key, arrival] = recent_.front();
    if (arrival <= oldest_wait()) continue;
    Arrival& latest = indexed_[key];
    latest = std::max(latest, arrival);
    indexed_until_ = std::max(indexed_until_, arrival);
    if (indexed_.size() > keys_max_ + keys_max_ / 4) make_room();
  }
}

// It gives up the oldest waits first, so that a stalled client does not harm the later ones.
void WriteHistory::make_room() {
  std::vector<Arrival> arrivals(std::from_range, std::views::values(indexed_));
  const auto last_lost = arrivals.end() - static_cast<std::ptrdiff_t>(keys_max_) - 1;
  std::ranges::nth_element(arrivals, last_lost);
  lost_until_ = std::max(lost_until_, *last_lost);
  const Arrival oldest = oldest_wait();
  boost::unordered::erase_if(indexed_,
                             [oldest](const auto& entry) { return entry.second <= oldest; });
  BRUIT_CHECK(indexed_.size() <= keys_max_ && lost_until_ <= indexed_until_);
}

Arrival WriteHistory::latest_write(KeyHash key) {
  index(0);
  const auto found = indexed_.find(key);
  return found != indexed_.end() ? found->second : 0;
}

}  // namespace bruit::agent
