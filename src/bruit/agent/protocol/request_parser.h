// The parser of client requests: RESP arrays of bulk strings, and inline commands.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/agent/protocol/limits.h"

namespace bruit::agent {

using Arguments = std::span<const std::string_view>;

// Parses one request at a time. The cost is linear in the request's size however it is fragmented,
// and a declared length beyond the limits is refused before its bytes arrive.
class RequestParser {
 public:
  enum class Status {
    incomplete,
    complete,
    oversized,  // The first size() bytes are valid. Call begin_discarding() to get past the rest.
    malformed,  // error() has the reason. The stream cannot be resynchronised.
    http,       // A web page may have sent this. Nothing of it must be executed.
  };

  // `input` starts at the first byte of the request. Until reset(), each call must pass the same
  // bytes or more, which may have moved in memory.
  Status parse(std::string_view input, const RequestLimits& limits);

  // The results of a complete request. The arguments refer to the last `input`, and are empty for a
  // blank line or an empty array.
  Arguments arguments() const { return arguments_; }
  std::size_t size() const { return position_; }

  // The first argument of an incomplete array, if the last `input` has all of it.
  std::string_view name(std::string_view input) const {
    return ranges_.empty() ? std::string_view() : input.substr(ranges_[0].first, ranges_[0].second);
  }

  // The limits of the present request, which depend on its name.
  const RequestLimits& limits_of(std::string_view input, const RequestLimits& usual) const;

  std::string_view error() const { return error_; }

  // Prepares for the next request.
  void reset();

  // In place of reset() after Status::oversized.
  void begin_discarding();
  bool is_discarding() const { return discarded_arguments_ > 0 || discarded_bytes_ > 0; }
  // Removes what belongs to the oversized request from the front of `input`. Returns `complete`,
  // `incomplete` or `malformed`.
  Status discard(std::string_view& input);

 private:
  Status parse_array(std::string_view input, const RequestLimits& limits);
  Status parse_bulk(std::string_view input, const RequestLimits& limits);
  Status parse_inline(std::string_view input, const RequestLimits& limits);
  Status fail(std::string reason);

  std::size_t position_ = 0;
  std::optional<std::size_t> count_;
  std::vector<std::pair<std::size_t, std::size_t>> ranges_;  // Offset and size of each argument.
  std::vector<std::string> words_;                           // The arguments of an inline command.
  std::vector<std::string_view> arguments_;
  std::string error_;
  std::size_t discarded_arguments_ = 0;  // Those whose length is still to come.
  std::size_t discarded_bytes_ = 0;      // The rest of the current one.
};

}  // namespace bruit::agent
