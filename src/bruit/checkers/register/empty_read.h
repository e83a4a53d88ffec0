// Finds the operations behind the warning `empty-read`. A read that finds no value fits any state
// of a register in Maelstrom's check, so that check has no counterexample for it.
#pragma once

#include <optional>
#include <string>

#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/speakers.h"

namespace bruit::workbench {

// Names the first operation of lin-kv that found no value, although it began after a write to its
// key had been acknowledged. Reads take precedence over swaps.
std::optional<std::string> describe_empty_read(const History& history, const Speakers& speakers);

}  // namespace bruit::workbench
