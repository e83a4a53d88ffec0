// The binary form of the messages of `rounds`: bytes that come from anywhere, and messages that are
// written and read. See README.md.
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "bruit/core/wire/binary_codec.h"
#include "fuzz/require.h"
#include "fuzz/rounds_messages.h"

namespace {

using namespace bruit::core;

const std::array<std::string, 4> names{"a", "b", "c", "d"};
const Members here(NodeId{1}, 4);
const Members there(NodeId{2}, 4);

std::string written(const Message& message) {
  std::string bytes;
  BinaryCodec(there, names).encode(here.self(), message, bytes);
  return bytes;
}

// What is understood makes sense, and is written and read back the same.
void check_bytes(std::string_view bytes) {
  std::string refusal;
  const auto received = BinaryCodec(here, names).decode(bytes, refusal);
  require(received.has_value() == refusal.empty());
  if (!received || received->from != there.self()) return;
  const std::string again = written(received->message);
  const auto same = BinaryCodec(here, names).decode(again, refusal);
  require(same && written(same->message) == again);
}

void check_message(const std::uint8_t* data, std::size_t size) {
  fuzz::Bytes bytes(data, size);
  const Message message = fuzz::any_message(bytes, here, Time{});
  if (validate(message, there.self(), here)) return;  // it may name a node that has no id
  const std::string text = written(message);
  std::string refusal;
  const auto received = BinaryCodec(here, names).decode(text, refusal);
  require(received && written(received->message) == text);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_bytes({reinterpret_cast<const char*>(data), size});
  // Past the header, which bytes from anywhere seldom have.
  constexpr std::size_t header_size = 26;  // up to the kind
  std::string headed = written(rounds::Push{}).substr(0, header_size);
  headed.append(reinterpret_cast<const char*>(data), size);
  write_checksum(headed);
  check_bytes(headed);
  check_message(data, size);
  return 0;
}
