#include "bruit/core/keys/relay.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace bruit::core::keys {

void Relay::receive(NodeId from, std::span<const Update> updates, Time now) {
  for (const Update& update : updates) {
    const WriteId& id = update.record.id;
    if (includes(relayed_, id) || held_.contains(id)) continue;
    Item item{{state_.make(update.record, now), update.replaces}, from};
    if (admit(item) || held_bytes_ >= options_.held_bytes_max) continue;
    held_bytes_ += item.change.row->bytes();
    held_.emplace(id, std::move(item));
  }
  admit_held();
}

// Returns false, and leaves the item alone, if it has to wait.
bool Relay::admit(Item& item) {
  if (!state_.has_counted(item.change.row->id)) {
    if (!state_.is_ready(item.change)) return false;
    state_.apply(item.change, State::Journalled::no);
  }
  enqueue(std::move(item));
  return true;
}

// A change of one origin can wait for that of another, so the passes repeat.
void Relay::admit_held() {
  for (bool has_admitted = true; has_admitted;) {
    has_admitted = false;
    for (auto at = held_.begin(); at != held_.end();) {
      const std::size_t bytes = at->second.change.row->bytes();
      if (admit(at->second)) {
        held_bytes_ -= bytes;
        at = held_.erase(at);
        has_admitted = true;
      } else {
        at = held_.upper_bound({at->first.origin, std::numeric_limits<std::uint64_t>::max()});
      }
    }
  }
}

void Relay::forget_held() {
  held_.clear();
  held_bytes_ = 0;
}

void Relay::enqueue(Item item) {
  const WriteId& id = item.change.row->id;
  if (includes(relayed_, id)) return;
  relayed_[id.origin] = id.number + 1;
  queued_bytes_ += message_bytes(*item.change.row);
  queue_.push_back(std::move(item));
}

Time Relay::flush(std::span<const NodeId> neighbours, Duration pace, Time now,
                  std::vector<Send>& sends) {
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
    for (std::size_t bytes = 0; end != queue_.end() && bytes < options_.message_bytes; ++end) {
      bytes += message_bytes(*end->change.row);
      updates.push_back({record_of(*end->change.row, now), std::move(end->change.replaces)});
    }
    const Shared<std::vector<Update>> shared(std::move(updates));
    for (const NodeId to : neighbours) {
      if (std::any_of(first, end, [to](const Item& item) { return item.source != to; })) {
        sends.push_back({to, Updates{shared}});
      }
    }
    sent_at_ = now;
  }
  queue_.clear();
  queued_bytes_ = 0;
  return Time::max();
}

}  // namespace bruit::core::keys
