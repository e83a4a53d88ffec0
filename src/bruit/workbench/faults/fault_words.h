// The vocabulary that --faults, --nemesis, --kinds and schedules share.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/workbench/basics/typed_text.h"

namespace bruit::workbench {

// Returns the standard name of a fault, given any of its synonyms in any letter case. An unknown
// word is returned trimmed and in lower case.
inline std::string standard_fault_word(std::string_view word) {
  using Synonym = std::pair<std::string_view, std::string_view>;
  constexpr std::array<Synonym, 12> synonyms{{{"lose", "loss"},
                                              {"double", "duplicate"},
                                              {"freeze", "pause"},
                                              {"thaw", "resume"},
                                              {"order", "reorder"},
                                              {"mend", "heal"},
                                              {"slow", "slow-host"},
                                              {"one-way", "oneway"},
                                              {"powercut", "power-cut"},
                                              {"preemption", "preempt"},
                                              {"capacity", "congestion"},
                                              {"crash", "kill"}}};
  std::string lower = ascii_lower(trim(word));
  for (const auto& [synonym, standard] : synonyms) {
    if (lower == synonym) return std::string(standard);
  }
  return lower;
}

}  // namespace bruit::workbench
