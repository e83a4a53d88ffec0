#include "bruit/checkers/history/client_error.h"

#include <fmt/format.h>

#include "bruit/basics/excerpt.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view indeterminate_prefix = "indeterminate: ";
constexpr std::string_view timeout_cause = "Client read timeout";

}  // namespace

Edn indeterminate_error(std::string_view name, std::string_view text) {
  return {fmt::format("{}{}, \"{}\"", indeterminate_prefix, name, text)};
}

Edn indeterminate_timeout() { return {fmt::format("{}{}", indeterminate_prefix, timeout_cause)}; }

std::optional<std::string_view> indeterminate_cause(const Edn& error) {
  const auto* text = error.get_if<std::string>();
  if (text == nullptr || !text->starts_with(indeterminate_prefix)) return std::nullopt;
  return std::string_view(*text).substr(indeterminate_prefix.size());
}

bool is_timeout(const Edn& error) {
  return error.is_keyword("net-timeout") || indeterminate_cause(error) == timeout_cause;
}

std::string describe_client_error(const Edn& error) {
  const std::optional<std::string_view> cause = indeterminate_cause(error);
  return cause ? excerpt(*cause) : excerpt(to_string(error));
}

}  // namespace bruit::workbench
