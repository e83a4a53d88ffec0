// What is wrong with the last reads of a counter, in sentences, and which usual mistake shows in
// it.
#pragma once

#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/speakers.h"

namespace bruit::workbench {

// Empty if all last reads are right.
std::vector<std::string> counter_reasons(const History& history, const Speakers& speakers);

}  // namespace bruit::workbench
