#include "bruit/terminal/flags/size_option.h"

#include <CLI/Error.hpp>
#include <stdexcept>

#include "bruit/core/duration.h"

namespace bruit::cli {

CLI::Option* add_size_option(CLI::App& app, const std::string& name, std::size_t& target,
                             const std::string& description) {
  const auto set = [&target, name](const std::string& text) {
    try {
      target = core::parse_size(text);
    } catch (const std::invalid_argument& error) {
      throw CLI::ValidationError(name, error.what());
    }
    if (target == 0) {
      throw CLI::ValidationError(
          name, "\"" + text + "\" is not a valid size; expected at least one byte");
    }
  };
  return app.add_option_function<std::string>(name, set, description)
      ->type_name("SIZE")
      ->default_str("no limit");
}

}  // namespace bruit::cli
