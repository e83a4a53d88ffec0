// The model of one key of a store with get, put and append, as in the tests of Porcupine and of
// MIT's 6.5840. The key holds a string, which is empty at first; nil is the empty string too.
#pragma once

#include "bruit/checkers/check_result.h"
#include "bruit/checkers/coverage.h"
#include "bruit/checkers/history/history.h"

namespace bruit::workbench {

// A key without appends may hold any value. Throws std::invalid_argument if a key with appends has
// a value that is no string.
CheckResult check_key_value(const History& history, const Edn& initial = {});

// Accounts for the arguments of gets, and for writes whose value nothing records.
void cover_key_value(const History& history, Coverage& coverage);

}  // namespace bruit::workbench
