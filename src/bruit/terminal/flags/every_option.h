// What holds for every option of every command.
#pragma once

// Not <CLI/App.hpp>: it costs each of the small programs seconds to compile.
namespace CLI {
class App;
}

namespace bruit::cli {

// Called when all options of `app` and of its commands have been added.
//
// An option or argument that is given an empty text, as `--bin "$NODE"` where the variable is not
// set, ends the parse with CLI::ValidationError; it would else be as if it were not there, and a
// test of one's own node one of ours. Those for which nothing is a value too are let through:
// `--name`, `--marks`, and what is for another program.
//
// Integers are decimal even with leading zeros, and list items may have blanks around them.
//
// Of an option that is given twice the last one counts, as for Maelstrom: scripts that start a test
// add theirs to those of others.
void settle_options(CLI::App& app);

}  // namespace bruit::cli
