#include "bruit/agent/protocol/fields.h"

#include <cstddef>
#include <optional>

#include "bruit/agent/protocol/text.h"

namespace bruit::agent {
namespace {

constexpr std::string_view fields_marker = "\xff\x42\x46\x01";

std::optional<std::string_view> take_item(std::string_view& stored) {
  std::size_t size = 0;
  for (int shift = 0; shift < 28 && !stored.empty(); shift += 7) {
    const auto byte = static_cast<unsigned char>(stored.front());
    stored.remove_prefix(1);
    size |= static_cast<std::size_t>(byte & 0x7f) << shift;
    if (byte >= 0x80) continue;
    if (size > stored.size()) break;
    const std::string_view item = stored.substr(0, size);
    stored.remove_prefix(size);
    return item;
  }
  return std::nullopt;
}

bool take_fields(std::string_view stored, std::vector<std::string_view>& fields) {
  while (!stored.empty()) {
    const auto name = take_item(stored);
    const auto value = name ? take_item(stored) : std::nullopt;
    if (!value || *name == gap_field) return false;
    fields.push_back(*name);
    fields.push_back(*value);
  }
  return !fields.empty();
}

}  // namespace

std::string_view encode_fields(Fields fields, std::string& buffer) {
  if (fields.size() == 2 && fields[0] == plain_field && !fields[1].starts_with(fields_marker)) {
    return fields[1];
  }
  return encode_entry(fields, buffer);
}

bool is_entry(std::string_view stored) { return stored.starts_with(fields_marker); }

std::string_view encode_entry(Fields fields, std::string& buffer) {
  buffer = fields_marker;
  for (const std::string_view item : fields) {
    std::size_t size = item.size();
    for (; size >= 0x80; size >>= 7) buffer += static_cast<char>(size | 0x80);
    buffer += static_cast<char>(size);
    buffer += item;
  }
  return buffer;
}

void decode_fields(std::string_view stored, std::vector<std::string_view>& fields) {
  fields.clear();
  if (stored.starts_with(fields_marker) &&
      take_fields(stored.substr(fields_marker.size()), fields)) {
    return;
  }
  fields.assign({plain_field, stored});
}

std::string fields_as_json(Fields fields) {
  std::string json = "{";
  for (std::size_t index = 0; index + 1 < fields.size(); index += 2) {
    if (index > 0) json += ',';
    json.append(json_string(fields[index])).append(":").append(json_string(fields[index + 1]));
  }
  return json + '}';
}

std::string_view fields_as_message(Fields fields, std::string& buffer) {
  if (fields.size() == 2) return fields[1];
  buffer = fields_as_json(fields);
  return buffer;
}

}  // namespace bruit::agent
