#include "bruit/mesh/keys.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>

#include "bruit/mesh/address.h"
#include "bruit/mesh/mesh.h"
#include "bruit/text/typed_text.h"

namespace bruit::mesh {
namespace detail {
namespace {

constexpr std::size_t key_file_size_max = 64 << 10;
constexpr std::string_view key_remedy =
    " Create a key with `bruit-agent keygen` or `openssl rand -hex 32`.";

void fill_randomly(std::span<unsigned char> bytes) {
  if (RAND_bytes(bytes.data(), static_cast<int>(bytes.size())) != 1) {
    throw Error("OpenSSL could not generate random bytes. Check its configuration.");
  }
}

std::string read_key_text(const std::filesystem::path& path) {
  const auto close = [](std::FILE* file) { std::fclose(file); };
  const std::unique_ptr<std::FILE, decltype(close)> file(std::fopen(path.c_str(), "rb"), close);
  std::string text(key_file_size_max + 1, '\0');
  if (file) text.resize(std::fread(text.data(), 1, text.size(), file.get()));
  if (!file || std::ferror(file.get()) != 0) {
    const std::string cause = std::generic_category().message(errno);
    throw Error("Cannot read the key file " + path.string() + ": " + cause +
                ". Check its path and permissions.");
  }
  if (text.size() > key_file_size_max) {
    throw Error("The key file " + path.string() + " is larger than 64 KiB. Check its path.");
  }
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  std::ranges::replace(text, '\r', text.contains('\n') ? ' ' : '\n');
  return text;
}

std::optional<Key> parse_key(std::string_view digits) {
  Key key;
  if (digits.size() != 2 * key.secret.size()) return std::nullopt;
  for (std::size_t i = 0; i < key.secret.size(); ++i) {
    const char* first = digits.data() + 2 * i;
    if (std::from_chars(first, first + 2, key.secret[i], 16).ptr != first + 2) return std::nullopt;
  }
  constexpr std::string_view label = "bruit mesh key identity";
  std::array<unsigned char, EVP_MAX_MD_SIZE> mac{};
  if (HMAC(EVP_sha256(), key.secret.data(), static_cast<int>(key.secret.size()),
           reinterpret_cast<const unsigned char*>(label.data()), label.size(), mac.data(),
           nullptr) == nullptr) {
    throw Error("OpenSSL could not compute HMAC-SHA256. Check its configuration.");
  }
  std::copy_n(mac.begin(), key.identity.size(), key.identity.begin());
  return key;
}

}  // namespace

std::vector<Key> read_key_file(const std::filesystem::path& path) {
  if (path.empty()) {
    throw Error("No key file is set, and there is no unencrypted mode." + std::string(key_remedy));
  }
  std::string text = read_key_text(path);
  std::vector<Key> keys;
  std::string_view rest = text;
  for (int number = 1; !rest.empty(); ++number) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    line = trim(line.substr(0, line.find('#')));
    if (line.empty()) continue;
    const auto key = parse_key(line);
    if (!key) {
      throw Error("Line " + std::to_string(number) + " of the key file " + path.string() +
                  " is not a key of 64 hexadecimal digits in UTF-8." + std::string(key_remedy));
    }
    keys.push_back(*key);
  }
  OPENSSL_cleanse(text.data(), text.size());
  if (keys.empty()) {
    throw Error("The key file " + path.string() + " holds no key." + std::string(key_remedy));
  }
  return keys;
}

std::uint64_t random_number() {
  std::array<unsigned char, 8> bytes{};
  fill_randomly(bytes);
  std::uint64_t number = 0;
  for (const unsigned char byte : bytes) number = number << 8 | byte;
  return std::max<std::uint64_t>(number, 1);
}

}  // namespace detail

std::string generate_key() {
  constexpr std::string_view digits = "0123456789abcdef";
  detail::Key key;
  detail::fill_randomly(key.secret);
  std::string text;
  for (const unsigned char byte : key.secret) text += {digits[byte >> 4], digits[byte & 15]};
  return text;
}

}  // namespace bruit::mesh
