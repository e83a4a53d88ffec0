// Fences: keep a value from overtaking the key writes that its publisher made before it.
//
// A *fence* is a value in the log that lists counts of the keys. To the kernel, the wire and the
// journal it is a value like any other, so it reaches every member before the values behind it.
//
// O1 Write    A member puts a fence before its next value if it has staged a write of the keys
//             since its last fence. After a start, a failed transaction or a write that changes
//             nothing, the fence also lists the counts of all writers that have risen.
// O2 Wait     A fence of another member, and all later values of that member, enter the feed when
//             the keys' counts cover the fence. The log takes, stores and passes them on at once.
// O3 Abandon  A member gives a fence up, and counts that, when it has waited for `wait_max`, when
//             its keys cannot catch up, when the log drops the fence, and before a gap or a new own
//             value of the same publisher.
// O4 Restart  The journal stores which values wait. After a restart they wait again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "bruit/core/keys/replica.h"
#include "bruit/core/roster/node.h"

namespace bruit::core {

// In the mesh this is a label of the space in which no client can publish (mesh/stored_value.h).
inline constexpr std::string_view fence_label("\0\xff\x01\0", 4);
inline bool is_fence(const Value& value) { return value.bytes().starts_with(fence_label); }
// Returns the counts that a fence lists. Any bytes after the label are valid input.
keys::CountMap decode_fence(std::string_view bytes);

class Fences {
 public:
  struct Figures {
    std::uint64_t waits = 0;      // fences that were not covered when they arrived
    std::uint64_t abandoned = 0;  // by O3
    // Those of `abandoned` at which the member was loading, so that no client could read a key.
    std::uint64_t abandoned_while_loading = 0;
    std::uint64_t shortened =
        0;                    // own fences that were too large to list the counts of all writers
    Duration waited{};        // by the fences of `waits`, in sum
    std::size_t waiting = 0;  // entries, with the fences among them
  };

  struct Waiting {
    Entry entry;
    Time arrived;
  };

  // `node` and `keys` outlive it. With a `wait_max` of zero, it neither writes nor obeys fences.
  Fences(const roster::Node& node, const keys::Replica& keys, Duration wait_max,
         std::size_t bytes_max)
      : node_(node), keys_(keys), wait_max_(wait_max), bytes_max_(bytes_max) {}

  // --- O1 ---

  // Follows each Replica::stage() that has staged something.
  void note_staged() { written_[keys_.writer().origin()] = keys_.writer().next_number(); }
  // The staged writes and the pending values, with their fences, are withdrawn.
  void note_withdrawn();
  // Precedes each batch of own values. Returns the fence to publish first, if one is due.
  std::optional<Value> take_fence();
  // A fence lists the counts of all writers only if they fit into this size.
  std::size_t bytes_max() const { return bytes_max_; }

  // --- O2 to O4 ---

  // Removes from the deliveries of `outbox` those that must wait, and adds those whose wait ends.
  void filter(Outbox& outbox, bool can_catch_up, Time now);
  bool is_waiting() const { return !queues_.empty(); }
  Time next_deadline() const;
  // The entries that wait, as one range for each origin.
  std::vector<Gap> ranges() const;
  const Figures& figures() const { return figures_; }
  // These two are linear in the entries that wait. Each publisher's entries are in their order.
  std::vector<Waiting> waiting() const;
  void check_invariants() const;

 private:
  struct Item {
    Entry entry;
    Time born, arrived;
    keys::CountMap needed;  // only in a fence that was not covered when it arrived
  };
  using Queue = std::deque<Item>;

  bool is_covered(const keys::CountMap& needed) const;
  bool is_in_log(const Entry& entry) const;
  void take(Entry entry, Duration age, Time now, Outbox& outbox);
  void release(Queue& queue, bool abandons, Time now, Outbox& outbox);
  void abandon(NodeId publisher, Time now, Outbox& outbox);

  const roster::Node& node_;
  const keys::Replica& keys_;
  Duration wait_max_;
  std::size_t bytes_max_;  // of a fence

  std::map<std::uint64_t, std::uint64_t> written_;  // own counts that no fence lists yet
  std::set<Origin> own_;                            // in which this process has published
  // The state of the keys at the latest fence that listed the counts of all writers.
  struct Listed {
    std::uint64_t revision, idle_writes;
  };
  std::optional<Listed> listed_;

  std::map<NodeId, Queue> queues_;  // by publisher; each starts with a fence that is not covered
  std::map<Origin, Gap> ranges_;
  Figures figures_;
};

}  // namespace bruit::core
