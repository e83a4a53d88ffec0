#include "bruit/node/program/node_program.h"

#include <CLI/Config.hpp>
#include <memory>
#include <random>
#include <string>

#include "bruit/node/broadcast_node.h"
#include "bruit/node/program/node_main.h"
#include "bruit/node/program/strategy_flags.h"
#include "bruit/terminal/flags/every_option.h"
#include "bruit/terminal/help_formatter.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

// No two lives of a node may have the same. A clock may be set back; chance repeats itself once in
// 2^53 times. (Exact in any program that reads numbers as doubles.)
std::uint64_t draw_incarnation() {
  std::random_device device;
  const std::uint64_t bits = std::uint64_t{device()} << 32 | device();
  return (bits >> 11) + 1;
}

}  // namespace

void add_node_options(CLI::App& app, NodeProgramOptions& options) {
  add_strategy_options(app, options.strategy);
  add_storage_flags(app, options.storage);
  app.add_option_function<std::string>(
         "--log-level",
         [&options](const std::string& name) {
           const auto level = maelstrom::parse_log_level(name);
           if (!level) {
             throw CLI::ValidationError("--log-level",
                                        "\"" + name +
                                            "\" is not a level; expected trace, debug, info, "
                                            "warning, error or off");
           }
           options.run.log_level = *level;
         },
         "Log to stderr at this level: trace, debug, info, warning, error or off")
      ->type_name("LEVEL")
      ->default_str(std::string(maelstrom::to_string(options.run.log_level)));
}

int run_node(const CLI::App& app, const NodeProgramOptions& options) {
  check_strategy_options(app, options.strategy, note_or_refuse_idle_flag);
  core::StrategyOptions strategy = options.strategy;
  strategy.incarnation = draw_incarnation();
  maelstrom::RunOptions run = options.run;
  maelstrom::StorageOptions storage = storage_options(options.storage, strategy, run);
  return maelstrom::run(maelstrom::broadcast_application(strategy, std::move(storage)), run);
}

int node_main(int argc, char** argv, const std::string& name, const std::string& description,
              const core::StrategyOptions& defaults) {
  const terminal::HelpGuide guide;
  CLI::App app(name + ": " + description, name);
  app.formatter(std::make_shared<terminal::HelpFormatter>(guide, terminal::screen_of(stdout).columns));
  NodeProgramOptions options{.strategy = defaults, .run = {}, .storage = {}};
  add_node_options(app, options);
  settle_options(app);
  try {
    app.parse(argc, argv);
    return run_node(app, options);
  } catch (const CLI::ParseError& error) {
    constexpr int bad_arguments = 254;
    return app.exit(error) == 0 ? 0 : bad_arguments;
  }
}

}  // namespace bruit::cli
