#include "bruit/cli/output/explore_line.h"

#include <fmt/format.h>

#include <string>

namespace bruit::cli {
namespace {

using std::chrono::steady_clock;

constexpr double shown_from_s = 2;

double seconds_since(steady_clock::time_point then) {
  return std::chrono::duration<double>(steady_clock::now() - then).count();
}

}  // namespace

ExploreLine::ExploreLine()
    : started_(steady_clock::now()),
      stage_began_(started_),
      line_(std::chrono::milliseconds(200), StatusLine::First::after_an_interval) {}

void ExploreLine::show(const workbench::ExploreProgress& now) {
  if (now.placement != placement_ || now.deviations != deviations_) {
    placement_ = now.placement;
    deviations_ = now.deviations;
    stage_began_ = steady_clock::now();
  }
  if (seconds_since(started_) < shown_from_s || !line_.due()) return;
  const double elapsed = seconds_since(stage_began_);
  std::string text = fmt::format("{}, {} fault{}: {:.1f} %", to_string(now.placement),
                                 now.deviations, now.deviations == 1 ? "" : "s", 100 * now.share);
  if (now.runs > 0) {
    text += fmt::format(", {} runs, {:.0f}/s", now.runs,
                        static_cast<double>(now.runs) / seconds_since(started_));
  }
  if (now.failing > 0) text += fmt::format(", {} failing", now.failing);
  if (now.share > 0) {
    text +=
        fmt::format(", about {:.0f} s left in this stage", elapsed / now.share * (1 - now.share));
  }
  line_.show(text);
}

}  // namespace bruit::cli
