// Translates the verdict of a test into what a search needs. It judges nothing itself.
#pragma once

#include <filesystem>

#include "bruit/workbench/hunt/test_jobs.h"

namespace bruit::workbench {

// Of `test`, whose results.edn is in `run`. Undecided if there is none.
TestOutcome outcome_in(const std::filesystem::path& run, const HuntCase& test);

}  // namespace bruit::workbench
