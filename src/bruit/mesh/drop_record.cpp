#include "bruit/mesh/drop_record.h"

#include <algorithm>

namespace bruit::mesh::detail {

std::array<std::size_t, 2> DropRecord::slots_of(std::string_view topic) {
  const std::size_t hash = TextHash{}(topic);
  return {hash % slot_count, hash / slot_count % slot_count};
}

void DropRecord::add(std::string_view topic, std::uint64_t position) {
  for (const std::size_t slot : slots_of(topic)) slots_[slot] = position;
  if (const auto found = watched_.find(topic); found != watched_.end()) found->second = position;
}

std::uint64_t DropRecord::latest(std::string_view topic) {
  auto found = watched_.find(topic);
  if (found == watched_.end()) {
    if (watched_.size() == watched_max) watched_.clear();
    const auto [one, other] = slots_of(topic);
    found = watched_.emplace(topic, std::min(slots_[one], slots_[other])).first;
  }
  return std::max(found->second, of_any_topic_);
}

}  // namespace bruit::mesh::detail
