#include "bruit/core/wire/binary_codec.h"

#include <algorithm>
#include <concepts>
#include <type_traits>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/fnv.h"
#include "bruit/core/wire/binary_fields.h"

namespace bruit::core {
namespace {

constexpr char magic = '\xb7';
constexpr std::size_t fingerprint_size = 4;
constexpr std::size_t checksum_at = 2;
constexpr std::size_t checksum_size = 4;

std::uint32_t fold(std::uint64_t hash) { return static_cast<std::uint32_t>(hash ^ hash >> 32); }

// The kinds in the order of their numbers.
template <typename... Kinds>
struct KindList {
  template <typename Kind>
  static constexpr std::uint64_t number() {
    std::uint64_t number = 0;
    static_cast<void>(((std::same_as<Kind, Kinds> || (++number, false)) || ...));
    return number;
  }

  // Null if it is wrong, or if there is no such kind.
  static std::optional<Message> read(std::uint64_t kind, NodeId from, const Members& members,
                                     BinaryReader& reader) {
    std::optional<Message> message;
    const bool known =
        ((kind == number<Kinds>() && (message = read<Kinds>(from, members, reader), true)) || ...);
    if (!known) reader.fail("is of an unknown kind");
    return message;
  }

 private:
  template <typename Kind>
  static std::optional<Message> read(NodeId from, const Members& members, BinaryReader& reader) {
    Kind message = reader.message<Kind>();
    reader.expect_end();
    if (!reader.wrong().empty()) return std::nullopt;
    if (const auto wrong = validate(message, from, members)) {
      reader.fail("is an invalid " + std::string(Kind::name) + ": " + *wrong);
      return std::nullopt;
    }
    return message;
  }
};
using Kinds =
    KindList<rounds::Gather, rounds::Scatter, rounds::Push, rounds::Exchange, roster::Update,
             keys::Updates, keys::Probe, keys::Receipt, keys::Fetch, keys::Page>;

}  // namespace

std::uint32_t checksum_of(std::string_view message) {
  return fold(fnv1a(message.substr(std::min(checksum_at + checksum_size, message.size()))));
}

void write_checksum(std::string& message) {
  const std::uint32_t checksum = checksum_of(message);
  for (std::size_t i = 0; i < checksum_size; ++i) {
    message[checksum_at + i] = static_cast<char>(checksum >> 8 * i);
  }
}

BinaryCodec::BinaryCodec(const Members& members, std::span<const std::string> names)
    : members_(members), ids_(names), fingerprint_(fold(fnv1a(names))) {
  BRUIT_CHECK(!members.is_open() && names.size() == members.count());
}

BinaryCodec::BinaryCodec(NodeId self, std::string_view cluster)
    : members_(Members::open(self)), fingerprint_(fold(fnv1a(cluster))) {}

void BinaryCodec::encode(NodeId to, const Message& message, std::string& bytes) const {
  bytes.clear();
  BinaryWriter writer(bytes, ids_);
  bytes += magic;
  writer.byte(protocol_version);
  bytes.append(checksum_size, '\0');
  writer.fixed(fingerprint_, fingerprint_size);
  writer.write(members_.self());
  writer.write(to);
  std::visit(
      [&writer](const auto& sent) {
        using Kind = std::remove_cvref_t<decltype(sent)>;
        if constexpr (is_rounds_message<Kind>) {
          writer.byte(Kinds::number<Kind>());
          writer.write_message(sent);
        } else {
          check_failed("a message of rounds", __FILE__, __LINE__);
        }
      },
      message);
  if (!members_.is_open()) write_checksum(bytes);
}

std::optional<BinaryCodec::Received> BinaryCodec::decode(std::string_view bytes,
                                                         std::string& refusal) const {
  BinaryReader reader(bytes, ids_);
  const auto refuse = [&refusal](std::string text) {
    refusal = std::move(text);
    return std::nullopt;
  };
  if (bytes.empty() || bytes.front() != magic) return refuse("is not a bruit message");
  reader.byte();
  const auto version = reader.byte();
  if (bytes.size() > 1 && version != protocol_version) {
    return refuse("uses version " + std::to_string(version) +
                  " of the protocol, but this node uses version " +
                  std::to_string(protocol_version) + "; run the same release on all nodes");
  }
  const std::uint64_t checksum = reader.fixed(checksum_size);
  const bool has_checksum = reader.wrong().empty() && !members_.is_open();
  if (has_checksum && checksum != checksum_of(bytes)) return refuse("is damaged");
  const std::uint64_t fingerprint = reader.fixed(fingerprint_size);
  if (reader.wrong().empty() && fingerprint != fingerprint_) {
    return refuse(members_.is_open() ? "comes from another cluster"
                                     : "comes from a node with a different member list");
  }
  NodeId from;
  NodeId to;
  reader.read(from);
  reader.read(to);
  if (reader.wrong().empty() && to != members_.self()) {
    return refuse("is for member " + std::to_string(to.bits()) + ", but this is member " +
                  std::to_string(members_.self().bits()));
  }
  const std::uint8_t kind = reader.byte();
  std::optional<Message> message;
  if (reader.wrong().empty()) message = Kinds::read(kind, from, members_, reader);
  if (!message) return refuse(reader.wrong());
  return Received{from, std::move(*message)};
}

}  // namespace bruit::core
