// What strategies say to each other: plain structs in one variant.
//
// Encodings live in the shells. A strategy that receives a kind it does not use ignores it and
// counts it (Counters::unexpected), since a peer may run another strategy or version.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "bruit/core/wire/key_messages.h"
#include "bruit/core/member.h"
#include "bruit/core/wire/roster_update.h"
#include "bruit/core/shared.h"
#include "bruit/core/strategies/rounds/messages.h"
#include "bruit/core/value.h"

namespace bruit::core {

// Values shared between the copies of a message that go to several peers. Never null.
using ValueList = Shared<std::vector<Value>>;

// `flood`: a value, sent once, not acknowledged.
struct Rumor {
  Value value;
};

// The reliable baselines: values that the receiver acknowledges with Ack{id}. A retry has the same
// id. `id` counts from 1 per sender and receiver.
struct Batch {
  std::uint64_t id;
  ValueList values;
};

struct Ack {
  std::uint64_t id;
};

// The messages of `rounds` are in strategies/rounds/messages.h, and those of the keys in
// wire/key_messages.h.

using Message = std::variant<Rumor, Batch, Ack, rounds::Gather, rounds::Scatter, rounds::Push,
                             rounds::Exchange, roster::Update, keys::Updates, keys::Probe,
                             keys::Receipt, keys::Fetch, keys::Page>;

template <typename Kind>
inline constexpr bool is_key_message =
    std::is_same_v<Kind, keys::Updates> || std::is_same_v<Kind, keys::Probe> ||
    std::is_same_v<Kind, keys::Receipt> || std::is_same_v<Kind, keys::Fetch> ||
    std::is_same_v<Kind, keys::Page>;

template <typename Kind>
inline constexpr bool is_rounds_message =
    std::is_same_v<Kind, rounds::Gather> || std::is_same_v<Kind, rounds::Scatter> ||
    std::is_same_v<Kind, rounds::Push> || std::is_same_v<Kind, rounds::Exchange> ||
    std::is_same_v<Kind, roster::Update> || is_key_message<Kind>;

// What is wrong with a message from `sender`; nothing if all is right. Of the baselines' any is
// right. Who reads messages from outside calls it, to say what is wrong; strategies do it
// themselves.
std::optional<std::string> validate(const Message& message, NodeId sender, const Members& members);

}  // namespace bruit::core
