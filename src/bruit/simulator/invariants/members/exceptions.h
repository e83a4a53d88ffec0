// The documented exceptions to the guarantee of an open cluster, and how often runs needed each.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace bruit::workbench {

enum class Exception : std::uint8_t {
  fork_without_witness,  // the last members that had delivered the value vanished or left
  fork_hidden_by_skip,   // a member skipped from one branch into the other
  redelivered,           // a member that had lost state delivered the value again
  unordered,             // the value came after a newer one of its member, across a restoration
  sole_seed,             // a seed that knew no other member dropped the only copy, or left with it
  sole_survivor,         // so did a member whose peers had all left or been removed by an operator
  // These count operations on keys.
  key_destroyed,    // a fault destroyed its last copy
  key_given_up,     // a sole member left with its last copy
  key_renumbered,   // a machine that was reverted without a step of its clock used its number again
  key_shown_again,  // a member that had lost state showed the replaced write again, until it synced
  key_hidden_by_clock,  // the wall clock of its writer or its reader had stepped, and hid it early
  key_touch_lost,       // its value was dropped by a member that could not know of the touch
  key_ready_without,    // a member became ready without it, after it had waited for silent ones
  key_overtaken,        // a later value of its member was shown first, because a fence did not hold
};

struct ExceptionName {
  std::string_view key;   // in JSON
  std::string_view text;  // in a summary
};
// In the order of the enumeration.
inline constexpr std::array<ExceptionName, 14> exception_names{{
    {"fork_without_witness", "in a fork whose last witness vanished"},
    {"fork_hidden_by_skip", "in a fork that a skip hid"},
    {"redelivered", "delivered again after a loss of state"},
    {"unordered", "out of order across a restoration"},
    {"sole_seed", "given up by a seed that knew no other member"},
    {"sole_survivor", "given up by a member whose peers had all gone"},
    {"key_destroyed", "keys: a fault destroyed the last copy"},
    {"key_given_up", "keys: a sole member left with the last copy"},
    {"key_renumbered", "keys: a silent revert used the number again"},
    {"key_shown_again", "keys: shown again after a loss of state"},
    {"key_hidden_by_clock", "keys: hidden early after a step of a clock"},
    {"key_touch_lost", "keys: a touch came too late for its value"},
    {"key_ready_without", "keys: lacked by a member that gave up waiting"},
    {"key_overtaken", "keys: overtaken by a later value"},
}};

// The number of values to which each exception applied, by its place in the enumeration.
using ExceptionCounts = std::array<std::uint64_t, exception_names.size()>;

}  // namespace bruit::workbench
