#include "bruit/mesh/frames.h"

#include <utility>

#include "bruit/mesh/bytes.h"

namespace bruit::mesh::detail {
namespace {

constexpr std::string_view hello_magic = "bruit-mesh";
constexpr std::size_t frame_length_size = 4;
constexpr std::size_t reserved_size = 8;

}  // namespace

void put_frame_length(std::string& out, std::size_t size) {
  put_number(out, size, frame_length_size);
}

void put_frame(std::string& out, std::string_view payload) {
  put_frame_length(out, payload.size());
  out += payload;
}

std::string& FrameReader::input() {
  buffer_.erase(0, std::exchange(taken_, 0));
  return buffer_;
}

std::optional<std::string_view> FrameReader::next() {
  ByteReader reader(std::string_view(buffer_).substr(taken_));
  const auto size = static_cast<std::size_t>(reader.number(frame_length_size));
  is_oversized_ = size > size_max_;
  const std::string_view frame = reader.take(size);
  if (is_oversized_ || reader.is_cut_short()) return std::nullopt;
  taken_ += frame_length_size + size;
  size_max_ = frame_size_max;
  return frame;
}

std::string encode_hello(const Hello& hello) {
  std::string bytes(hello_magic);
  put_number(bytes, hello.version_min, 1);
  put_number(bytes, hello.version_max, 1);
  put_number(bytes, hello.member, 8);
  put_number(bytes, hello.run, 8);
  put_number(bytes, hello.receiver, 8);
  put_number(bytes, 0, reserved_size);
  put_text(bytes, hello.cluster);
  return bytes;
}

std::optional<Hello> decode_hello(std::string_view bytes) {
  ByteReader reader(bytes);
  if (reader.take(hello_magic.size()) != hello_magic) return std::nullopt;
  Hello hello{.version_min = static_cast<std::uint8_t>(reader.number(1)),
              .version_max = static_cast<std::uint8_t>(reader.number(1)),
              .member = reader.number(8),
              .run = reader.number(8),
              .receiver = reader.number(8)};
  reader.take(reserved_size);
  hello.cluster = reader.text();
  if (reader.is_cut_short() || hello.cluster.size() > name_size_max) return std::nullopt;
  return hello;
}

std::optional<Refusal> check_hello(const Hello& ours, const Hello& theirs) {
  if (theirs.version_min > ours.version_max || theirs.version_max < ours.version_min) {
    return Refusal{
        &Counters::unknown_version,
        "it speaks wire version " + std::to_string(theirs.version_max) +
            ", and this member version " + std::to_string(ours.version_max) +
            ". Upgrade the older member. Until then each keeps its messages for the other."};
  }
  if (theirs.cluster != ours.cluster) {
    return Refusal{&Counters::foreign_cluster,
                   "it belongs to the cluster " + in_quotes(theirs.cluster) +
                       ", and this member to " + in_quotes(ours.cluster) +
                       ". Check the seeds and the cluster names."};
  }
  return std::nullopt;
}

}  // namespace bruit::mesh::detail
