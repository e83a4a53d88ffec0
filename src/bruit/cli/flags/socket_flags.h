// --sockets, --server and the other flags of virtual time that `bruit test` and `bruit hunt` share.
#pragma once

#include <CLI/App.hpp>
#include <initializer_list>
#include <optional>
#include <string>

#include "bruit/workbench/options/sandbox_request.h"

namespace bruit::cli {

// Adds --date. The option's result is the date as format_date() writes it. So "now" is resolved
// once, and every copy of the flags has the same date. `date` outlives the parse.
CLI::Option* add_date_option(CLI::App& app, std::optional<workbench::Date>& date,
                             const std::string& help);

// `app` has --server, and the last arguments outlive the parse.
CLI::Option* add_shared_files_flag(CLI::App& app, bool& shares_files);
CLI::Option* add_payloads_flag(CLI::App& app, bool& keeps_payloads);

// `real_time_flags` are flags of `app` that exclude these. `request` outlives the parse.
void add_socket_flags(CLI::App& app, workbench::SandboxRequest& request,
                      std::initializer_list<const char*> real_time_flags);
// For a command without --bin. Throws CLI::ValidationError.
void expect_no_socket_flags(const workbench::SandboxRequest& request);

// Throws CLI::ValidationError if a schedule has faults that a server would not notice.
void check_faults_of_servers(const workbench::TestOptions& options);

// For a test with power cuts: prints that the program has no directory that could lose writes.
void note_missing_directory();

}  // namespace bruit::cli
