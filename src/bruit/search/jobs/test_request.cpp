#include "bruit/search/jobs/test_request.h"

#include <boost/pfr/tuple_size.hpp>
#include <exception>
#include <stdexcept>
#include <utility>
#include <variant>

#include "bruit/core/check.h"
#include "bruit/workbench/record/option_fields.h"

namespace bruit::workbench {
namespace {

static_assert(boost::pfr::tuple_size_v<TestRequest> == 8, "list the new field below");

void each_field_of_request(Of<TestRequest> auto& value, auto& field) {
  field("options", value.options);
  field("schedule", value.schedule);
  field("path", value.path);
  field("arguments", value.arguments);
  field("application", value.application);
  field("cache", value.cache);
  field("store", value.store);
  field("command_line", value.command_line);
}

}  // namespace

std::string to_json(const TestRequest& request) {
  const EnvironmentOptions& environment = request.options.environment;
  BRUIT_CHECK(!request.options.faults.scenario && !environment.application &&
              !environment.latency_matrix && !environment.latency_replay);
  FieldWriter writer;
  writer.keep_empty_fields();
  each_field_of_request(request, writer);
  return std::move(writer).take();
}

TestRequest parse_test_request(std::string_view line) {
  const auto parsed = maelstrom::read_json(line);
  try {
    const FieldReader reader(std::get<boost::json::value>(parsed));
    TestRequest request;
    each_field_of_request(request, reader);
    if (!request.path.empty() && !request.store.empty()) return request;
  } catch (const std::exception&) {  // The error below covers every kind of damage.
  }
  throw std::invalid_argument(
      "the input is not a test of a search. Only `bruit hunt` and `bruit replay` use this command. "
      "To run a test, use `bruit test`");
}

std::string to_error_reply(const std::string& why) {
  FieldWriter writer;
  writer("error", why);
  return std::move(writer).take();
}

std::optional<std::string> parse_error_reply(std::string_view line) {
  const auto parsed = maelstrom::read_json(line);
  try {
    const FieldReader reader(std::get<boost::json::value>(parsed));
    std::optional<std::string> why;
    reader("error", why);
    return why;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

}  // namespace bruit::workbench
