// What members send each other inside TLS.
//
// A frame is a length of 4 bytes and that many bytes. Each side's first frame is a hello. Each
// later one is a message of core::BinaryCodec, or is empty and acknowledges bytes. A hello is
//
//     "bruit-mesh"       10 bytes
//     versions           1 byte each: the lowest and the highest wire version of the sender
//     member, run        8 bytes each
//     receiver           8 bytes: the member that a dialling sender expects, or zero
//     reserved           8 bytes, zero
//     cluster            a length of 2 bytes, and the name
//
// Numbers are little-endian. Later releases may only append fields, which this one ignores. No
// release speaks more than one wire version, and members with different ones refuse each other.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/core/wire/binary_codec.h"
#include "bruit/mesh/status.h"

namespace bruit::mesh::detail {

inline constexpr std::size_t hello_size_max = 4096;
// Far above limits::message_bytes, because a message also carries a version vector.
inline constexpr std::size_t frame_size_max = std::size_t{16} << 20;

void put_frame_length(std::string& out, std::size_t size);
void put_frame(std::string& out, std::string_view payload);

// Splits a stream into frames. Its memory follows the bytes that arrived, not the announced length.
class FrameReader {
 public:
  // The caller appends to this buffer, which ends the views that next() returned.
  std::string& input();
  // Returns the next complete frame. After is_oversized() it always returns nothing.
  std::optional<std::string_view> next();
  bool is_oversized() const { return is_oversized_; }
  bool has_partial_frame() const { return taken_ < buffer_.size(); }

 private:
  std::string buffer_;
  std::size_t taken_ = 0;
  std::size_t size_max_ = hello_size_max;
  bool is_oversized_ = false;
};

struct Hello {
  std::uint8_t version_min = core::protocol_version;
  std::uint8_t version_max = core::protocol_version;
  MemberId member = 0;
  std::uint64_t run = 0;
  MemberId receiver = 0;
  std::string cluster{};
  friend bool operator==(const Hello&, const Hello&) = default;
};

std::string encode_hello(const Hello& hello);
std::optional<Hello> decode_hello(std::string_view bytes);

// Why a connection is refused: the counter to raise, and the cause with its remedy.
struct Refusal {
  std::uint64_t Counters::* counter;
  std::string text;
};

// Returns nothing if the two may talk. They may have the same id: core::Member resolves that.
std::optional<Refusal> check_hello(const Hello& ours, const Hello& theirs);

}  // namespace bruit::mesh::detail
