#include "bruit/workbench/network/payload_size.h"

#include <string>

#include "bruit/core/retention.h"
#include "bruit/core/wire/binary_codec.h"

namespace bruit::workbench {

std::size_t size_on_wire(const Payload& payload) {
  constexpr std::size_t header_bytes = 28;  // about those of the binary form
  if (const auto* body = std::get_if<JsonBody>(&payload)) return body->text.size();
  const auto* message = std::get_if<core::Message>(&payload);
  if (message == nullptr || std::holds_alternative<core::Ack>(*message)) return header_bytes;
  if (const auto* rumor = std::get_if<core::Rumor>(message)) {
    return header_bytes + core::message_bytes(rumor->value);
  }
  if (const auto* batch = std::get_if<core::Batch>(message)) {
    std::size_t bytes = header_bytes;
    for (const core::Value& value : *batch->values) bytes += core::message_bytes(value);
    return bytes;
  }
  std::string bytes;
  core::BinaryCodec(core::NodeId{}, "").encode(core::NodeId{1}, *message, bytes);
  return bytes.size();
}

}  // namespace bruit::workbench
