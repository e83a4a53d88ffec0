// bruit hunt merge: one verdict from the parts that the shards of a search have written.
#pragma once

#include <CLI/App.hpp>

namespace bruit::cli {

// Adds the subcommand to `hunt`, and returns it.
CLI::App* add_hunt_merge_command(CLI::App& hunt, int& exit_code);

}  // namespace bruit::cli
