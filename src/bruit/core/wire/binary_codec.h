// The binary form of what `rounds` nodes say to each other, from the descriptions in described.h.
//
// For shells that own their wire, such as datagrams between processes: docs/library/embedding.md. A
// message that is not for this node is refused with the reason, and never misread:
//
//     magic              1 byte: 0xb7
//     protocol version   1 byte
//     checksum           4 bytes: of all that follows; zero in an open cluster
//     fingerprint        4 bytes: of the names of all members in order, or of the cluster's name
//     from, to           8 bytes each: stable ids (member_ids.h), as is every node in the fields
//     kind               1 byte: gather, scatter, push, exchange, roster
//     present            a bit for each field of the message and of its parts: not false, zero,
//                        none or empty. Lowest bit first, in as many bytes as the kind needs
//     fields             those that are present, in the order of their description
//
// Numbers are written in one to nine bytes: as many zeros as the lowest bits of the first byte
// have below a one, so many bytes follow. Signed ones have their sign in the lowest bit. A time
// is the difference from the one before it in the message.
//
// UDP's own checksum misses one of 65,536 damaged datagrams, and what is misread can be lost for
// ever. Nothing here holds against somebody who forges messages.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "bruit/core/member.h"
#include "bruit/core/member_ids.h"
#include "bruit/core/message.h"

namespace bruit::core {

// Raised with every change of the form or the meaning of a message.
inline constexpr std::uint8_t protocol_version = 5;

// The checksum that a message of ten bytes or more must have, whichever it has.
std::uint32_t checksum_of(std::string_view message);
void write_checksum(std::string& message);

class BinaryCodec {
 public:
  // `names` are those of all members in order, the same on every node. Addresses do well.
  BinaryCodec(const Members& members, std::span<const std::string> names);
  // For an open cluster. It writes no checksum, so the transport must protect the bytes.
  BinaryCodec(NodeId self, std::string_view cluster);
  const Members& members() const { return members_; }

  // Replaces `bytes` by a message of `rounds`. The baselines' have no binary form (checked).
  void encode(NodeId to, const Message& message, std::string& bytes) const;

  struct Received {
    NodeId from;
    Message message;  // validate() has found nothing wrong with it
  };
  // What encode() of another member has written, whole. Else nothing, and `refusal` says why in one
  // sentence without a subject, such as "comes from a node with another list of
  // members". Memory and time are linear in the size of `bytes`, whatever they say.
  std::optional<Received> decode(std::string_view bytes, std::string& refusal) const;

 private:
  Members members_;
  MemberIds ids_;
  std::uint32_t fingerprint_;
};

}  // namespace bruit::core
