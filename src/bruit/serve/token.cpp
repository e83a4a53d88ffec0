#include "bruit/serve/token.h"

#include <fmt/format.h>
#include <sys/random.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

namespace bruit::serve {
namespace {

// It reads every character, so that the time of a refusal does not reveal a correct prefix.
bool is_token(std::string_view given, std::string_view token) {
  if (token.empty() || given.size() != token.size()) return false;
  int difference = 0;
  for (std::size_t i = 0; i < token.size(); ++i) difference |= given[i] ^ token[i];
  return difference == 0;
}

}  // namespace

std::string draw_token() {
  std::array<unsigned char, 16> bytes{};
  if (::getentropy(bytes.data(), bytes.size()) != 0) {
    throw std::system_error(errno, std::generic_category(),
                            "cannot read a token from the system's random source");
  }
  std::string token;
  for (const unsigned byte : bytes) token += fmt::format("{:02x}", byte);
  return token;
}

bool has_token(const Target& target, std::string_view token) {
  return is_token(target.argument("token"), token);
}

std::string FileKeys::key_of(const std::vector<std::string>& path) {
  const std::scoped_lock lock(mutex_);
  std::string& key = keys_[path];
  if (key.empty()) key = draw_token();
  return key;
}

bool FileKeys::has_key(const Target& target) const {
  const std::scoped_lock lock(mutex_);
  const auto known = keys_.find(target.path);
  return known != keys_.end() && is_token(target.argument("key"), known->second);
}

}  // namespace bruit::serve
