// What a mesh member reads inside TLS, split at arbitrary places, and the roster in its journal.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "bruit/core/roster/node.h"
#include "bruit/mesh/frames.h"
#include "bruit/mesh/stored_roster.h"
#include "fuzz/require.h"

namespace {

namespace core = bruit::core;
namespace detail = bruit::mesh::detail;

void take_frame(std::string_view frame, core::roster::Node& node) {
  if (const auto hello = detail::decode_hello(frame)) {
    require(detail::decode_hello(encode_hello(*hello)) == hello);
    check_hello({}, *hello);
  }
  std::string refusal;
  const auto received = core::BinaryCodec(core::NodeId{1}, "bruit").decode(frame, refusal);
  if (!received) return;
  core::Outbox outbox;
  node.receive(received->from, received->message, {}, outbox);
  require(node.roster().is_present(node.self()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto records = detail::decode_roster(bytes, {}); records && !bytes.empty()) {
    // The first byte is the format. Only an older one gains fields when it is written again.
    const std::string stored = detail::encode_roster(*records);
    require(stored.front() != bytes.front() || stored == bytes);
    const auto again = detail::decode_roster(stored, {});
    require(again && again->size() == records->size() && detail::encode_roster(*again) == stored);
  }
  core::roster::Node node({.self = core::NodeId{1}}, {.incarnation = 1}, {});
  detail::FrameReader reader;
  while (!bytes.empty() && !reader.is_oversized()) {
    const std::string_view piece = bytes.substr(0, 1 + static_cast<unsigned char>(bytes.front()));
    bytes.remove_prefix(piece.size());
    reader.input() += piece;
    while (const auto frame = reader.next()) take_frame(*frame, node);
  }
  return 0;
}
