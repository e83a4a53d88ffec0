// IdleFlag: a flag that was given and makes no difference, as --fan-out does to --strategy tree.
//
// A command refuses an idle flag and says what the flag needs. Release 0.1 ignored idle flags, so
// its commands only print a note for its flags. A sweep omits a flag at the points where it is
// idle, and reports it in the same way if it is idle at all points.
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

// Prints a note for a flag that release 0.1 had, and refuses any other.
inline void note_or_refuse_idle_flag(const IdleFlag& idle) {
  constexpr std::array<std::string_view, 17> of_release_0_1{
      "--fan-out",        "--flush-interval", "--latency",          "--latency-dist",
      "--log-stderr",     "--max-latency",    "--median-latency",   "--nemesis",
      "--nemesis-shape",  "--queue-limit",    "--nemesis-interval", "--rate",
      "--region-latency", "--regions",        "--retry-first",      "--retry-longest",
      "--topology"};
  if (std::find(of_release_0_1.begin(), of_release_0_1.end(), idle.flag) == of_release_0_1.end()) {
    throw idle;
  }
  terminal::warn("note: {}\n", idle.what());
}

}  // namespace bruit::cli
