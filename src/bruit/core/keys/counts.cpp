#include "bruit/core/keys/counts.h"

#include <algorithm>

#include "bruit/core/check.h"
#include "bruit/core/mix.h"

namespace bruit::core::keys {
namespace {

// An origin that is zero everywhere adds nothing, like one that is absent.
std::uint64_t term(std::uint64_t origin, const Steps& steps) {
  std::uint64_t sum = 0;
  steps.for_each([&](std::uint64_t from, std::uint64_t count) {
    if (from != 0 || count != 0) sum += mix(mix(mix(origin) + from) + count);
  });
  return sum;
}

}  // namespace

const Steps& steps_in(const CountMap& counts, std::uint64_t origin) {
  static const Steps zero;
  const auto found = counts.find(origin);
  return found != counts.end() ? found->second : zero;
}

bool covers(const CountMap& counts, const CountMap& other) {
  return std::ranges::all_of(
      other, [&](const auto& each) { return steps_in(counts, each.first).covers(each.second); });
}

std::vector<Step> list_counts(const CountMap& counts) {
  std::vector<Step> listed;
  for (const auto& each : counts) {
    each.second.for_each([&](std::uint64_t from, std::uint64_t count) {
      listed.push_back({each.first, from, count});
    });
  }
  return listed;
}

CountMap read_counts(std::span<const Step> steps) {
  CountMap counts;
  for (const Step& step : steps) {
    counts.try_emplace(counts.end(), step.origin)->second.append(step.from, step.count);
  }
  return counts;
}

Counts::Counts(std::size_t recent_max, std::uint64_t random) : recent_max_(recent_max) {
  restart_revisions(random);
}

template <typename Modify>
bool Counts::change(std::uint64_t origin, Modify&& modify) {
  const auto [at, is_new] = counts_.try_emplace(origin);
  const std::uint64_t before = term(origin, at->second);
  if (!modify(at->second)) {
    if (is_new) counts_.erase(at);
    return false;
  }
  digest_ += term(origin, at->second) - before;
  if (!recent_.empty() && recent_.back().origin == origin) {
    recent_.back().revision = ++revision_;
    return true;
  }
  std::erase_if(recent_, [&](const Recent& recent) { return recent.origin == origin; });
  recent_.push_back({origin, ++revision_});
  if (recent_.size() > recent_max_) {
    recent_from_ = recent_.front().revision;
    recent_.erase(recent_.begin());
  }
  return true;
}

bool Counts::raise(std::uint64_t origin, const Steps& steps, Span span) {
  return change(origin, [&](Steps& own) { return own.raise(steps, span); });
}

bool Counts::advance(const WriteId& id) {
  return change(id.origin, [&](Steps& own) { return own.advance(id.number); });
}

// The first revision is not zero.
void Counts::restart_revisions(std::uint64_t random) {
  first_revision_ = revision_ = recent_from_ = counter_start(mix(random)) | 1;
  recent_.clear();
}

CountMap Counts::within(Span span) const {
  CountMap parts;
  for (const auto& [origin, steps] : counts_) {
    Steps part = steps.within(span);
    if (part != Steps()) parts.emplace_hint(parts.end(), origin, std::move(part));
  }
  return parts;
}

CountMap Counts::risen_since(std::uint64_t revision) const {
  CountMap risen;
  if (!has_issued(revision) || revision < recent_from_) return risen;
  for (const Recent& recent : recent_) {
    if (recent.revision > revision) risen.emplace(recent.origin, of(recent.origin));
  }
  return risen;
}

void Counts::check_invariants() const {
  std::uint64_t digest = 0;
  for (const auto& [origin, steps] : counts_) {
    BRUIT_CHECK(steps.max() > 0);
    digest += term(origin, steps);
  }
  BRUIT_CHECK(digest == digest_);
}

}  // namespace bruit::core::keys
