// What the processes of a cluster are waiting for.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/platform/wait_state.h"

namespace bruit::workbench {

struct ClusterWaitState {
  // A process that is not just waiting for input.
  struct Holder {
    std::optional<std::uint32_t> node;  // Empty for an orphan that a node started.
    platform::WaitState state = platform::WaitState::busy;

    auto operator<=>(const Holder&) const = default;
  };

  void add(const Holder& holder) {
    if (holder.state == platform::WaitState::input) return;
    overall = std::max(overall, holder.state);
    holders.push_back(holder);
  }

  platform::WaitState overall = platform::WaitState::input;
  std::vector<Holder> holders;
};

}  // namespace bruit::workbench
