// The command `bruit` as a whole: its subcommands, and what is said of a line that fits none.
#pragma once

namespace bruit::cli {

// Parses the arguments of main(), runs one subcommand and returns its exit code
// (output/exit_codes.h). What goes wrong is said on stderr.
int run_command_line(int argc, char** argv);

}  // namespace bruit::cli
