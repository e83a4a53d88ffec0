#include "bruit/core/anti_entropy/row.h"

#include <bit>
#include <utility>

namespace bruit::core::anti_entropy {

std::size_t HeldEntries::index_of(std::uint64_t sequence) const {
  if (empty() || sequence <= entries_[0].sequence) return 0;
  if (breaks_.empty()) {
    const std::uint64_t distance = sequence - entries_[0].sequence;
    return distance < size() ? static_cast<std::size_t>(distance) : size();
  }
  std::size_t index = 0;
  for (std::size_t step = std::bit_floor(size()); step > 0; step /= 2) {
    if (index + step <= size() && entries_[index + step - 1].sequence < sequence) index += step;
  }
  return index;
}

std::uint64_t HeldEntries::run_before(std::uint64_t end) const {
  if (empty() || entries_[size() - 1].sequence + 1 != end) return 0;
  return end - (breaks_.empty() ? entries_[0].sequence : breaks_[breaks_.size() - 1]);
}

std::uint64_t HeldEntries::push(Held entry) {
  if (!empty()) {
    const std::uint64_t next = entries_[size() - 1].sequence + 1;
    BRUIT_CHECK(entry.sequence >= next);
    if (entry.sequence > next || entry.checksum != checksum_) breaks_.push(entry.sequence);
  }
  checksum_ = roll(entry.checksum, entry.value.bytes());
  entries_.push(std::move(entry));
  return checksum_;
}

Value HeldEntries::pop() {
  Value value = entries_.pop().value;
  if (!breaks_.empty() && breaks_[0] == entries_[0].sequence) breaks_.pop();
  // A row is permanent, so it releases its memory.
  if (empty()) *this = {};
  return value;
}

std::vector<Checkpoint::Anchor> HeldEntries::anchors() const {
  if (empty()) return {};
  std::vector<Checkpoint::Anchor> anchors{{entries_[0].sequence, entries_[0].checksum}};
  for (std::size_t i = 0; i < breaks_.size(); ++i) {
    anchors.push_back({breaks_[i], entries_[index_of(breaks_[i])].checksum});
  }
  return anchors;
}

std::optional<std::uint64_t> Row::checksum_at(std::uint64_t end) const {
  if (end == count) return checksum;
  const std::size_t index = held.index_of(end);
  if (index == held.size() || held[index].sequence != end) return std::nullopt;
  return held[index].checksum;
}

}  // namespace bruit::core::anti_entropy
