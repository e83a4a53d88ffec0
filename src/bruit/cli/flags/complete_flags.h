// --complete and --no-complete, whose default depends on the name by which the program was called.
#pragma once

#include <CLI/App.hpp>
#include <string>
#include <string_view>

namespace bruit::cli {

// Call it first, with argv[0]. Under the name `maelstrom`, the verdicts are Maelstrom's.
void set_default_completeness(std::string_view invocation_name);

// Sets `complete` to the default. It outlives the parse.
void add_complete_flags(CLI::App& command, bool& complete);

// For a complete test. Throws CLI::ValidationError if a model forbids nothing, so that every
// history would pass.
void expect_models_with_rules(const std::string& models);

}  // namespace bruit::cli
