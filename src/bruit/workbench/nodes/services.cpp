#include "bruit/workbench/nodes/services.h"

#include <utility>

#include "bruit/basics/random.h"
#include "bruit/core/check.h"
#include "bruit/maelstrom/errors.h"

namespace bruit::workbench {
namespace {

constexpr std::uint64_t services_stream = 7;

bool is_answer(const boost::json::object& body) {
  const auto* type = body.if_contains("type");
  const auto* answers = body.if_contains("in_reply_to");
  return (type != nullptr && *type == "error") || (answers != nullptr && !answers->is_null());
}

bool makes_no_sense(maelstrom::ErrorCode reason) {
  return reason == maelstrom::ErrorCode::not_supported ||
         reason == maelstrom::ErrorCode::malformed_request;
}

}  // namespace

Services::Services(std::uint64_t seed) {
  Random random(seed, services_stream);
  for (std::uint32_t i = 0; i < service_count; ++i) {
    services_[i] = maelstrom::make_service(to_string(static_cast<ServiceName>(i)), random.next());
  }
}

std::optional<JsonBody> Services::answer(ServiceName service, const std::string& client,
                                         const JsonBody& request) {
  namespace json = boost::json;
  BRUIT_CHECK(request.fields != nullptr);
  const maelstrom::Message message{
      .src = client, .dest = std::string(to_string(service)), .body = *request.fields};
  json::object body;
  try {
    body = services_[static_cast<std::size_t>(service)]->answer(message);
  } catch (const maelstrom::RpcError& error) {
    if (makes_no_sense(error.code()) && is_answer(message.body)) return std::nullopt;
    body = {{"type", "error"},
            {"code", static_cast<std::int64_t>(error.code())},
            {"text", error.what()}};
  }
  const auto* msg_id = message.body.if_contains("msg_id");
  body["in_reply_to"] = msg_id == nullptr ? json::value() : *msg_id;
  return json_body(std::move(body));
}

}  // namespace bruit::workbench
