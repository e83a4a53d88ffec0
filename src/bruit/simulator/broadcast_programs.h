// BroadcastPrograms: our own broadcast node as it is shipped (broadcast_node/broadcast_node.h),
// with its lines and its codec. What in_process_host.h does with strategies as objects, several
// times slower and as they run in earnest.
#pragma once

#include <cstdint>
#include <vector>

#include "bruit/simulator/in_process_host.h"
#include "bruit/workbench/nodes/library_host.h"

namespace bruit::workbench {

class BroadcastPrograms final : public Programs {
 public:
  BroadcastPrograms(const core::StrategyOptions& strategy, StrategyFactory factory,
                    std::uint32_t node_count);

  maelstrom::Application program(std::uint32_t node, std::uint64_t incarnation,
                                 LibraryHost& host) override;
  bool tells_what_is_visible() const override { return true; }
  NodeStatistics statistics() const override;

 private:
  // Passes all calls on, and looks at what comes of them.
  class Watched;
  struct Watch {
    const core::Strategy* strategy = nullptr;  // null while the node has none
    std::size_t pending_worst = 0;
    LogStatistics log{};
  };

  core::StrategyOptions options_;
  StrategyFactory factory_;
  std::vector<Watch> watches_;  // by node
  core::Counters former_;       // of lives that are over
};

}  // namespace bruit::workbench
