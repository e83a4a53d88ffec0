// KeyWorkload: generates the writes, deletes and touches of a simulated cluster's clients.
//
// There are few keys, so that operations conflict. Some values expire within the run, and others
// only on a wall clock that has stepped.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/random.h"
#include "bruit/core/keys/writer.h"
#include "bruit/core/member/copies.h"

namespace bruit::workbench {

class KeyWorkload {
 public:
  static constexpr std::uint32_t keys = 24;

  explicit KeyWorkload(std::uint64_t seed);

  // The writes of one call, each of another key. Their values are the next numbers.
  std::vector<core::keys::Write> draw();
  // Takes the next number, for each write that a member has accepted.
  std::uint32_t take_number() { return next_number_++; }
  // Some calls are followed by a wait for copies. `now` is on the member's clock.
  std::optional<core::Copies::Wanted> draw_wait(core::Time now);
  // Whether a revert of a machine is silent: it then takes the wall clock back too.
  bool reverts_wall_clock() { return random_.chance(0.5); }

  // Each name of a key exists in two spaces.
  static std::uint32_t space_of(std::uint32_t key) { return key % 2; }
  static std::string name_of(std::uint32_t key) { return std::to_string(key / 2); }
  static std::uint32_t key_of(const core::keys::Write& write) {
    return 2 * number_in(write.key) + write.space;
  }
  static std::uint32_t number_in(std::string_view text);

 private:
  Random random_, waits_;
  std::uint32_t next_number_ = 0;
};

}  // namespace bruit::workbench
