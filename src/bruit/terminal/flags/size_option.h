// A command-line option that takes a number of bytes.
#pragma once

#include <CLI/App.hpp>
#include <cstddef>
#include <string>

namespace bruit::cli {

// Adds an option that sets `target` to one byte or more. By default there is no limit.
CLI::Option* add_size_option(CLI::App& app, const std::string& name, std::size_t& target,
                             const std::string& description);

}  // namespace bruit::cli
