#include "bruit/serve/http.h"

#include <boost/url/parse.hpp>
#include <optional>

#include "bruit/maelstrom/json.h"

namespace bruit::serve {

std::string_view Target::argument(std::string_view name) const {
  for (const auto& [key, value] : query) {
    if (key == name) return value;
  }
  return {};
}

std::optional<Target> parse_target(std::string_view target) {
  const auto url = boost::urls::parse_origin_form(target);
  if (!url) return std::nullopt;
  Target result;
  for (const std::string& part : url->segments()) {
    if (!part.empty()) result.path.push_back(part);
  }
  for (const auto& pair : url->params()) result.query.emplace_back(pair.key, pair.value);
  return result;
}

Response text_response(unsigned status, std::string text) {
  Response response;
  response.status = status;
  response.content_type = "text/plain; charset=utf-8";
  response.body = std::move(text);
  return response;
}

Response json_response(std::string json) {
  Response response;
  response.content_type = "application/json";
  response.body = std::move(json);
  return response;
}

Response error_response(unsigned status, std::string_view what) {
  std::string json = "{\"error\":";
  maelstrom::append_json_string(what, json);
  json += '}';
  Response response = json_response(std::move(json));
  response.status = status;
  return response;
}

}  // namespace bruit::serve
