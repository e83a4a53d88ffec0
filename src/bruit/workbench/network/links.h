// Links between nodes, single messages on them, and what may befall either.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// Every source to every destination other than itself. Both ascending.
struct Links {
  std::vector<std::uint32_t> sources;
  std::vector<std::uint32_t> destinations;
  bool both_ways = false;  // and every destination to every source
  friend bool operator==(const Links&, const Links&) = default;
};

// Whether is_so(source, destination) is true of any of them.
template <typename Condition>
bool any_link(const Links& links, Condition is_so) {
  for (const std::uint32_t source : links.sources) {
    for (const std::uint32_t destination : links.destinations) {
      if (source == destination) continue;
      if (is_so(source, destination) || (links.both_ways && is_so(destination, source)))
        return true;
    }
  }
  return false;
}
// Calls action(source, destination) for each of them. A link may come twice if both ways are meant.
template <typename Action>
void for_each_link(const Links& links, Action action) {
  any_link(links, [&](std::uint32_t source, std::uint32_t destination) {
    action(source, destination);
    return false;
  });
}

inline bool contains(const Links& links, std::uint32_t source, std::uint32_t destination) {
  const auto lead = [&](const auto& from, const auto& to) {
    return std::binary_search(from.begin(), from.end(), source) &&
           std::binary_search(to.begin(), to.end(), destination);
  };
  return lead(links.sources, links.destinations) ||
         (links.both_ways && lead(links.destinations, links.sources));
}

// What would arrive on these links (without any: on all) within `duration` arrives at its end, in
// the order in which it was sent.
struct StallLinks {
  std::optional<Links> links;
  Duration duration{};
  friend bool operator==(const StallLinks&, const StallLinks&) = default;
};

// From now on a message takes longer by `least` to `most` with this probability, so that later ones
// overtake it.
struct SetReordering {
  double probability = 0;
  Duration most{};
  Duration least{};
  friend bool operator==(const SetReordering&, const SetReordering&) = default;
};

// From now on each of these links carries this many bytes per second, and keeps the order of its
// messages. Zero lifts the limit.
struct SetLinkRate {
  static constexpr std::uint64_t bytes_per_second_max = 1'000'000'000;
  Links links;
  std::uint64_t bytes_per_second = 0;
  friend bool operator==(const SetLinkRate&, const SetLinkRate&) = default;
};

// One message: the `number`-th, from 1, that `source` sends to `destination` in the whole run, over
// all restarts, lost ones included.
struct NthMessage {
  std::uint32_t source = 0;
  std::uint32_t destination = 0;  // not the source
  std::uint64_t number = 1;
  friend bool operator==(const NthMessage&, const NthMessage&) = default;
};
// The three below change nothing about a message that was sent before. In a scenario, those at time
// zero are in force from the start of the nodes, which may send before the load begins.
struct LoseMessage {
  NthMessage message;
  friend bool operator==(const LoseMessage&, const LoseMessage&) = default;
};
// A copy arrives right after it, or this much later.
struct DoubleMessage {
  NthMessage message;
  Duration after{};  // up to longest_latency
  friend bool operator==(const DoubleMessage&, const DoubleMessage&) = default;
};
// It does not arrive before it is released, or all faults are over.
struct HoldMessage {
  NthMessage message;
  friend bool operator==(const HoldMessage&, const HoldMessage&) = default;
};
using MessageFault = std::variant<LoseMessage, DoubleMessage, HoldMessage>;

inline const NthMessage& message_of(const MessageFault& fault) {
  return std::visit([](const auto& kind) -> const NthMessage& { return kind.message; }, fault);
}

}  // namespace bruit::workbench
