// Store: the log and its version vector. It implements S1 and K1 to K5 of replica.h.
#pragma once

#include <algorithm>
#include <map>
#include <utility>

#include "bruit/core/anti_entropy/exchange.h"
#include "bruit/core/fifo.h"
#include "bruit/core/mix.h"
#include "bruit/core/retention.h"
#include "bruit/core/timing.h"

namespace bruit::core::anti_entropy {

struct Item {
  enum class Source : std::uint8_t { client, peer, journal };
  Entry entry;
  Time born;  // when it was published, on this node's clock
  Source source;
};

// What calls have caused. The caller carries it out and clears it.
struct Effects {
  std::vector<Item> accepted;
  std::vector<Gap> gaps;           // their positions count in `accepted`
  std::vector<Duration> gap_ages;  // by index; see Outbox::gap_ages
  std::vector<Value> dropped;
  std::vector<std::pair<NodeId, Exchange>> sends;
  bool checkpoint_due = false;
};

std::uint64_t count_in(const Versions& versions, const Origin& origin);
// The digest of a vector is the sum of these terms. Only the fast path relies on it.
inline std::uint64_t digest_term(const Origin& origin, std::uint64_t count) {
  return count == 0 ? 0 : mix(mix(origin.incarnation ^ mix(origin.node.bits())) + count);
}

class Store {
 public:
  Store(NodeId self, const Retention& retention, Effects& effects)
      : self_(self), retention_(retention), effects_(effects) {}

  // Accepts, buffers or ignores the entry. Returns false if the vector counts it already.
  bool add(const Item& item);
  void skip(const Skip& skip, Time now);
  // Adds to `reply` what `theirs` lacks, sharing `bytes_max` evenly among the origins.
  void fill(Exchange& reply, const Versions& theirs, std::size_t bytes_max, Time now) const;
  // Notes that another member holds the first `count` entries of one of this member's origins.
  void release(const Origin& origin, std::uint64_t count);
  // Drops entries and origins other than `current`, and returns when it should run again.
  Time trim(const Origin& current, Time now);
  void clear_early_entries();

  void restore(const Checkpoint& checkpoint, const std::vector<Item>& items, Time now);
  std::vector<Checkpoint::Log> begin_checkpoint(Time now);
  void confirm_checkpoint() {
    for (auto& [origin, log] : logs_) log.durable = std::max(log.durable, log.syncing);
  }

  Versions versions(bool writes_checkpoints) const;
  std::uint64_t count_of(const Origin& origin) const;
  bool covers(const Versions& theirs) const;
  bool is_quiet(const Origin& origin, Time now) const {
    return logs_.contains(origin) && now - logs_.at(origin).newest >= retention_.horizon;
  }
  std::uint64_t digest() const { return digest_; }
  std::size_t size() const { return arrival_.size(); }
  std::size_t bytes() const { return bytes_; }
  std::size_t unreplicated_bytes() const { return unreplicated_bytes_; }
  Time oldest_born() const { return arrival_[0]->second.held[0].born; }  // the log is not empty
  bool is_blocked() const { return is_blocked_; }  // by an own entry that K4 keeps

 private:
  struct Held {
    std::uint64_t sequence;
    Time born;
    Value value;
  };
  struct Log {
    Fifo<Held> held;  // ascending, with a hole for each gap
    std::uint64_t count = 0, syncing = 0, durable = 0, replicated = 0;
    Time newest = Time::min();
    bool is_retired = false;  // it has left the vector, and only keeps duplicates out
    std::size_t index_of(std::uint64_t sequence) const;  // of the first entry from there on
    Time born(std::size_t index) const { return index < held.size() ? held[index].born : newest; }
  };
  using Slot = std::pair<const Origin, Log>;

  Slot& slot_of(const Origin& origin) { return *logs_.try_emplace(origin).first; }
  void hold(Slot& slot, const Item& item);
  void advance(Slot& slot, std::uint64_t count, Time born);
  void accept(Slot& slot, std::optional<Item> next);
  Time drop_entries(Time now);

  NodeId self_;
  Retention retention_;
  Effects& effects_;
  std::map<Origin, Log> logs_;
  Fifo<Slot*> arrival_;  // the origin of each held entry, in the order of acceptance
  std::map<std::pair<Origin, std::uint64_t>, Item> early_;
  std::size_t bytes_ = 0, early_bytes_ = 0, unreplicated_bytes_ = 0;
  std::uint64_t digest_ = 0;
  Time expiry_ = timing::never;  // no origin expires earlier
  bool is_blocked_ = false;
};

}  // namespace bruit::core::anti_entropy
