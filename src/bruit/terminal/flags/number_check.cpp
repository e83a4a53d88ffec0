#include "bruit/terminal/flags/number_check.h"

#include <fmt/format.h>

#include <string>

#include "bruit/text/read_number.h"

namespace bruit::cli {
namespace {

// Without the name that CLI11 would add to the type in help texts.
CLI::Validator validator(std::function<std::string(std::string&)> check) {
  return CLI::Validator(std::move(check), "");
}

}  // namespace

CLI::Validator whole_number(std::uint64_t least, std::uint64_t most) {
  return validator([least, most](const std::string& text) -> std::string {
    const auto number = read_number<std::uint64_t>(text);
    if (number && *number >= least && *number <= most) return {};
    if (most == std::numeric_limits<std::uint64_t>::max()) {
      return fmt::format("\"{}\" is not a whole number of at least {}", text, least);
    }
    return fmt::format("\"{}\" is not a whole number from {} to {}", text, least, most);
  });
}

CLI::Validator decimal_number(Bound bound, double least, double most) {
  return validator([bound, least, most](const std::string& text) -> std::string {
    const auto number = read_number<double>(text);
    // Written so that "nan" is in no range.
    if (number && *number <= most && (bound == Bound::above ? *number > least : *number >= least)) {
      return {};
    }
    return fmt::format("\"{}\" is not a number {} {} {} {}", text,
                       bound == Bound::above ? "above" : "from", least,
                       bound == Bound::above ? "and at most" : "to", most);
  });
}

}  // namespace bruit::cli
