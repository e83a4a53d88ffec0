// The subject of a search in nodes or servers, whose clients the search controls.
//
// Its pilots send changes, rest and crash. A young pilot sends two bursts. A burst matters, because
// a node may acknowledge too early only the changes that arrive during a sync. The first burst
// creates the keys, and the second changes them. An aged pilot sends a steady stream, because
// snapshots, compaction and the rotation of logs begin only after many changes. The rest lets work
// in the background start. A test checks the recovery by reading the changes back.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "bruit/search/subjects/subject.h"

namespace bruit::workbench {

// The nodes are the replicas of one service.
inline constexpr std::string_view cluster_service = "n";

// How many changes a pilot sends.
inline constexpr std::uint32_t young_changes = 32;
inline constexpr std::array<std::uint32_t, 2> aged_changes{300, 3000};
inline constexpr Duration aged_change_gap = std::chrono::milliseconds(10);

inline constexpr std::size_t cluster_round_size = 16;
// Pilots and crossing transactions share the numbers of their streams.
constexpr std::uint64_t number_in_round(std::uint64_t round, std::uint64_t place) {
  return round * cluster_round_size + place;
}

struct PilotShape {
  std::uint32_t changes = young_changes;
  // A schedule cannot strike a node before the load. So such a pilot first wipes and restarts all
  // nodes, which repeats their first start within the load.
  bool starts_anew = false;
};

// A function of its arguments. Its own crash strikes all nodes, and follows all replies.
HuntCase draw_cluster_pilot(const HuntPlan& plan, std::uint64_t number, PilotShape shape = {});

// The plan of a search for only the faults of `aimed`, in its cluster.
HuntPlan plan_like(HuntPlan plan, const HuntCase& aimed);

std::unique_ptr<SearchSubject> make_cluster_subject(const HuntPlan& plan);

}  // namespace bruit::workbench
