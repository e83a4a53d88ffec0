// Counts: how many operations of each origin a member has seen, at each hash. A count never falls,
// and an origin is never forgotten.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "bruit/core/keys/steps.h"
#include "bruit/core/wire/key_messages.h"

namespace bruit::core::keys {

// By origin. An origin that is absent has the count zero.
using CountMap = std::map<std::uint64_t, Steps>;

const Steps& steps_in(const CountMap& counts, std::uint64_t origin);
// Whether the operation is counted at the hash of its key.
inline bool includes(const CountMap& counts, const WriteId& id, std::uint64_t hash) {
  return id.number < steps_in(counts, id.origin).at(hash);
}
// Whether `counts` include all that `other` includes.
bool covers(const CountMap& counts, const CountMap& other);

// To and from the form that counts have in a message.
std::vector<Step> list_counts(const CountMap& counts);
CountMap read_counts(std::span<const Step> steps);

class Counts {
 public:
  // It remembers the `recent_max` origins that have risen last.
  Counts(std::size_t recent_max, std::uint64_t random);

  // These two return whether a count has risen. See Steps.
  bool raise(std::uint64_t origin, const Steps& steps, Span span = {});
  bool advance(const WriteId& id);
  // Starts a sequence of revisions that no peer has seen.
  void restart_revisions(std::uint64_t random);

  const CountMap& all() const { return counts_; }
  const Steps& of(std::uint64_t origin) const { return steps_in(counts_, origin); }
  // See Steps::within(). It leaves out the origins that are zero there.
  CountMap within(Span span) const;
  std::uint64_t digest() const { return digest_; }
  std::uint64_t revision() const { return revision_; }  // never zero
  // Whether revision() has returned this since the last restart.
  bool has_issued(std::uint64_t revision) const {
    return revision >= first_revision_ && revision <= revision_;
  }
  // The counts that have risen after a revision. Returns none if it does not know them all.
  CountMap risen_since(std::uint64_t revision) const;
  void check_invariants() const;

 private:
  struct Recent {
    std::uint64_t origin, revision;
  };

  // Calls modify(steps), which returns whether it has changed them.
  template <typename Modify>
  bool change(std::uint64_t origin, Modify&& modify);

  std::size_t recent_max_;
  CountMap counts_;  // none is zero everywhere
  std::uint64_t digest_ = 0;
  std::uint64_t first_revision_ = 0, revision_ = 0;
  std::vector<Recent> recent_;     // by ascending revision
  std::uint64_t recent_from_ = 0;  // `recent_` has every origin that has risen after this revision
};

}  // namespace bruit::core::keys
