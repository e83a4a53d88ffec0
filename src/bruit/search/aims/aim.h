// Aim: where a test strikes, in terms that mean the same in every run. A finding stores it
// (findings/aim_words.h), so that a replay can strike there again after the program has changed.
#pragma once

#include <array>
#include <chrono>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

// A fault comes this long before or after the event at which it aims.
inline constexpr Duration strike_margin = std::chrono::microseconds(2);
// The timeouts of a program are unknown, and waiting costs little.
inline constexpr Duration long_outage = std::chrono::seconds(30);

// It outlasts the idle timeouts of most servers, proxies and NATs.
inline constexpr Duration long_rest = std::chrono::seconds(400);

// By then, a store that syncs once per second has done so.
inline constexpr Duration quiet_time = std::chrono::seconds(5);
// The outages of a series, and the loads during errors. That is more than most pools have places.
inline constexpr std::size_t series_length = 12;

// strike.cpp has a row for each.
enum class StrikePlace : std::uint8_t {
  reply,        // just after a node has acknowledged a change to a client
  packet,       // just before a packet arrives
  send,         // while a host sends a packet, which a crash then loses
  gap,          // between two packets
  sync,         // just before it takes effect
  killed_sync,  // A kill strikes there, and the power is cut only after the recovery.
  change,       // just before a call that changes a file
  end,          // of the load
  whole,        // from the start of the load
  // The next six strike in the middle of the load (opening.h).
  middle,
  split,
  isolate,
  replicas,
  all,
  twice,
  segment,  // one that is sent during the load
  request,  // a writing one of the load, or a call that it causes
  pair,     // of neighbouring requests of the load
  call,     // an HTTP request of one service to another
  rest,     // between two runs of the load
  quiet,    // some seconds after the load
  series,   // of outages, during each of which the load runs
  burst,    // a writing request of the load
  errors,   // of a service that others call, while the load runs again and again
  proxy,    // in the middle of the load, for a service that others call
  move,     // likewise
  between,  // two requests of the load, or before its first
  setup,
  again,  // in a run that has already had a fault (second_faults.h)
};

// The service of a site that concerns all services, or the whole network.
inline constexpr std::string_view all_services = "-";

// The phase of a pilot in which its nodes start with empty disks.
inline constexpr std::string_view first_start_phase = "start";

// Moments of a run that are alike.
struct Site {
  StrikePlace place{};
  std::string service{};  // of the host that a fault strikes
  std::string group{};    // of packets or calls, in ASCII
  // What the first word of `group` names: the phase of the calls, or the services that send and
  // receive the packets, as in "api>db".
  std::array<std::string, 2> scope{};

  bool is_in_first_start() const { return scope[0] == first_start_phase && scope[1].empty(); }
  auto key() const { return std::tie(place, service, group); }
  friend auto operator<=>(const Site& one, const Site& other) { return one.key() <=> other.key(); }
  friend bool operator==(const Site& one, const Site& other) { return one.key() == other.key(); }
};

struct Aim {
  FaultKind kind{};
  Site site{};
  std::uint32_t changes = 0;  // that the pilot sends; zero if the search does not list its load
  Duration delay{};           // of a second fault after the first
  friend bool operator==(const Aim&, const Aim&) = default;
};

}  // namespace bruit::workbench
