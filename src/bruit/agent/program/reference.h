// The help, the manual page and the shell completions, derived from the command line's definition.
#pragma once

#include <CLI/App.hpp>
#include <memory>
#include <string>

namespace bruit::agent {

// Prints a command's examples before its flags.
std::shared_ptr<CLI::FormatterBase> help_formatter();

std::string manual_page(const CLI::App& app);

// `shell` is "bash" or "zsh".
std::string completion_script(const CLI::App& app, const std::string& shell);

}  // namespace bruit::agent
