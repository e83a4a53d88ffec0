#include "bruit/terminal/flags/every_option.h"

#include <CLI/App.hpp>
#include <algorithm>
#include <string>
#include <utility>

namespace bruit::cli {
namespace {

// CLI11 would read a number with a leading zero as octal.
std::string without_leading_zeros(std::string text) {
  if (text.empty() || text.find_first_not_of("0123456789") != std::string::npos) return text;
  return text.erase(0, std::min(text.find_first_not_of('0'), text.size() - 1));
}

void normalise_values(CLI::Option& option) {
  const std::string type = option.get_type_name();
  if (type.starts_with("UINT") || type.starts_with("INT") || type == "N") {
    option.transform(without_leading_zeros);
  }
  if (option.get_delimiter() == ',') {
    option.transform([](const std::string& item) { return CLI::detail::trim_copy(item); });
  }
}

}  // namespace

void settle_options(CLI::App& app) {
  // The non-const get_options() of newer CLI11 versions also returns the options of option groups.
  const auto own = std::as_const(app).get_options();
  for (CLI::Option* option : app.get_options()) {
    if (std::find(own.begin(), own.end(), option) == own.end()) continue;
    if (option->get_group() == "OPTIONS") option->group("Options");  // CLI11 2.5 and later
    const std::string name = option->get_name();
    const bool takes_nothing = option->get_items_expected_max() == 0;
    if (takes_nothing) continue;
    normalise_values(*option);
    const bool is_one = option->get_items_expected_max() == 1;
    if (is_one && option->get_multi_option_policy() == CLI::MultiOptionPolicy::Throw) {
      option->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    }
    if (name == "--name" || name == "--marks" || name == "arguments") continue;
    option->check([](const std::string& text) {
      return text.empty() ? std::string("is empty; give it a value, or omit it") : std::string();
    });
  }
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) {
    if (command->get_group() == "SUBCOMMANDS") command->group("Subcommands");
    settle_options(*command);
  }
}

}  // namespace bruit::cli
