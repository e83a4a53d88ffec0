#include "bruit/agent/server/keys/key_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <string>

#include "bruit/agent/protocol/glob.h"
#include "bruit/agent/protocol/refusal_codes.h"
#include "bruit/text/read_number.h"

namespace bruit::agent {
namespace {

constexpr std::size_t scan_count_default = 10;
// A SCAN looks at up to this many expired keys to find its COUNT.
constexpr std::size_t scan_effort_min = 1000;

// Collects the elements of an array, whose size is not known or whose bytes may be too many.
class Elements {
 public:
  explicit Elements(const Writer& reply) : writer_(bytes_, reply.version()) {}

  void add(std::optional<std::string_view> text) {
    text ? writer_.bulk(*text) : writer_.null_bulk();
    ++size_;
    if (bytes_.size() <= key_reply_bytes_max) return;
    throw CommandError(fmt::format("ERR {} The reply has more than {} bytes. Ask for fewer keys.",
                                   refusal_code::too_large, key_reply_bytes_max));
  }
  void write(Writer& reply) const {
    reply.array(size_);
    reply.elements(bytes_);
  }

 private:
  std::string bytes_;
  Writer writer_;
  std::size_t size_ = 0;
};

struct ScanOptions {
  std::string_view pattern = "*";
  std::size_t count = scan_count_default;
  bool wants_strings = true;
};

ScanOptions scan_options(Arguments rest) {
  ScanOptions options;
  for (; !rest.empty(); rest = rest.subspan(2)) {
    if (rest.size() < 2) throw CommandError(syntax_error);
    if (is_word(rest[0], "match")) {
      options.pattern = key_pattern_argument(rest[1]);
    } else if (is_word(rest[0], "type")) {
      if (is_word(rest[1], "stream")) {
        throw CommandError("ERR SCAN lists no streams, only strings. Ask for a stream by its name");
      }
      options.wants_strings = is_word(rest[1], "string");
    } else if (is_word(rest[0], "count") && integer_argument(rest[1]) > 0) {
      options.count = static_cast<std::size_t>(integer_argument(rest[1]));
    } else {
      throw CommandError(syntax_error);
    }
  }
  return options;
}

}  // namespace

std::string_view key_pattern_argument(std::string_view text) {
  if (text.size() <= key_pattern_bytes_max) return text;
  throw CommandError(
      fmt::format("ERR a pattern of keys must have at most {} bytes", key_pattern_bytes_max));
}

void key_get(KeyAccess& keys, Arguments arguments, Writer& reply) {
  const auto found = keys.get_string(arguments[1]);
  found ? reply.bulk(found->value) : reply.null_bulk();
}

void key_mget(KeyAccess& keys, Arguments arguments, Writer& reply) {
  Elements values(reply);
  keys.for_each(arguments.subspan(1), [&](std::string_view key) {
    const auto found = keys.get(key);
    values.add(found ? std::optional<std::string_view>(found->value) : std::nullopt);
  });
  values.write(reply);
}

void key_exists(KeyAccess& keys, Arguments arguments, Writer& reply) {
  std::size_t count = 0;
  keys.for_each(arguments.subspan(1), [&](std::string_view key) {
    if (keys.get(key) || keys.is_stream(key)) ++count;
  });
  reply.integer(count);
}

void key_type(KeyAccess& keys, Arguments arguments, Writer& reply) {
  if (keys.get(arguments[1])) return reply.simple("string");
  reply.simple(keys.is_stream(arguments[1]) ? "stream" : "none");
}

void key_strlen(KeyAccess& keys, Arguments arguments, Writer& reply) {
  reply.integer(keys.get_string(arguments[1]).value_or(mesh::KeyValue{}).value.size());
}

void key_ttl(KeyAccess& keys, Arguments arguments, Writer& reply) {
  const auto found = keys.get(arguments[1]);
  if (!found) return reply.signed_integer(keys.is_stream(arguments[1]) ? -1 : -2);
  if (!found->ttl) return reply.signed_integer(-1);
  const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(*found->ttl).count();
  reply.signed_integer(is_word(arguments[0], "pttl") ? milliseconds : (milliseconds + 500) / 1000);
}

void key_scan(KeyAccess& keys, Arguments arguments, Writer& reply) {
  auto cursor = read_number<std::uint64_t>(arguments[1]);
  if (!cursor) throw CommandError("ERR invalid cursor");
  const ScanOptions options = scan_options(arguments.subspan(2));
  Elements found(reply);
  std::size_t seen = 0, effort = 0;
  const auto take = [&](const mesh::KeyEntry& entry) {
    ++seen;
    if (options.wants_strings && glob_matches(options.pattern, entry.key)) found.add(entry.key);
  };
  if (keys.size() == 0) {
    cursor = 0;
  } else {
    do {
      cursor = keys.scan(*cursor, options.count, take);
      effort += options.count;
    } while (*cursor != 0 && seen < options.count && effort < scan_effort_min);
  }
  reply.array(2);
  reply.bulk(std::to_string(*cursor));
  found.write(reply);
}

void key_keys(KeyAccess& keys, Arguments arguments, Writer& reply) {
  const std::string_view pattern = key_pattern_argument(arguments[1]);
  Elements found(reply);
  keys.scan(0, std::numeric_limits<std::size_t>::max(), [&](const mesh::KeyEntry& entry) {
    if (glob_matches(pattern, entry.key)) found.add(entry.key);
  });
  found.write(reply);
}

void key_dbsize(KeyAccess& keys, Arguments /*arguments*/, Writer& reply) {
  reply.integer(keys.size());
}

}  // namespace bruit::agent
