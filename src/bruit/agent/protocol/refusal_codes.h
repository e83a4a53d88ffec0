// The word that tells a program why the agent has refused a write.
//
// It is the second word of the error, as in "ERR TOOLARGE The value has ...". The first word is
// ERR, which Redis clients know, or EXECABORT for a transaction.
#pragma once

#include <string_view>

namespace bruit::agent {

namespace refusal_code {
inline constexpr std::string_view too_large = "TOOLARGE";
inline constexpr std::string_view back_pressure = "BACKPRESSURE";
inline constexpr std::string_view disk = "DISK";
inline constexpr std::string_view leaving = "LEAVING";  // or stopping
inline constexpr std::string_view overtaken = "OVERTAKEN";
// As in Redis, these two are the first word, except after EXECABORT.
inline constexpr std::string_view keys_full = "OOM";
inline constexpr std::string_view keys_loading = "LOADING";
}  // namespace refusal_code

// Returns the part of an error that is for people: what follows "ERR" and a refusal's code.
inline std::string_view without_error_codes(std::string_view error) {
  using namespace refusal_code;
  for (const std::string_view code : {keys_full, keys_loading}) {
    if (error.starts_with(code) && error.size() > code.size()) return error.substr(code.size() + 1);
  }
  if (!error.starts_with("ERR ")) return error;
  error.remove_prefix(4);
  const std::size_t space = error.find(' ');
  if (space == std::string_view::npos) return error;
  for (const std::string_view code : {too_large, back_pressure, disk, leaving, overtaken}) {
    if (error.substr(0, space) == code) return error.substr(space + 1);
  }
  return error;
}

}  // namespace bruit::agent
