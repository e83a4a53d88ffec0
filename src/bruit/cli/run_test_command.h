// bruit run-test: the child process of a search (workbench/runs/test_request.h). It has no flags,
// and the help omits it.
#pragma once

#include "bruit/search/jobs/test_request.h"

namespace bruit::cli {

// Adds the application and the schedule to the options of the request. Throws CLI::ValidationError
// or std::invalid_argument.
workbench::TestOptions options_of_request(const workbench::TestRequest& request);

// Runs the test that stdin has, and returns the exit status of `bruit test`.
int run_requested_test();

}  // namespace bruit::cli
