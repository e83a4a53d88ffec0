#include "bruit/core/keys/relay.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core::keys {

void Relay::receive(NodeId from, std::span<const Update> updates, Time now) {
  for (std::size_t i = 0; i < updates.size(); ++i) {
    state_.table().prefetch(updates, i, [](const Update& each) {
      return Name::of(each.record.space, each.record.key).hash;
    });
    const Update& update = updates[i];
    const WriteId& id = update.record.id;
    if (held_.contains(id)) continue;
    Item item{{state_.make(update.record, now), update.replaces}, from};
    // Any later update takes its turn among the held ones, so that they are passed on in order.
    if (id.number == needed_from(id.origin)) state_.offer(item.change);
    if (id.number < needed_from(id.origin)) {
      enqueue(std::move(item));
    } else {
      hold(std::move(item));
    }
  }
  admit_held();
}

// The next page probably counts all the old updates, and only the latest ones continue from there.
// So a full buffer makes room for them.
void Relay::hold(Item item) {
  const WriteId id = item.change.row->id();
  const std::size_t bytes = item.change.row->bytes();
  if (held_bytes_ + bytes > options_.held_bytes_max) {
    BRUIT_MARK("keys.M3.empties-a-full-buffer");
    forget_held();
  }
  if (bytes > options_.held_bytes_max) return;
  held_bytes_ += bytes;
  held_.emplace(id, std::move(item));
}

// A change of one origin can wait for that of another, so the passes repeat.
void Relay::admit_held() {
  for (bool has_admitted = true; has_admitted;) {
    has_admitted = false;
    for (auto at = held_.begin(); at != held_.end();) {
      const std::uint64_t origin = at->first.origin;
      if (admit_held(origin)) has_admitted = true;
      at = held_.upper_bound({origin, std::numeric_limits<std::uint64_t>::max()});
    }
  }
}

// Offers the held changes that are next in some span, in their order. It looks at no other, because
// there can be many and this runs for each message.
bool Relay::admit_held(std::uint64_t origin) {
  release_counted(origin);
  bool has_admitted = false;
  for (std::optional number = needed_from(origin); number;
       number = state_.counts().of(origin).lowest_from(*number + 1)) {
    const auto held = held_.find({origin, *number});
    if (held == held_.end() || !state_.offer(held->second.change)) continue;
    enqueue(held->second);
    has_admitted = true;
  }
  release_counted(origin);
  return has_admitted;
}

void Relay::release_counted(std::uint64_t origin) {
  const auto end = held_.lower_bound({origin, needed_from(origin)});
  for (auto at = held_.lower_bound({origin, 0}); at != end; at = held_.erase(at)) {
    held_bytes_ -= at->second.change.row->bytes();
    enqueue(std::move(at->second));
  }
}

void Relay::forget_held() {
  held_.clear();
  held_bytes_ = 0;
}

void Relay::enqueue(Item item) {
  const WriteId id = item.change.row->id();
  std::uint64_t& relayed = relayed_[id.origin];
  if (id.number < relayed) return;
  relayed = id.number + 1;
  queued_bytes_ += message_bytes(*item.change.row);
  queue_.push_back(std::move(item));
}

Time Relay::flush(Links& links, Duration pace, Time now, std::vector<Send>& sends) {
  const std::vector<NodeId>& neighbours = links.neighbours();
  const auto is_news = [&](const Item& item) {
    return std::ranges::any_of(neighbours, [&](NodeId to) { return item.source != to; });
  };
  if (queue_.empty()) return Time::max();
  if (sent_at_ && now < *sent_at_ + pace && queued_bytes_ < options_.message_bytes) {
    return *sent_at_ + pace;
  }
  std::erase_if(queue_, [&](const Item& item) { return !is_news(item); });
  for (auto first = queue_.begin(), end = first; first != queue_.end(); first = end) {
    std::vector<Update> updates;
    std::size_t bytes = 0;
    for (; end != queue_.end() && bytes < options_.message_bytes; ++end) {
      bytes += message_bytes(*end->change.row);
      updates.push_back({state_.record_of(*end->change.row, now), std::move(end->change.replaces)});
    }
    const Shared<std::vector<Update>> shared(std::move(updates));
    for (const NodeId to : neighbours) {
      if (std::all_of(first, end, [to](const Item& item) { return item.source == to; })) continue;
      if (links.admit_updates(to, bytes)) sends.push_back({to, Updates{shared}});
    }
    sent_at_ = now;
  }
  queue_.clear();
  queued_bytes_ = 0;
  return Time::max();
}

void Relay::check_invariants() const {
  std::size_t held_bytes = 0, queued_bytes = 0;
  for (const auto& [id, item] : held_) held_bytes += item.change.row->bytes();
  for (const Item& item : queue_) queued_bytes += message_bytes(*item.change.row);
  BRUIT_CHECK(held_bytes == held_bytes_ && held_bytes <= options_.held_bytes_max);
  BRUIT_CHECK(queued_bytes == queued_bytes_);
}

}  // namespace bruit::core::keys
