// bruit: the one command.
#include "bruit/cli/command_line.h"

int main(int argc, char** argv) { return bruit::cli::run_command_line(argc, argv); }
