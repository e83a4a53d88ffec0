// The shared keys of a cluster, and their file.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <vector>

namespace bruit::mesh::detail {

// Names a key in the TLS handshake, in the clear. It is a truncated HMAC of a constant under the
// key.
using KeyIdentity = std::array<unsigned char, 16>;

struct Key {
  std::array<unsigned char, 32> secret{};
  KeyIdentity identity{};
};

// Returns at least one key. Each line holds 64 hexadecimal digits; `#` starts a comment. Throws
// Error, whose message never quotes the file's contents.
std::vector<Key> read_key_file(const std::filesystem::path& path);

// Returns a number above zero from OpenSSL's generator. Throws Error.
std::uint64_t random_number();

}  // namespace bruit::mesh::detail
