// --inspect: stops a test, says where it stands, and gives the user a shell, gdb or core files.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "bruit/cli/inspect/inspect_flags.h"
#include "bruit/search/findings/saved_finding.h"
#include "bruit/workbench/runs/test_run.h"

namespace bruit::cli {

// The finding whose test is inspected.
struct InspectedFinding {
  const workbench::SavedFinding& saved;
  std::function<std::string()> hash_of_program;  // as it is now
};

// Returns the exit status of the user's command. It leaves nothing in `store`. Throws
// std::invalid_argument for a request that this test cannot serve.
int inspect_test(const InspectRequest& request, const workbench::TestOptions& options,
                 const workbench::Program& program, const std::filesystem::path& store,
                 const std::optional<InspectedFinding>& finding);

}  // namespace bruit::cli
