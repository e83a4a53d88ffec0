// What a search needs of the history of a test.
#pragma once

#include "bruit/checkers/history/history.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

// `options` are those of a test of nodes or servers, and `verdict` is that on its history.
ClientObservations observe_clients(const History& history, const TestOptions& options,
                                   const Verdict& verdict);

}  // namespace bruit::workbench
