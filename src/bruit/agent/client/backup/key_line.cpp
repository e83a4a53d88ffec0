#include "bruit/agent/client/backup/key_line.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <stdexcept>

#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/text.h"

namespace bruit::agent {
namespace {

namespace json = boost::json;

constexpr auto field_names = std::to_array<std::string_view>(
    {"db", "key", "key_base64", "value", "value_base64", "expires_at_ms"});
// A smaller number is before 1974, so it counts seconds or is a time to live. A larger one is after
// the year 5000, so it counts microseconds.
constexpr std::int64_t deadline_min = 100'000'000'000;
constexpr std::int64_t deadline_max = 100'000'000'000'000;

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');  // with OpenSSL's final zero
  const int size = ::EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                                     unsigned_bytes(bytes), static_cast<int>(bytes.size()));
  text.resize(static_cast<std::size_t>(size));
  return text;
}

// OpenSSL decodes padding as zeros, and accepts it anywhere, so the result is encoded again.
std::optional<std::string> from_base64(std::string_view text) {
  std::string bytes(text.size() / 4 * 3 + 3, '\0');
  const int size = ::EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                                     unsigned_bytes(text), static_cast<int>(text.size()));
  const int padding = (text.ends_with('=') ? 1 : 0) + (text.ends_with("==") ? 1 : 0);
  if (size < padding) return std::nullopt;
  bytes.resize(static_cast<std::size_t>(size - padding));
  return to_base64(bytes) == text ? std::optional(std::move(bytes)) : std::nullopt;
}

std::string bytes_field(std::string_view name, std::string_view bytes) {
  return is_utf8(bytes) ? fmt::format("\"{}\":{}", name, json_string(bytes))
                        : fmt::format("\"{}_base64\":\"{}\"", name, to_base64(bytes));
}

template <typename... Arguments>
[[noreturn]] void refuse(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
  throw std::invalid_argument(fmt::format(format, std::forward<Arguments>(arguments)...));
}

std::string read_bytes(const json::object& object, const std::string& name, std::size_t size_max) {
  const std::string encoded_name = name + "_base64";
  const json::value* const plain = object.if_contains(name);
  const json::value* const encoded = object.if_contains(encoded_name);
  if (plain == nullptr && encoded == nullptr) refuse("the field \"{}\" is missing", name);
  if (plain != nullptr && encoded != nullptr)
    refuse("it has both \"{}\" and \"{}\"", name, encoded_name);
  const json::string* const text = (plain != nullptr ? plain : encoded)->if_string();
  if (text == nullptr)
    refuse("\"{}\" must be a string in double quotes", plain != nullptr ? name : encoded_name);
  std::optional<std::string> bytes = plain != nullptr ? std::string(*text) : from_base64(*text);
  if (!bytes) refuse("\"{}\" is not Base64 with padding", encoded_name);
  if (bytes->size() > size_max)
    refuse("the {} has {} bytes, and the limit is {}", name, bytes->size(), size_max);
  return std::move(*bytes);
}

// Returns nothing if the field is absent or null. Some tools write every number with a fraction or
// an exponent.
std::optional<std::int64_t> read_bounded(const json::object& object, std::string_view name,
                                         std::int64_t least, std::int64_t most,
                                         std::string_view meaning) {
  const json::value* const value = object.if_contains(name);
  if (value == nullptr || value->is_null()) return std::nullopt;
  boost::system::error_code error;
  const auto number = value->to_number<std::int64_t>(error);
  if (error || number < least || number > most) refuse("\"{}\" must be {}", name, meaning);
  return number;
}

// The parser keeps only the last of two fields with one name. In a flat object, each colon outside
// a string belongs to one field.
std::size_t count_fields(std::string_view line) {
  std::size_t colons = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\\') {
      ++i;
    } else if (line[i] == '"') {
      is_in_string = !is_in_string;
    } else if (line[i] == ':' && !is_in_string) {
      ++colons;
    }
  }
  return colons;
}

}  // namespace

std::string format_key_line(const SavedKey& saved) {
  const std::string deadline =
      saved.expires_at_ms ? fmt::format(",\"expires_at_ms\":{}", *saved.expires_at_ms) : "";
  return fmt::format("{{\"db\":{},{},{}{}}}\n", saved.database, bytes_field("key", saved.key),
                     bytes_field("value", saved.value), deadline);
}

SavedKey parse_key_line(std::string_view line) {
  if (!is_utf8(line))
    refuse("it is not UTF-8. Save the file as UTF-8, or use key_base64 and value_base64");
  // The limit of the depth also keeps a long array from taking much memory.
  json::parse_options options;
  options.max_depth = 1;
  json::monotonic_resource memory;
  boost::system::error_code error;
  if (!line.starts_with('{'))
    refuse(
        "it is not a JSON object. Each line must be one, such as "
        "{{\"db\":0,\"key\":\"k\",\"value\":\"v\"}}");
  const json::value parsed = json::parse(line, error, &memory, options);
  if (error == json::error::too_deep)
    refuse("it has an object or an array in a field. A value must be a string");
  if (error == json::error::incomplete)
    refuse(
        "its object does not end on this line. The file may be cut off, or not have one object per "
        "line");
  if (error) refuse("it is not valid JSON ({})", error.message());
  const json::object& object = parsed.get_object();
  for (const auto& field : object) {
    if (std::ranges::contains(field_names, std::string_view(field.key()))) continue;
    refuse("the field {} is unknown. The fields are {}", json_string(echoed(field.key())),
           fmt::join(field_names, ", "));
  }
  if (count_fields(line) != object.size()) refuse("a field is given twice");
  const auto database = read_bounded(object, "db", 0, database_count - 1, "a number from 0 to 15");
  if (!database)
    refuse(
        "the field \"db\" is missing. The output of `list --json` is not an export, because it has "
        "no deadlines");
  return {.database = static_cast<int>(*database),
          .key = read_bytes(object, "key", key_bytes_max),
          .value = read_bytes(object, "value", value_bytes_max),
          .expires_at_ms = read_bounded(
              object, "expires_at_ms", deadline_min, deadline_max,
              "a whole number of milliseconds since 1970, not of seconds, such as 1798761600000")};
}

std::int64_t milliseconds_since_1970() {
  return std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
}

}  // namespace bruit::agent
