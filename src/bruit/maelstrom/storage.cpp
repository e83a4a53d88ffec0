#include "bruit/maelstrom/storage.h"

#include <stdexcept>
#include <utility>
#include <variant>

#include "bruit/maelstrom/json.h"

namespace bruit::maelstrom {
namespace {

// They become names of files.
std::string checked(std::string_view name) {
  constexpr std::size_t longest = 100;
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
  if (name.empty() || name.size() > longest ||
      name.find_first_not_of(allowed) != std::string_view::npos) {
    throw std::invalid_argument(
        "storage: \"" + std::string(name) +
        "\" is not a valid name; expected up to 100 letters, digits, \"-\" or \"_\"");
  }
  return std::string(name);
}

}  // namespace

void Storage::save_json(std::string_view name, const json::value& value) {
  std::string text;
  append_json(value, text);
  write(checked(name), text);
}

std::optional<json::value> Storage::load_json(std::string_view name) {
  const std::optional<std::string> text = read(checked(name));
  if (!text) return std::nullopt;
  auto value = read_json(*text);
  if (const auto* error = std::get_if<JsonError>(&value)) {
    throw std::runtime_error("storage: the value saved as \"" + std::string(name) +
                             "\" is damaged: " + error->text);
  }
  return std::get<json::value>(std::move(value));
}

}  // namespace bruit::maelstrom
