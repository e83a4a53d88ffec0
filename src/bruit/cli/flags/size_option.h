// A command-line option that takes a number of bytes.
#pragma once

#include <CLI/App.hpp>
#include <cstddef>
#include <string>
#include <string_view>

namespace bruit::cli {

// Parses a size such as "4096", "64kB" or "1.5 MiB". kB, MB and GB are powers of 1,000, and KiB,
// MiB and GiB powers of 1,024. Throws std::invalid_argument, also for a size below one byte.
std::size_t parse_size(std::string_view text);

// Adds an option that sets `target`, which is unlimited by default.
CLI::Option* add_size_option(CLI::App& app, const std::string& name, std::size_t& target,
                             const std::string& description);

}  // namespace bruit::cli
