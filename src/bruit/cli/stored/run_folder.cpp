#include "bruit/cli/stored/run_folder.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <CLI/Validators.hpp>
#include <system_error>

#include "bruit/cli/flags/recording_flags.h"
#include "bruit/cli/stored/latest.h"

namespace bruit::cli {

namespace fs = std::filesystem;

fs::path RunArgument::folder() const {
  std::error_code ignored;
  if (!trace.empty() && run != RunArgument().run) {
    throw CLI::ValidationError("--trace", "replaces RUN; give only one of them");
  }
  if (!trace.empty()) return trace;
  if (fs::exists(run, ignored)) return run;
  const fs::path below = stored_path(store, run);
  if (fs::is_directory(below, ignored)) return below;
  throw CLI::ValidationError(
      "RUN", fmt::format("there is no run {}: neither that path nor {} exists; expected a "
                         "run's directory, `latest`, a history or a trace",
                         run, below.string()));
}

std::string RunArgument::given_check_flag() const {
  for (const CLI::Option* option : check_options) {
    if (option->count() > 0) return option->get_name();
  }
  return {};
}

CLI::Option* add_run_argument(CLI::App& app, RunArgument& argument) {
  auto* option =
      app.add_option("run", argument.run,
                     "Read this run: a directory, a name in the store (`latest`), a "
                     "history in any form that `bruit check` reads, or a trace of `bruit sim`")
          ->type_name("RUN");
  app.add_option("--trace", argument.trace,
                 "Read this trace, written by `bruit sim --trace`, instead of RUN")
      ->type_name("FILE")
      ->check(CLI::ExistingFile);
  add_store_option(app, argument.store);
  const std::size_t others = app.get_options().size();
  add_check_flags(app, argument.check);
  const auto options = app.get_options();
  argument.check_options.assign(options.begin() + static_cast<std::ptrdiff_t>(others),
                                options.end());
  return option;
}

}  // namespace bruit::cli
