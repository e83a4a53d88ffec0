// The messages of the keys. keys/replica.h has the rules.
//
//   updates   member -> neighbour   writes and deletes (M3)
//   probe     member -> member      asks whether the receiver has all that the sender has (M4)
//   receipt   member -> member      the reply, and the report of a finished sync
//   fetch     member -> member      one step of a sync (M5)
//   page      member -> member      the reply to that step
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/member.h"
#include "bruit/core/shared.h"
#include "bruit/core/time.h"

namespace bruit::core::keys {

inline constexpr std::uint32_t spaces = 16;  // equal keys in different spaces are unrelated
inline constexpr std::size_t key_size_max = 1024;
inline constexpr Duration ttl_max = std::chrono::hours(24 * 365 * 100);
inline constexpr unsigned range_bits_max = 13;  // a sync compares at most 2^13 ranges

// Names a write or a delete. An origin is a random number, under which one process numbers its
// operations from 0.
struct WriteId {
  std::uint64_t origin = 0;
  std::uint64_t number = 0;
  friend auto operator<=>(const WriteId&, const WriteId&) = default;

  static void describe(auto& self, auto&& field) {
    field("origin", self.origin);
    field("number", self.number);
  }
};

// A member has seen the operations of `origin` below `count`.
struct Count {
  std::uint64_t origin = 0;
  std::uint64_t count = 0;
  friend bool operator==(const Count&, const Count&) = default;

  static void describe(auto& self, auto&& field) {
    field("origin", self.origin);
    field("count", self.count);
  }
};

struct Record {
  WriteId id{};
  std::uint32_t space = 0;
  std::string key{};
  std::string value{};
  std::uint64_t stamp = 0;  // orders concurrent writes; zero marks a delete
  Duration ttl{};           // what is left of it; zero if the row does not expire

  static void describe(auto& self, auto&& field) {
    field("id", self.id);
    field("space", self.space);
    field("key", self.key);
    field("value", self.value);
    field("stamp", self.stamp);
    field("ttl", self.ttl);
  }
};

struct Update {
  Record record{};
  std::vector<WriteId> replaces{};  // the rows of the key that its writer held

  static void describe(auto& self, auto&& field) {
    field("record", self.record);
    field("replaces", self.replaces);
  }
};

struct Updates {
  static constexpr std::string_view name = "key_updates";
  Shared<std::vector<Update>> updates{};  // never null

  static void describe(auto& self, auto&& field) { field("updates", self.updates); }
};

// The state of a message's sender.
struct Sender {
  std::uint64_t revision = 0;  // rises with its counts; only the sender compares revisions
  std::uint64_t digest = 0;    // of its counts and rows; zero if it has none
  bool is_leaving = false;
  bool is_complete = false;
  // An incomplete sender that has met all its seeds says so, and lists them (M7).
  bool knows_seeds = false;
  std::vector<NodeId> seeds{};

  static void describe(auto& self, auto&& field) {
    field("revision", self.revision);
    field("digest", self.digest);
    field("is_leaving", self.is_leaving);
    field("is_complete", self.is_complete);
    field("knows_seeds", self.knows_seeds);
    field("seeds", self.seeds);
  }
};

struct Probe {
  static constexpr std::string_view name = "key_probe";
  Sender sender{};
  // The counts that have risen since the receiver's last receipt. Without any, the two members
  // compare their digests.
  std::vector<Count> counts{};

  static void describe(auto& self, auto&& field) {
    field("sender", self.sender);
    field("counts", self.counts);
  }
};

struct Receipt {
  static constexpr std::string_view name = "key_receipt";
  Sender sender{};
  std::uint64_t covered = 0;      // the sender has all that the receiver had at this revision
  bool is_heir = false;           // it has that durably, and it stays
  bool compares_digests = false;  // it replies to a probe without counts

  static void describe(auto& self, auto&& field) {
    field("sender", self.sender);
    field("covered", self.covered);
    field("is_heir", self.is_heir);
    field("compares_digests", self.compares_digests);
  }
};

// The first steps of a sync carry the requester's counts. The last of these also carries the
// digests, and each later step asks for the next page.
struct Fetch {
  static constexpr std::string_view name = "key_fetch";
  std::uint64_t sync = 0;
  std::uint64_t step = 0;
  std::vector<Count> counts{};
  std::vector<std::uint64_t> digests{};  // of 2^n equal ranges of the keys' hashes

  static void describe(auto& self, auto&& field) {
    field("sync", self.sync);
    field("step", self.step);
    field("counts", self.counts);
    field("digests", self.digests);
  }
};

// The rows that the sender holds in a range, of those that the requester has counted.
struct Listing {
  std::uint32_t range = 0;
  std::vector<std::uint64_t> tags{};

  static void describe(auto& self, auto&& field) {
    field("range", self.range);
    field("tags", self.tags);
  }
};

// All pages of a sync are of one snapshot.
struct Page {
  static constexpr std::string_view name = "key_page";
  std::uint64_t sync = 0;
  std::uint64_t step = 0;
  std::uint64_t snapshot = 0;  // names the snapshot; zero in the steps before it
  bool is_refused = false;     // the sender does not know this sync
  bool is_last = false;
  Sender sender{};                  // at the snapshot; only in the last page
  std::vector<Count> counts{};      // those that differ from the requester's
  std::vector<Listing> listings{};  // of the ranges in which the counted rows differ
  std::vector<Record> records{};    // the rows that the requester has not counted

  static void describe(auto& self, auto&& field) {
    field("sync", self.sync);
    field("step", self.step);
    field("snapshot", self.snapshot);
    field("is_refused", self.is_refused);
    field("is_last", self.is_last);
    field("sender", self.sender);
    field("counts", self.counts);
    field("listings", self.listings);
    field("records", self.records);
  }
};

// Says what is wrong with a message from `sender`, or returns nothing. Linear in the message.
std::optional<std::string> validate(const Updates& updates, NodeId sender, const Members& members);
std::optional<std::string> validate(const Probe& probe, NodeId sender, const Members& members);
std::optional<std::string> validate(const Receipt& receipt, NodeId sender, const Members& members);
std::optional<std::string> validate(const Fetch& fetch, NodeId sender, const Members& members);
std::optional<std::string> validate(const Page& page, NodeId sender, const Members& members);

}  // namespace bruit::core::keys
