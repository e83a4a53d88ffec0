// describe(): a pattern with words, and with what went wrong.
#include <fmt/format.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "bruit/simulator/explore.h"
#include "bruit/simulator/pattern_runner.h"
#include "bruit/workbench/trace/fate_log.h"

namespace bruit::workbench {
namespace {

// Of what type each message was, as nodes write it.
class MessageTypes final : public EventLog {
 public:
  void on_sent(const Packet& packet) override {
    if (!packet.source.is_node() || !packet.destination.is_node()) return;
    const auto link = std::pair(packet.source.index(), packet.destination.index());
    types_[link].push_back(workbench::type_of(packet.payload));
  }

  std::string type_of(const NthMessage& message) const {
    const auto found = types_.find({message.source, message.destination});
    if (found == types_.end() || found->second.size() < message.number) return {};
    return found->second[message.number - 1];
  }

 private:
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<std::string>> types_;
};

}  // namespace

FoundPattern describe(const ExploreOptions& options, Placement placement, const Pattern& pattern) {
  const Deviations deviations(
      static_cast<std::uint32_t>(options.simulation.test.load.nodes.size()));
  PatternRunner runner(options, deviations, placement);
  MessageTypes types;
  const SimulationResult result = runner.run(pattern, &types);
  FoundPattern found{.placement = placement,
                     .deviations = pattern,
                     .options = runner.prepare(pattern),
                     .words = {},
                     .what = {}};
  found.options.only_invariants = options.simulation.only_invariants;
  found.options.test.faults.are_in_history = options.simulation.test.faults.are_in_history;
  for (const Deviation& deviation : pattern) {
    found.words.push_back(deviations.describe(
        deviation, [&](const NthMessage& message) { return types.type_of(message); }));
  }
  if (result.early_end) {
    found.what = result.early_end->reason;
  } else if (!result.invariants.told.empty()) {
    found.what = describe(result.invariants.told.front());
  }
  return found;
}

}  // namespace bruit::workbench
