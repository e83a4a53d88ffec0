// Counts: how many operations of each origin a member has seen. A count never falls, and an origin
// is never forgotten.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "bruit/core/wire/key_messages.h"

namespace bruit::core::keys {

// By origin. An origin that is absent has the count zero.
using CountMap = std::map<std::uint64_t, std::uint64_t>;

inline std::uint64_t count_in(const CountMap& counts, std::uint64_t origin) {
  const auto found = counts.find(origin);
  return found != counts.end() ? found->second : 0;
}
inline bool includes(const CountMap& counts, const WriteId& id) {
  return id.number < count_in(counts, id.origin);
}

class Counts {
 public:
  // It remembers the `recent_max` origins that have risen last.
  Counts(std::size_t recent_max, std::uint64_t random);

  // Returns false if the count is that high already.
  bool raise(const Count& count);
  // Starts a sequence of revisions that no peer has seen.
  void restart_revisions(std::uint64_t random);

  const CountMap& all() const { return counts_; }
  std::uint64_t digest() const { return digest_; }
  std::uint64_t revision() const { return revision_; }  // never zero
  // Whether revision() has returned this since the last restart.
  bool has_issued(std::uint64_t revision) const {
    return revision >= first_revision_ && revision <= revision_;
  }
  // The counts that have risen after a revision. Returns none if it does not know them all.
  std::vector<Count> risen_since(std::uint64_t revision) const;

 private:
  struct Recent {
    std::uint64_t origin, revision;
  };

  std::size_t recent_max_;
  CountMap counts_;
  std::uint64_t digest_ = 0;
  std::uint64_t first_revision_ = 0, revision_ = 0;
  std::vector<Recent> recent_;     // by ascending revision
  std::uint64_t recent_from_ = 0;  // `recent_` has every origin that has risen after this revision
};

}  // namespace bruit::core::keys
