// --app, and what it means for the other flags of a command. Errors are CLI::ValidationError.
#pragma once

#include <CLI/App.hpp>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>

#include "bruit/workbench/options/application.h"
#include "bruit/workbench/options/sandbox_request.h"

namespace bruit::cli {

// `file` outlives the parse.
CLI::Option* add_application_option(CLI::App& command, std::string& file,
                                    std::string_view more_help = {});

// If the current directory has a bruit.toml, it is as if `command` had been given --app with it.
// Returns whether it has one.
bool select_usual_application(CLI::App& command, std::string& file);

// `names_other`: a flag of nodes was given, so a bruit.toml would not help.
[[noreturn]] void refuse_missing_subject(bool names_other);

// The file of an application replaces the workload, the cluster and the clients. So every flag of
// `command` that was given must be among `allowed`.
void expect_only_flags_of_applications(const CLI::App& command,
                                       std::initializer_list<std::string_view> allowed);

// The flags of `bruit test` that only an application has. `command` has --app, and `flags` outlives
// the parse.
void add_application_test_flags(CLI::App& command, workbench::ApplicationFlags& flags);
// They give a single test the caches of a search, so that bruit's own tests and benchmarks can
// examine those. The help omits them.
void add_search_cache_flags(CLI::App& command, workbench::SearchCache& cache);
// Call this before the first test. Throws std::invalid_argument, with the remedies, if the
// application or else the server needs private files, and the machine refuses them.
void require_private_files(const workbench::Application* application,
                           const workbench::SandboxRequest& sockets);
void add_warm_start_flag(CLI::App& command, bool& starts_cold);

// Sets the workload and the nodes, and the date unless the test has one. Its faults are still to be
// read.
void apply_application(std::shared_ptr<const workbench::Application> application,
                       workbench::TestOptions& test);
// Call this once the faults are read.
void finish_application_test(workbench::TestOptions& test);

}  // namespace bruit::cli
