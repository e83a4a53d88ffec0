// The messages of `rounds`. core/described.h lists their fields for the codecs.
//
//   gather    follower -> hub    new entries, or an acknowledgement
//   scatter   hub -> follower    new entries, the hub's digest, and the schedule of the next rounds
//   push      node -> members    new entries, when the budget leaves no time for rounds
//   exchange  node -> node       a request or a reply of the kernel
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/anti_entropy/exchange.h"
#include "bruit/core/entry.h"  // IWYU pragma: export

namespace bruit::core::rounds {

// Every message carries one. The timestamps measure RTTs without a common clock.
struct Header {
  NodeId hub;                  // the node that the sender follows, or the sender if it is a root
  Time sent_at{};              // on the sender's clock
  std::optional<Time> echo{};  // `sent_at` of the latest message from the receiver
  Duration echo_held{};        // how long ago that message arrived
  std::uint64_t roster = 0;    // the digest of an open cluster's roster; `rounds` ignores it
};

// When a hub needs its followers' gathers.
struct Schedule {
  Duration collect_in{};     // until the next round
  Duration period{};         // between the rounds after it
  std::uint32_t rounds = 0;  // how many take place without new entries; 0 if there is no schedule
  Duration turnaround{};     // from a round until the scatter that answers it; 0 at a root
};

using Entries = Shared<std::vector<AgedEntry>>;  // null if there are none

struct Gather {
  static constexpr std::string_view name = "gather";
  Header header;
  Entries entries{};
  std::uint64_t digest = 0;  // of the latest scatter that the sender agreed with
};

struct Scatter {
  static constexpr std::string_view name = "scatter";
  Header header;
  Entries entries{};
  std::uint64_t digest = 0;  // of the sender's version vector
  Schedule schedule{};
  bool direct = false;                      // nodes are to push their values directly
  bool wants_ack = false;                   // the receiver has not gathered for this round
  Shared<std::vector<NodeId>> suspected{};  // members that the root cannot reach; null if none
};

struct Push {
  static constexpr std::string_view name = "push";
  Header header;
  Entries entries{};
};

struct Exchange {
  static constexpr std::string_view name = "exchange";
  Header header;
  anti_entropy::Exchange body{};
};

// Says what is wrong with a message from `sender`, or returns nothing. Linear in the message.
std::optional<std::string> validate(const Gather& gather, NodeId sender, const Members& members);
std::optional<std::string> validate(const Scatter& scatter, NodeId sender, const Members& members);
std::optional<std::string> validate(const Push& push, NodeId sender, const Members& members);
std::optional<std::string> validate(const Exchange& exchange, NodeId sender,
                                    const Members& members);

}  // namespace bruit::core::rounds
