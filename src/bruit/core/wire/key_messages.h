// The messages of the keys. keys/replica.h has the rules.
//
//   updates   member -> neighbour   writes and deletes (M3)
//   probe     member -> member      asks whether the receiver has all that the sender has (M4)
//   receipt   member -> member      the reply, and the report of a finished lap
//   fetch     member -> member      asks for what the sender lacks in a span of hashes (M5)
//   page      member -> member      the reply, for the start of that span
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
// Wall clocks count from 1970. A later reading counts as this one, so that no deadline overflows.
inline constexpr Duration wall_max{std::int64_t{1} << 62};
inline constexpr unsigned range_bits_max = 13;     // a fetch compares at most 2^13 ranges
inline constexpr unsigned division_bits_max = 32;  // of at most 2^32 that divide all hashes

// Names a write, a delete or a touch. An origin is a random number, under which one process numbers
// its operations from 0.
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

// For the keys whose hash is at least `from`, up to the origin's next step, a member has seen the
// operations of `origin` below `count`. In a message the steps ascend by origin and then by `from`,
// and the first step of each origin is from zero.
struct Step {
  std::uint64_t origin = 0;
  std::uint64_t from = 0;
  std::uint64_t count = 0;
  friend bool operator==(const Step&, const Step&) = default;

  static void describe(auto& self, auto&& field) {
    field("origin", self.origin);
    field("from", self.from);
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
  // The deadline on the sender's wall clock. It is zero if the row does not expire, or was written
  // by release 0.4.
  Duration wall_deadline{};
  Duration wall_sent{};  // that clock when it made the record; a journal does not store it
  WriteId target{};      // the write whose deadline a touch sets; the default in any other record

  static void describe(auto& self, auto&& field) {
    field("id", self.id);
    field("space", self.space);
    field("key", self.key);
    field("value", self.value);
    field("stamp", self.stamp);
    field("ttl", self.ttl);
    field("wall_deadline", self.wall_deadline);
    field("wall_sent", self.wall_sent);
    field("target", self.target);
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
  std::uint64_t run = 0;  // differs between processes; within one, the counts never fall
  bool is_ready = false;

  static void describe(auto& self, auto&& field) {
    field("revision", self.revision);
    field("digest", self.digest);
    field("is_leaving", self.is_leaving);
    field("is_complete", self.is_complete);
    field("knows_seeds", self.knows_seeds);
    field("seeds", self.seeds);
    field("run", self.run);
    field("is_ready", self.is_ready);
  }
};

struct Probe {
  static constexpr std::string_view name = "key_probe";
  Sender sender{};
  // The counts that have risen since the receiver's last receipt. Without any, the two members
  // compare their digests.
  std::vector<Step> counts{};
  Time sent_at{};  // on the sender's clock

  static void describe(auto& self, auto&& field) {
    field("sender", self.sender);
    field("counts", self.counts);
    field("sent_at", self.sent_at);
  }
};

struct Receipt {
  static constexpr std::string_view name = "key_receipt";
  Sender sender{};
  std::uint64_t covered = 0;      // the sender has all that the receiver had at this revision
  bool is_heir = false;           // it has that durably, and it stays
  bool compares_digests = false;  // it replies to a probe without counts
  // Of that probe. They show its sender that the digest is not older than that time (M6).
  std::uint64_t probe_run = 0;
  Time probe_sent_at{};

  static void describe(auto& self, auto&& field) {
    field("sender", self.sender);
    field("covered", self.covered);
    field("is_heir", self.is_heir);
    field("compares_digests", self.compares_digests);
    field("probe_run", self.probe_run);
    field("probe_sent_at", self.probe_sent_at);
  }
};

// Describes what the sender has of the keys whose hashes are from `first` to `last`.
//
// A fetch without digests is *empty*. It only asks for an empty page, which shows by its arrival
// that the page for the earlier fetch with this id is lost.
struct Fetch {
  static constexpr std::string_view name = "key_fetch";
  std::uint64_t id = 0;
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  std::uint64_t budget = 0;  // bytes of the page
  std::vector<Step> counts{};
  // All hashes are divided into 2^bits equal ranges. There is a digest for each range that the span
  // touches, of the rows that are in both.
  std::uint32_t bits = 0;
  std::vector<std::uint64_t> digests{};
  std::vector<std::uint64_t> parts{};  // the tags of the rows that partial pages have brought

  bool is_empty() const { return digests.empty(); }

  static void describe(auto& self, auto&& field) {
    field("id", self.id);
    field("first", self.first);
    field("last", self.last);
    field("budget", self.budget);
    field("counts", self.counts);
    field("bits", self.bits);
    field("digests", self.digests);
    field("parts", self.parts);
  }
};

// The rows that the sender holds in a range, of those that the requester has counted.
struct Listing {
  std::uint32_t range = 0;  // an index into Fetch::digests
  std::vector<std::uint64_t> tags{};

  static void describe(auto& self, auto&& field) {
    field("range", self.range);
    field("tags", self.tags);
  }
};

// The sender's state at one instant, for the hashes from the fetch's `first` to its own `last`.
//
// The rows of one key must be merged together, but concurrent writes can make them larger than a
// message may be. A *partial* page carries some of them and nothing else. The requester keeps
// those, and repeats its fetch.
struct Page {
  static constexpr std::string_view name = "key_page";
  std::uint64_t id = 0;  // of the fetch
  bool is_empty = false;
  bool is_partial = false;
  std::uint64_t last = 0;
  Sender sender{};
  std::vector<Step> counts{};          // of the origins in which they differ from the requester's
  std::vector<Listing> listings{};     // of the ranges in which the counted rows differ
  std::vector<Record> records{};       // the rows that the requester has not counted
  std::vector<std::uint64_t> parts{};  // those of Fetch::parts that stand for such a record

  static void describe(auto& self, auto&& field) {
    field("id", self.id);
    field("is_empty", self.is_empty);
    field("is_partial", self.is_partial);
    field("last", self.last);
    field("sender", self.sender);
    field("counts", self.counts);
    field("listings", self.listings);
    field("records", self.records);
    field("parts", self.parts);
  }
};

// Says what is wrong with a message from `sender`, or returns nothing. Linear in the message.
std::optional<std::string> validate(const Updates& updates, NodeId sender, const Members& members);
std::optional<std::string> validate(const Probe& probe, NodeId sender, const Members& members);
std::optional<std::string> validate(const Receipt& receipt, NodeId sender, const Members& members);
std::optional<std::string> validate(const Fetch& fetch, NodeId sender, const Members& members);
std::optional<std::string> validate(const Page& page, NodeId sender, const Members& members);

}  // namespace bruit::core::keys
