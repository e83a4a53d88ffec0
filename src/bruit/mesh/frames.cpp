#include "bruit/mesh/frames.h"

#include <chrono>
#include <utility>

#include "bruit/mesh/bytes.h"

namespace bruit::mesh::detail {
namespace {

constexpr std::string_view hello_magic = "bruit-mesh";
constexpr std::size_t frame_length_size = 4;

std::string versions_of(const Hello& hello) {
  return std::to_string(hello.version_min) + " to " + std::to_string(hello.version_max);
}

std::string horizon_of(const Hello& hello) {
  return std::to_string(std::chrono::floor<std::chrono::seconds>(hello.horizon).count()) + " s";
}

}  // namespace

void put_frame(std::string& out, std::string_view payload) {
  put_number(out, payload.size(), frame_length_size);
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
  put_number(bytes, static_cast<std::uint64_t>(hello.horizon.count()), 8);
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
              .receiver = reader.number(8),
              .horizon = Duration(static_cast<std::int64_t>(reader.number(8))),
              .cluster = std::string(reader.text())};
  if (reader.is_cut_short() || hello.cluster.size() > name_size_max ||
      hello.horizon < Duration::zero()) {
    return std::nullopt;
  }
  return hello;
}

std::optional<Refusal> check_hello(const Hello& ours, const Hello& theirs) {
  if (theirs.version_min > ours.version_max || theirs.version_max < ours.version_min) {
    return Refusal{&Counters::unknown_version,
                   "it speaks wire versions " + versions_of(theirs) + ", and this member " +
                       versions_of(ours) + ". Upgrade the older member, one release at a time."};
  }
  if (theirs.cluster != ours.cluster) {
    return Refusal{&Counters::foreign_cluster,
                   "it belongs to the cluster " + in_quotes(theirs.cluster) +
                       ", and this member to " + in_quotes(ours.cluster) +
                       ". Check the seeds and the cluster names."};
  }
  if (theirs.horizon != ours.horizon) {
    return Refusal{&Counters::foreign_cluster, "its horizon is " + horizon_of(theirs) +
                                                   ", and this member's is " + horizon_of(ours) +
                                                   ". Set the same horizon on all members."};
  }
  if (theirs.member == ours.member && theirs.run != ours.run) {
    return Refusal{&Counters::duplicate_id,
                   "it has this member's id " + format_member_id(ours.member) +
                       ", so a data directory was copied. Stop the copy and give it an empty one."};
  }
  return std::nullopt;
}

}  // namespace bruit::mesh::detail
