// Summary: describes a node's rows to a peer in bounded space, and reads such a description (R3).
//
// A node with few rows lists them all. Any other lists some, and gives digests for the rest. Which
// rows it lists affects only the number of messages.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "bruit/core/anti_entropy/store.h"

namespace bruit::core::anti_entropy {

// Calls visit(slot) for the rows in `range` that `listed` omits, ascending, until it returns false.
template <typename Visit>
void for_each_unlisted(const Store& store, const Range& range, const Versions& listed,
                       Visit&& visit) {
  auto version = std::ranges::lower_bound(listed, range.first, {}, &Version::origin);
  for (auto slot = store.rows().lower_bound(range.first);
       slot != store.rows().end() && range.contains(slot->first); ++slot) {
    while (version != listed.end() && version->origin < slot->first) ++version;
    const bool is_listed = version != listed.end() && version->origin == slot->first;
    if (!is_listed && !visit(*slot)) return;
  }
}

// The digest of those rows. For the whole range it takes time only for `listed`.
std::uint64_t digest_of_unlisted(const Store& store, const Range& range, const Versions& listed);

// The range in which the sender of `request` has no other rows than those that it lists.
std::optional<Range> fully_listed_range(const Exchange& request);

// What the sender of a message has, or may have, beyond this node's rows.
struct Lack {
  std::map<Origin, std::uint64_t> counts;  // the sender's, where they are higher
  std::vector<Range> ranges;               // in which the digests differ, ascending
};
Lack find_lack(const Store& store, const Exchange& message);

// Each function sets `versions`, `is_partial` and `ranges` of a message.
class Summary {
 public:
  // A node that is not `staying` vouches for none of its counts (R8).
  Summary(const Store& store, std::size_t listed_max, bool is_staying)
      : store_(store), listed_max_(listed_max), is_staying_(is_staying) {}

  bool lists_everything() const { return store_.rows().size() <= listed_max_; }
  std::size_t listed_max() const { return listed_max_; }

  // For a request that asks for these origins, or for all in a range.
  void ask_for_origins(std::set<Origin> origins, Exchange& request) const;
  void ask_for_range(const Range& range, Exchange& request) const;
  // For the reply to `request`. The replier has not sent all that the requester lacks of the
  // origins `unfinished`. In a range that the requester has listed fully, it has stopped at `rest`.
  void describe_for_reply(const Exchange& request, std::set<Origin> unfinished,
                          const std::optional<Origin>& rest, Exchange& reply) const;

 private:
  Version version_of(const Origin& origin, const Row& row) const;
  Versions versions_of(const std::set<Origin>& origins) const;
  void describe_origins(const std::set<Origin>& origins, Exchange& message) const;
  void list_everything(Exchange& message) const;
  void add_recent(const Range& range, std::set<Origin>& listed) const;
  bool add_unlisted_if_few(const Range& range, std::set<Origin>& listed) const;
  Range rest_of(const Range& range, const Versions& listed) const;
  std::vector<Range> split(const Range& range, const Versions& listed) const;

  const Store& store_;
  std::size_t listed_max_;
  bool is_staying_;
};

}  // namespace bruit::core::anti_entropy
