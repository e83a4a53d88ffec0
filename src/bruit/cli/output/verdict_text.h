// Gives a verdict the colour of its exit status.
#pragma once

#include <cstdio>
#include <string_view>

#include "bruit/basics/say.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/terminal/screen.h"
#include "bruit/workbench/record/verdict.h"

namespace bruit::cli {

constexpr int exit_code_of(workbench::Validity validity) {
  if (validity == workbench::Validity::valid) return exit_valid;
  return validity == workbench::Validity::invalid ? exit_invalid : exit_unknown;
}

constexpr terminal::Tone tone_of(int exit_code) {
  if (exit_code == exit_valid) return terminal::Tone::good;
  return exit_code == exit_unknown ? terminal::Tone::doubtful : terminal::Tone::bad;
}

// The first line of `text` is the verdict.
inline void print_verdict_text(std::FILE* out, int exit_code, std::string_view text) {
  workbench::say_to(out, "{}",
                    terminal::with_verdict(text, tone_of(exit_code), terminal::screen_of(out)));
}

// Prints sentences, which a terminal gets wrapped between words.
inline void print_fitted(std::FILE* out, std::string_view text) {
  workbench::say_to(out, "{}", terminal::fitted(text, terminal::screen_of(out)));
}

}  // namespace bruit::cli
