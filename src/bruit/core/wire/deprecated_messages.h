// The messages of wire version 2. No node sends or accepts them. They remain declared so that
// programs which name them still compile; today's messages are in strategies/rounds/messages.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/entry.h"
#include "bruit/core/member.h"
#include "bruit/core/shared.h"
#include "bruit/core/time.h"
#include "bruit/core/value.h"

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace bruit::core {

struct SequenceRange {
  std::uint64_t first = 0;
  std::uint64_t end = 0;
  friend bool operator==(const SequenceRange&, const SequenceRange&) = default;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("first", self.first);
    field("end", self.end);
  }
};

struct OriginRanges {
  Origin origin;
  std::vector<SequenceRange> ranges;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("origin", self.origin);
    field("ranges", self.ranges);
  }
};
using EntryNames = Shared<std::vector<OriginRanges>>;

struct Timestamps {
  Time sent_at{};
  std::optional<Time> echo;
  std::optional<Duration> echo_held;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("sent_at", self.sent_at);
    field("echo", self.echo);
    field("echo_held", self.echo_held);
  }
};

struct Envelope {
  Incarnation sender = unknown_incarnation;
  Incarnation receiver = unknown_incarnation;
  Timestamps times;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("sender", self.sender);
    field("receiver", self.receiver);
    field("times", self.times);
  }
};

struct Sync {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  EntryList entries;
  EntryNames named;
  EntryNames digest;
  std::uint64_t received = 0;
  bool gap = false;
  bool awaited = false;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("from", self.from);
    field("to", self.to);
    field("entries", self.entries);
    field("named", self.named);
    field("digest", self.digest);
    field("received", self.received);
    field("gap", self.gap);
    field("awaited", self.awaited);
  }
};

struct RootEpoch {
  Incarnation incarnation = unknown_incarnation;
  Time spoken{};
  friend bool operator==(const RootEpoch&, const RootEpoch&) = default;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("incarnation", self.incarnation);
    field("spoken", self.spoken);
  }
};

using Path = std::vector<NodeId>;

struct Standing {
  Path path;
  RootEpoch epoch;

  NodeId root() const { return path.front(); }

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("path", self.path);
    field("epoch", self.epoch);
  }
};

struct [[deprecated("see bruit::core::rounds")]] Gather {
  static constexpr std::string_view name = "gather";
  Envelope envelope;
  Sync sync;
  Standing standing;
  Duration oldest_age{};
  std::uint32_t late = 0;
  bool asks = false;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("envelope", self.envelope);
    field("sync", self.sync);
    field("standing", self.standing);
    field("oldest_age", self.oldest_age);
    field("late", self.late);
    field("asks", self.asks);
  }
};

struct [[deprecated("see bruit::core::rounds")]] Scatter {
  static constexpr std::string_view name = "scatter";
  struct Phase {
    Duration collect_in{};
    Duration scatter_in{};
    Duration period{};

    template <typename Self, typename Field>
    static void describe(Self& self, Field&& field) {
      field("collect_in", self.collect_in);
      field("scatter_in", self.scatter_in);
      field("period", self.period);
    }
  };
  Envelope envelope;
  Sync sync;
  Standing standing;
  std::optional<Phase> phase;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("envelope", self.envelope);
    field("sync", self.sync);
    field("standing", self.standing);
    field("phase", self.phase);
  }
};

struct [[deprecated("see bruit::core::rounds")]] Hello {
  static constexpr std::string_view name = "hello";
  Envelope envelope;
  Sync sync;
  Standing standing;
  bool asks = false;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("envelope", self.envelope);
    field("sync", self.sync);
    field("standing", self.standing);
    field("asks", self.asks);
  }
};

struct [[deprecated("see bruit::core::rounds")]] Push {
  static constexpr std::string_view name = "push";
  Envelope envelope;
  EntryList entries;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("envelope", self.envelope);
    field("entries", self.entries);
  }
};

struct [[deprecated("see bruit::core::rounds")]] Seek {
  static constexpr std::string_view name = "seek";
  Envelope envelope;
  std::vector<NodeId> nodes;
  std::uint32_t hops_left = 0;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("envelope", self.envelope);
    field("nodes", self.nodes);
    field("hops_left", self.hops_left);
  }
};

std::optional<std::string> validate(const Gather& gather, NodeId sender, const Members& members);
std::optional<std::string> validate(const Scatter& scatter, NodeId sender, const Members& members);
std::optional<std::string> validate(const Hello& hello, NodeId sender, const Members& members);
std::optional<std::string> validate(const Push& push, NodeId sender, const Members& members);
std::optional<std::string> validate(const Seek& seek, NodeId sender, const Members& members);

}  // namespace bruit::core

#pragma GCC diagnostic pop
