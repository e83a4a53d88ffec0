// The fields of the messages of `rounds`, by name and in order. The binary form, the JSON form and
// the hash of a trace all come from these descriptions, so a new field is added in one place.
#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>
#include <vector>

#include "bruit/core/strategies/rounds/messages.h"

namespace bruit::core {

// Fields<T>::describe(object, field) calls field(name, member) for each member. A struct may also
// have describe() as a static member of its own.
template <typename T>
struct Fields {
  template <typename Self, typename Field>
  static auto describe(Self& self, Field&& field) -> decltype(Self::describe(self, field)) {
    Self::describe(self, field);
  }
};

template <>
struct Fields<anti_entropy::Version> {
  static void describe(auto& self, auto&& field) {
    field("origin", self.origin);
    field("count", self.count);
    field("unsynced", self.unsynced);
    field("checksum", self.checksum);
    field("held", self.held);
  }
};

template <>
struct Fields<anti_entropy::Range> {
  static void describe(auto& self, auto&& field) {
    field("first", self.first);
    field("end", self.end);
    field("digest", self.digest);
    field("unsynced", self.unsynced);
  }
};

template <>
struct Fields<anti_entropy::Skip> {
  static void describe(auto& self, auto&& field) {
    field("origin", self.origin);
    field("first", self.first);
    field("end", self.end);
    field("age", self.age);
    field("checksum", self.checksum);
    field("link", self.link);
  }
};

template <>
struct Fields<anti_entropy::Exchange> {
  static void describe(auto& self, auto&& field) {
    field("requested_at", self.requested_at);
    field("bytes_max", self.bytes_max);
    field("reply_to", self.reply_to);
    field("more", self.more);
    field("versions", self.versions);
    field("skips", self.skips);
    field("entries", self.entries);
    field("is_partial", self.is_partial);
    field("ranges", self.ranges);
    field("continues", self.continues);
    field("serial", self.serial);
    field("serial_echo", self.serial_echo);
    field("is_withheld", self.is_withheld);
  }
};

template <>
struct Fields<rounds::Header> {
  static void describe(auto& self, auto&& field) {
    field("hub", self.hub);
    field("sent_at", self.sent_at);
    field("echo", self.echo);
    field("echo_held", self.echo_held);
    field("roster", self.roster);
  }
};

template <>
struct Fields<rounds::Schedule> {
  static void describe(auto& self, auto&& field) {
    field("collect_in", self.collect_in);
    field("period", self.period);
    field("rounds", self.rounds);
    field("turnaround", self.turnaround);
  }
};

template <>
struct Fields<rounds::Gather> {
  static void describe(auto& self, auto&& field) {
    field("header", self.header);
    field("entries", self.entries);
    field("digest", self.digest);
  }
};

template <>
struct Fields<rounds::Scatter> {
  static void describe(auto& self, auto&& field) {
    field("header", self.header);
    field("entries", self.entries);
    field("digest", self.digest);
    field("schedule", self.schedule);
    field("direct", self.direct);
    field("wants_ack", self.wants_ack);
    field("suspected", self.suspected);
  }
};

template <>
struct Fields<rounds::Push> {
  static void describe(auto& self, auto&& field) {
    field("header", self.header);
    field("entries", self.entries);
  }
};

template <>
struct Fields<rounds::Exchange> {
  static void describe(auto& self, auto&& field) {
    field("header", self.header);
    field("body", self.body);
  }
};

struct IgnoreFields {
  template <typename Field>
  void operator()(std::string_view, Field&) const {}
};

template <typename T>
concept Described =
    requires(T& object) { Fields<std::remove_const_t<T>>::describe(object, IgnoreFields{}); };

// Calls field(name, member) for each member of `object`, in order.
template <Described T, typename Field>
void for_each_field(T& object, Field&& field) {
  Fields<std::remove_const_t<T>>::describe(object, field);
}

// Calls run(first, last) for each run of entries of one origin that follow each other. A run
// that starts an origin has the link of `first`.
template <typename Run>
void for_each_run(const std::vector<AgedEntry>& entries, Run&& run) {
  auto first = entries.begin();
  for (auto next = first; first != entries.end(); first = next) {
    std::uint64_t sequence = first->entry.sequence;
    do {
      ++next;
      ++sequence;
    } while (next != entries.end() && next->entry.origin == first->entry.origin &&
             next->entry.sequence == sequence);
    run(first, next);
  }
}

}  // namespace bruit::core
