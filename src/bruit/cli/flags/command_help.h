// The structure of a command's help, shared by -h, --help, the manual page and the completions.
#pragma once

#include <CLI/App.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::cli {

// A flag or a positional argument.
struct FlagHelp {
  std::vector<std::string> names;  // "-w", "--workload"; for a positional argument, its name
  std::string value;               // "N", "FILE"; empty if the flag takes no value
  std::vector<std::string> choices;
  std::string description;
  std::string details;  // sentences on choices, conflicts and the default; may be empty

  // Returns the description, followed by the details.
  std::string text() const;
};

struct HelpSection {
  std::string title;
  bool is_common = false;  // -h shows it
  std::vector<FlagHelp> flags;
};

// Returns every visible flag of `command` exactly once: positional arguments first, then the common
// flags, then the others by topic.
std::vector<HelpSection> help_sections(const CLI::App& command);

// Returns example command lines, each after a comment line. Empty if the command has none.
std::string_view help_examples(const CLI::App& command);

// Returns the named subcommands of `command`.
std::vector<const CLI::App*> visible_commands(const CLI::App& command);

// Returns the words that invoke `command`, such as "bruit sweep merge".
std::string command_path(const CLI::App& command);

}  // namespace bruit::cli
