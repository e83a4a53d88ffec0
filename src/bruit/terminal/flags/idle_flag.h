// IdleFlag: a flag that was given and makes no difference, as --fan-out does to --strategy tree.
//
// A command refuses an idle flag and says what the flag needs. Maelstrom ignores its own idle flags,
// so these only cause a note. A sweep omits a flag at the points where it is idle, and reports it
// in the same way if it is idle at all points.
#pragma once

#include <CLI/Error.hpp>
#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "bruit/terminal/screen.h"

namespace bruit::cli {

struct IdleFlag : CLI::ValidationError {
  // `why` says what keeps it idle and what was expected.
  IdleFlag(const std::string& name, const std::string& why)
      : CLI::ValidationError(name, "without effect: " + why), flag(name) {}

  std::string flag;  // "--fan-out"
};

// Called for each idle flag. If it returns, the command continues.
using OnIdleFlag = void (*)(const IdleFlag&);

inline void refuse_idle_flag(const IdleFlag& idle) { throw idle; }

// Prints a note for a flag of Maelstrom, and refuses any other.
inline void note_or_refuse_idle_flag(const IdleFlag& idle) {
  constexpr auto of_maelstrom = std::to_array<std::string_view>(
      {"--consistency-models", "--key-count", "--latency", "--latency-dist", "--log-stderr",
       "--max-txn-length", "--max-writes-per-key", "--nemesis", "--nemesis-interval", "--rate",
       "--topology"});
  if (std::ranges::find(of_maelstrom, idle.flag) == of_maelstrom.end()) throw idle;
  terminal::warn("note: {}\n", idle.what());
}

}  // namespace bruit::cli
