// The five kinds of faults of a program's disk, which the name `disk` selects for programs. Two of
// them are forms of a power cut, and three are states of the disk.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>

#include "bruit/basics/random.h"
#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

inline constexpr std::array disk_kinds{FaultKind::torn_write, FaultKind::lost_name,
                                       FaultKind::disk_full, FaultKind::disk_error,
                                       FaultKind::disk_slow};

inline bool is_disk_kind(FaultKind kind) { return std::ranges::contains(disk_kinds, kind); }

// Whether the fault begins one of that kind. A power cut can be of two kinds.
bool is_of_disk_kind(const Fault& fault, FaultKind kind);
bool has_disk_kind(const Scenario& scenario);

// A power cut that has the form of `kind`, if that is torn_write or lost_name.
Kill draw_power_cut(FaultKind kind, std::uint32_t node, Random& random);
// Half of the power cuts that tear also lose names, and the reverse. Call it if both kinds are
// selected.
void combine_power_losses(Scenario& scenario, Random& random);
// Turns every kill into a power cut if the scenario has a failing disk. After a mere restart, a
// program would read the pages that a failed sync has dropped, and could not tell that they are not
// durable.
void replace_kills_beside_disk_errors(Scenario& scenario);

// Whether each full or failing disk is followed by a power cut of its node. Until then, a correct
// program may refuse to work.
bool are_disk_errors_cleared(const Scenario& scenario);

}  // namespace bruit::workbench
