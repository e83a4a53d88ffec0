#include "bruit/mesh/restart/recent_keys.h"

#include <algorithm>

namespace bruit::mesh::detail {
namespace {

// The memory of all changes. It holds about 200,000 short names.
constexpr std::size_t recent_key_bytes_max = std::size_t{32} << 20;
// What a change costs in addition to the bytes of its key.
constexpr std::size_t recent_key_overhead = 128;

}  // namespace

void RecentKeys::close() {
  *this = RecentKeys(false);
  is_modified_ = true;
}

RecentKeys::Change* RecentKeys::find_or_add(Space space, std::string_view key, bool is_expiry) {
  is_modified_ = true;
  core::keys::Name name = core::keys::Name::of(space, key);
  if (const auto found = by_name_.find(name); found != by_name_.end()) return found->second;
  if (bytes_ + key.size() + recent_key_overhead > recent_key_bytes_max) {
    note_gap();
    return nullptr;
  }
  bytes_ += key.size() + recent_key_overhead;
  Change& change = changes_->all.emplace_back(
      Change{.key = std::string(key), .space = space, .is_expiry = is_expiry});
  name.key = change.key;
  by_name_.emplace(name, &change);
  return &change;
}

void RecentKeys::note_change(Space space, std::string_view key, bool is_expiry) {
  Change* const change = is_open_ ? find_or_add(space, key, is_expiry) : nullptr;
  if (change == nullptr) return;
  change->number = ++latest_number_;
  change->is_expiry = is_expiry;
  change->sending = core::Sending::not_sent;
}

void RecentKeys::note_sent(Space space, std::string_view key) {
  if (!is_open_) return;
  const auto found = by_name_.find(core::keys::Name::of(space, key));
  if (found == by_name_.end()) return;
  found->second->sending = std::max(found->second->sending, core::Sending::sent);
  is_modified_ = true;
}

void RecentKeys::note_owed(Space space, std::string_view key, bool is_expiry) {
  if (Change* change = find_or_add(space, key, is_expiry)) change->sending = core::Sending::owed;
}

std::shared_ptr<const RecentKeys::Changes::Sorted> RecentKeys::sorted_changes() {
  auto& [all, sorted] = *changes_;
  while (sorted.size() < all.size()) {
    const Change& change = all[sorted.size()];
    sorted.try_emplace({change.space, change.key}, &change);
  }
  return {changes_, &sorted};
}

void RecentKeys::note_gap() {
  has_gap_ = true;
  is_gap_due_ = true;
}

void RecentKeys::add_due_to(RestartRecord& record, DueChanges due) const {
  record.lacks_keys = due == DueChanges::all ? has_gap_ : is_gap_due_;
  for (const Change& change : changes_->all) {
    if (change.sending == core::Sending::sent && due != DueChanges::all) continue;
    if (change.sending == core::Sending::not_sent && due == DueChanges::owed) continue;
    record.keys.push_back({change.space, change.key, change.is_expiry});
  }
}

}  // namespace bruit::mesh::detail
