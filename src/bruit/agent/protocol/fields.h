// A value is bytes, and a stream entry is a list of fields. Each can be read as the other.
//
// A published message is stored as its bytes, and reads as the single field "value". An entry is
// stored as the four bytes FF 42 46 01, whose last is the version of this format, followed by each
// name and value with its length in LEB128. Journals hold this format.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::agent {

// Names and values, alternating.
using Fields = std::span<const std::string_view>;

inline constexpr std::string_view plain_field = "value";
inline constexpr std::string_view gap_field = "gap";

// Returns the shortest stored form of at least one field, which for a message is its bytes. The
// result refers to `fields` or to `buffer`.
std::string_view encode_fields(Fields fields, std::string& buffer);
// Returns the form that tells an entry from a message. The result refers to `buffer`.
std::string_view encode_entry(Fields fields, std::string& buffer);
bool is_entry(std::string_view stored);

// Replaces `fields` by views of `stored`. Bytes that are no valid encoding are the field "value".
void decode_fields(std::string_view stored, std::vector<std::string_view>& fields);

// Returns the fields as a JSON object.
std::string fields_as_json(Fields fields);

// Returns what a plain subscriber receives: the value of a single field, or several fields as a
// JSON object. The result refers to `fields` or to `buffer`.
std::string_view fields_as_message(Fields fields, std::string& buffer);

}  // namespace bruit::agent
