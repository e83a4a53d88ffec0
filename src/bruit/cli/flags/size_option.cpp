#include "bruit/cli/flags/size_option.h"

#include <CLI/Error.hpp>
#include <array>
#include <limits>
#include <stdexcept>
#include <utility>

#include "bruit/cli/flags/read_number.h"
#include "bruit/workbench/basics/typed_text.h"

namespace bruit::cli {

std::size_t parse_size(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, double>, 8> units{{{"", 1},
                                                                      {"b", 1},
                                                                      {"kb", 1e3},
                                                                      {"mb", 1e6},
                                                                      {"gb", 1e9},
                                                                      {"kib", 1 << 10},
                                                                      {"mib", 1 << 20},
                                                                      {"gib", 1 << 30}}};
  constexpr auto bytes_max = static_cast<double>(std::numeric_limits<std::size_t>::max()) / 4;
  text = workbench::trim(text);
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789."));
  const std::string unit = workbench::ascii_lower(workbench::trim(text.substr(digits.size())));
  const double number = read_number<double>(digits).value_or(0);
  for (const auto& [name, factor] : units) {
    const double bytes = number * factor;
    if (unit == name && bytes >= 1 && bytes <= bytes_max) return static_cast<std::size_t>(bytes);
  }
  throw std::invalid_argument("\"" + std::string(text) +
                              "\" is not a valid size; expected at least one byte, written like "
                              "4096, 64kB or 1.5MiB");
}

CLI::Option* add_size_option(CLI::App& app, const std::string& name, std::size_t& target,
                             const std::string& description) {
  const auto set = [&target, name](const std::string& text) {
    try {
      target = parse_size(text);
    } catch (const std::invalid_argument& error) {
      throw CLI::ValidationError(name, error.what());
    }
  };
  return app.add_option_function<std::string>(name, set, description)
      ->type_name("SIZE")
      ->default_str("no limit");
}

}  // namespace bruit::cli
