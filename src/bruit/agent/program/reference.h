// The manual page and the shell completions, derived from the command line's definition.
#pragma once

#include <CLI/App.hpp>
#include <string>

namespace bruit::agent {

std::string manual_page(const CLI::App& app);

// `shell` is "bash" or "zsh".
std::string completion_script(const CLI::App& app, const std::string& shell);

}  // namespace bruit::agent
