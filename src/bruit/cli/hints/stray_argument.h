// Names the flag, the command or the file to which a misplaced word of the command line belongs.
#pragma once

#include <CLI/App.hpp>
#include <string>
#include <string_view>

namespace bruit::cli {

// Whether `word` is a TOML file, or a directory with a bruit.toml.
bool names_application(const std::string& word);

// Returns a sentence, as "bruit.toml describes an application; did you mean --app bruit.toml?". It
// is empty unless `word` is recognised as something other than a program.
std::string hint_for_argument(const CLI::App& command, const std::string& word);

// The same for a command that takes a program, which it assumes an unrecognised word to be.
std::string describe_stray_argument(const CLI::App& command, const std::string& word);
// Throws that text as CLI::ValidationError.
[[noreturn]] void refuse_argument(const CLI::App& command, const std::string& word);

// Returns a sentence if `command` takes an application file, and the unknown long `flag` is named
// like one of its keys.
std::string hint_for_key(const CLI::App& command, std::string_view flag);

// The path of the bruit.toml in the current directory or the nearest one above it, as in
// "../bruit.toml". It is empty if there is none.
std::string nearest_application_file();

}  // namespace bruit::cli
