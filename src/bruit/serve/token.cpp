#include "bruit/serve/token.h"

#include <fmt/format.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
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

// Browsers share cookies between the ports of a host. Without the port in its name, the cookie of a
// second server would replace that of the first.
std::string cookie_name(const Request& request) {
  const std::string_view host = request.host;
  return fmt::format("bruit-token-{}", host.substr(host.find_last_not_of("0123456789") + 1));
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

bool has_token_in_query(const Target& target, std::string_view token) {
  return is_token(target.argument("token"), token);
}

bool has_token_in_cookie(const Request& request, std::string_view token) {
  const std::string prefix = cookie_name(request) + '=';
  for (std::string_view rest = request.cookie; !rest.empty();) {
    const std::string_view cookie = rest.substr(0, rest.find(';'));
    if (cookie.starts_with(prefix) && is_token(cookie.substr(prefix.size()), token)) return true;
    rest.remove_prefix(std::min(rest.find_first_not_of("; ", cookie.size()), rest.size()));
  }
  return false;
}

// A report has no origin, so a browser would omit a SameSite=Strict cookie from its links.
std::string token_cookie(const Request& request, std::string_view token) {
  return fmt::format("{}={}; Path=/; HttpOnly; SameSite=Lax", cookie_name(request), token);
}

}  // namespace bruit::serve
