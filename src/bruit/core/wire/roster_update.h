// The message with which the members of an open cluster exchange their rosters.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "bruit/core/entry.h"
#include "bruit/core/wire/key_messages.h"

namespace bruit::core::roster {

// At equal versions the later state wins. A member is gone from `removed` on.
enum class State : std::uint32_t {
  alive,
  leaving,
  removed,  // automatically, so it may only be cut off
  left,
  dismissed,  // removed by an operator
};

inline constexpr std::size_t text_size_max = 300;  // bytes of a name or an address

// Set in Record::joined while a member's journal does not work. Every release then ranks that
// member below all others.
inline constexpr std::uint64_t impaired_bit = std::uint64_t{1} << 62;
// Set in Record::joined by a member that avoids being the hub. Every release then ranks that member
// below those without a flag, and above the impaired ones.
inline constexpr std::uint64_t avoids_hub_bit = std::uint64_t{1} << 61;
inline constexpr std::uint64_t rank_bits = impaired_bit | avoids_hub_bit;

struct Record {
  NodeId member;
  std::uint64_t version = 0;
  State state = State::alive;
  Incarnation run = unknown_incarnation;  // the process that wrote this version
  std::uint64_t joined = 0;               // milliseconds since 1970, on the member's clock
  std::string name{};
  std::string address{};  // empty while the member does not know it
  Duration age{};         // of this version, without the time in transit
  // Another run with the same member id that `run` has seen, and how long `run` had been connected
  // when `age` was zero, in milliseconds and with flags. Journals do not store these two.
  Incarnation rival = unknown_incarnation;
  std::uint64_t seniority = 0;
  bool is_in_memory = false;  // the member has no journal

  bool is_gone() const { return state >= State::removed; }
  friend bool operator==(const Record&, const Record&) = default;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("member", self.member);
    field("version", self.version);
    auto number = static_cast<std::uint32_t>(self.state);
    field("state", number);
    if constexpr (!std::is_const_v<Self>) self.state = State{number};
    field("run", self.run);
    field("joined", self.joined);
    field("name", self.name);
    field("address", self.address);
    field("age", self.age);
    field("rival", self.rival);
    field("seniority", self.seniority);
    std::uint32_t in_memory = self.is_in_memory ? 1 : 0;  // an item of a list cannot have a flag
    field("is_in_memory", in_memory);
    if constexpr (!std::is_const_v<Self>) self.is_in_memory = in_memory != 0;
  }
};

// A number that a member keeps under a name, such as that of its subscribers of a topic.
struct Tally {
  std::string name{};  // empty in an answer, whose tallies have the order of the question's
  std::uint32_t count = 0;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("name", self.name);
    field("count", self.count);
  }
};

// The values of an origin below `count`.
struct Prefix {
  Origin origin{};
  std::uint64_t count = 0;
  std::uint64_t checksum = 0;
  friend bool operator==(const Prefix&, const Prefix&) = default;

  static void describe(auto& self, auto&& field) {
    field("origin", self.origin);
    field("count", self.count);
    field("checksum", self.checksum);
  }
};

// A request and a reply carry the sender's whole roster. An announcement, which is neither, carries
// the records that the sender has changed.
//
// With `question` or `answer` it belongs to a census (member/census.h) and carries no roster. A
// kind of its own would break the programs that visit every alternative of Message.
struct Update {
  static constexpr std::string_view name = "roster";
  std::uint64_t digest = 0;  // of the sender's roster
  bool is_request = false;
  bool is_reply = false;
  std::vector<Record> records{};
  std::uint64_t question = 0;  // the number of a census of the sender
  std::uint64_t answer = 0;    // the number of a census of the receiver
  std::vector<Tally> tallies{};
  // This census asks who holds `values` and `key_writes` (member/copies.h), and has no tallies.
  bool is_of_copies = false;
  bool is_durable = false;       // the asker waits for a disk, or the answer is about one
  std::vector<Prefix> values{};  // in an answer, up to the ends of the sender's gaps
  std::vector<keys::Count> key_writes{};

  bool is_of_census() const { return question != 0 || answer != 0; }

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("digest", self.digest);
    field("is_request", self.is_request);
    field("is_reply", self.is_reply);
    field("records", self.records);
    field("question", self.question);
    field("answer", self.answer);
    field("tallies", self.tallies);
    field("is_of_copies", self.is_of_copies);
    field("is_durable", self.is_durable);
    field("values", self.values);
    field("key_writes", self.key_writes);
  }
};

// Says what is wrong with a record or a message, or returns nothing. Linear in the message.
std::optional<std::string> validate(const Record& record);
std::optional<std::string> validate(const Update& update, NodeId sender, const Members& members);

}  // namespace bruit::core::roster
