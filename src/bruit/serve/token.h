// The token of `bruit serve`, without which a request gets no stored run. Every local user can
// connect to a loopback port, including those who cannot read the store.
//
// The token travels only in the query of a URL, because a browser sends a cookie to every port of a
// host. A script can read the URL of its own page, and a run's files hold what the programs under
// test wrote. So the links to those files have a key instead, which opens only that one file.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/serve/http.h"

namespace bruit::serve {

// Returns 128 bits of the system's random source in hexadecimal. Throws std::system_error if that
// source fails.
std::string draw_token();

// Whether the query has `token`, as in "/?token=...". No request has an empty token.
bool has_token(const Target& target, std::string_view token);

// Several threads may use it at once.
class FileKeys {
 public:
  // The first call for a path draws its key, and throws what draw_token() does.
  std::string key_of(const std::vector<std::string>& path);
  // Whether the query has the key of the target's own path, as in "?key=...".
  bool has_key(const Target& target) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::vector<std::string>, std::string> keys_;
};

}  // namespace bruit::serve
