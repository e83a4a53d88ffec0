// Names the flag or the command that a user meant by one that does not exist.
#pragma once

#include <CLI/App.hpp>
#include <span>
#include <string>
#include <vector>

#include "bruit/terminal/help_guide.h"

namespace bruit::terminal {

// Returns the long flags of `command`, including those of its option groups, with their dashes.
std::vector<std::string> long_flags_of(const CLI::App& command);

// Returns the innermost command that a parse has reached, or else `app`.
const CLI::App& chosen_command(const CLI::App& app);

// Returns the first word before -- that is a long flag which `command` lacks, without its value. It
// is empty if there is none.
std::string first_unknown_flag(const CLI::App& command, std::span<const std::string> words);

struct FlagHint {
  std::string text{};  // one sentence; empty if the flag resembles nothing
  bool names_other_commands = false;
  bool is_guess = false;  // No command has the flag, and it is no synonym.
};

// A name that exists elsewhere is no typo, however near it is to a flag of this command. So the
// hint for it is a synonym, or else the commands that have it.
FlagHint hint_for_flag(const std::string& written, const CLI::App& command, const HelpGuide& guide);

// Returns an empty text if `word` is a command or a flag of `app`. Otherwise the text says that it
// is none, and lists the commands. `hint` is a sentence that replaces the guess from the spelling.
std::string describe_unknown_command(const std::string& word, const CLI::App& app,
                                     const HelpGuide& guide, const std::string& hint = {});

}  // namespace bruit::terminal
