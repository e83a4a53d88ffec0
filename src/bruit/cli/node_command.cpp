// bruit node: one node on stdin and stdout, for broadcast or for any other challenge.
#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "bruit/cli/commands.h"
#include "bruit/cli/reference_nodes.h"
#include "bruit/node/program/node_main.h"
#include "bruit/node/program/node_program.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::cli {
namespace {

struct NodeCommand {
  const CLI::App* command = nullptr;
  NodeProgramOptions options;
  const workbench::SeriesChallenge* challenge = nullptr;

  void choose_challenge(const std::string& name) {
    challenge = workbench::find_in_series(name);
    if (name == "3e") options.strategy = defaults_of_3e();
  }

  int run() const {
    auto example = challenge == nullptr ? std::nullopt : find_reference_node(challenge->program);
    if (!example) return run_node(*command, options);
    for (const CLI::Option* option : command->parse_order()) {
      const std::string name = option->get_name();
      if (name == "--challenge" || name == "--log-level") continue;
      throw CLI::ValidationError(name, "only the broadcast nodes of 3a to 3e take this flag");
    }
    return maelstrom::run(std::move(*example), options.run);
  }
};

}  // namespace

void add_node_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "node", "Run one built-in node on stdin and stdout, by default for broadcast");
  const auto state = std::make_shared<NodeCommand>();
  state->command = command;
  std::vector<std::string> names = workbench::series_names();
  std::erase_if(names, [](const auto& name) { return workbench::find_in_series(name) == nullptr; });
  // CLI11 applies flags in the order of their definition, so the others override these defaults.
  command
      ->add_option_function<std::string>(
          "--challenge", [state](const std::string& name) { state->choose_challenge(name); },
          "Run the reference node of this challenge")
      ->check(CLI::IsMember(names))
      ->type_name("NAME");
  add_node_options(*command, state->options);
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli
