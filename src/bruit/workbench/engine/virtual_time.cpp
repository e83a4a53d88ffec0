#include "bruit/workbench/engine/virtual_time.h"

#include <algorithm>

namespace bruit::workbench {

void run_virtual(Engine& engine, SimulatedHost& host, const std::function<void()>& watch) {
  constexpr std::uint32_t steps_between_looks = 1024;
  std::uint32_t steps = 0;
  const TestOptions& test = engine.options();
  const std::size_t delayed =
      std::min(test.environment.start_delays.size(), test.load.nodes.size());
  for (std::uint32_t node = 0; node < delayed; ++node) {
    host.delay_start(node, test.environment.start_delays[node]);
  }
  if (test.environment.journal_sync) host.add_journals(*test.environment.journal_sync);
  engine.start(host, Time{});
  while (!engine.finished()) {
    if (watch && ++steps % steps_between_looks == 0) watch();
    const auto due = engine.next_due();
    if (!due) {
      engine.end_early(
          {EarlyEnd::Kind::failure, "no event is scheduled, but the test has not ended"});
      break;
    }
    engine.run_due(*due);
  }
}

}  // namespace bruit::workbench
