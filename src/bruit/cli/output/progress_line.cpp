#include "bruit/cli/output/progress_line.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "bruit/basics/phrases.h"

namespace bruit::cli {

ProgressLine::ProgressLine(std::string label, StatusLine::First first)
    : label_(std::move(label)),
      // In real time the engine says when; in virtual time it would all day.
      line_(std::chrono::milliseconds(first == StatusLine::First::at_once ? 0 : 200), first) {}

void ProgressLine::show(const workbench::Progress& progress) {
  if (!line_.due()) return;
  using Seconds = std::chrono::duration<double>;
  const auto operations = static_cast<double>(progress.operations);
  std::string line =
      fmt::format("{}  {:4.1f} of {:.0f} s  {}", label_, Seconds(progress.elapsed).count(),
                  Seconds(progress.total).count(), to_string(progress.phase));
  if (progress.operations > 0) {
    line += fmt::format("  {}, {:.2f} messages/op between nodes",
                        workbench::count_of(progress.operations, "operation"),
                        static_cast<double>(progress.net.servers.msg_count) / operations);
  }
  if (!progress.partition.empty()) line += fmt::format("  partition: {}", progress.partition);
  line_.show(line);
}

void ProgressLine::show_step(const workbench::Progress& progress) {
  using workbench::Phase;
  if (!line_.due()) return;
  if (progress.phase < Phase::load) return line_.show(label_ + "  setup");
  line_.show(fmt::format("{}  {}, {:.1f} s of virtual time", label_,
                         progress.phase < Phase::quiet ? "load" : "check",
                         std::chrono::duration<double>(progress.elapsed).count()));
}

}  // namespace bruit::cli
