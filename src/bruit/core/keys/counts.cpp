#include "bruit/core/keys/counts.h"

#include "bruit/core/mix.h"

namespace bruit::core::keys {
namespace {

std::uint64_t term(std::uint64_t origin, std::uint64_t count) {
  return count == 0 ? 0 : mix(mix(origin) + count);
}

}  // namespace

Counts::Counts(std::size_t recent_max, std::uint64_t random) : recent_max_(recent_max) {
  restart_revisions(random);
}

bool Counts::raise(const Count& count) {
  const std::uint64_t before = count_in(counts_, count.origin);
  if (count.count <= before) return false;
  counts_[count.origin] = count.count;
  digest_ += term(count.origin, count.count) - term(count.origin, before);
  std::erase_if(recent_, [&](const Recent& recent) { return recent.origin == count.origin; });
  recent_.push_back({count.origin, ++revision_});
  if (recent_.size() > recent_max_) {
    recent_from_ = recent_.front().revision;
    recent_.erase(recent_.begin());
  }
  return true;
}

void Counts::restart_revisions(std::uint64_t random) {
  first_revision_ = revision_ = recent_from_ = mix(random) >> 2 | 1;
  recent_.clear();
}

std::vector<Count> Counts::risen_since(std::uint64_t revision) const {
  std::vector<Count> risen;
  if (!has_issued(revision) || revision < recent_from_) return risen;
  for (const Recent& recent : recent_) {
    if (recent.revision > revision) risen.push_back({recent.origin, counts_.at(recent.origin)});
  }
  return risen;
}

}  // namespace bruit::core::keys
