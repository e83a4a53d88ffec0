#include "bruit/cli/flags/every_option.h"

#include <CLI/App.hpp>
#include <algorithm>
#include <string>
#include <utility>

namespace bruit::cli {

void settle_options(CLI::App& app) {
  // The non-const get_options() of newer CLI11 versions also returns the options of option groups.
  const auto own = std::as_const(app).get_options();
  for (CLI::Option* option : app.get_options()) {
    if (std::find(own.begin(), own.end(), option) == own.end()) continue;
    if (option->get_group() == "OPTIONS") option->group("Options");  // CLI11 2.5 and later
    const std::string name = option->get_name();
    const bool takes_nothing = option->get_items_expected_max() == 0;
    if (takes_nothing) continue;
    const bool is_one = option->get_items_expected_max() == 1;
    if (is_one && option->get_multi_option_policy() == CLI::MultiOptionPolicy::Throw) {
      option->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    }
    if (name == "--name" || name == "--marks" || name == "arguments") continue;
    option->check([](const std::string& text) {
      return text.empty() ? std::string("is empty; give it a value, or leave it out")
                          : std::string();
    });
  }
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) {
    if (command->get_group() == "SUBCOMMANDS") command->group("Subcommands");
    settle_options(*command);
  }
}

}  // namespace bruit::cli
