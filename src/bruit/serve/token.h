// The token of `bruit serve`, without which a request gets no stored run. Every local user can
// connect to a loopback port, including those who cannot read the store.
#pragma once

#include <string>
#include <string_view>

#include "bruit/serve/http.h"

namespace bruit::serve {

// Returns 128 bits of the system's random source in hexadecimal. Throws std::system_error if that
// source fails.
std::string draw_token();

// Whether the query has `token`, as in "/?token=...". No request has an empty token.
bool has_token_in_query(const Target& target, std::string_view token);
// Whether the request returns the cookie that token_cookie() has made.
bool has_token_in_cookie(const Request& request, std::string_view token);

// The value of a Set-Cookie header, which makes the browser of `request` send the token from now
// on.
std::string token_cookie(const Request& request, std::string_view token);

}  // namespace bruit::serve
