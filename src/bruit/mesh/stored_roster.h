// The form in which a journal holds the roster. It is independent of the wire version.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/wire/roster_update.h"

namespace bruit::mesh::detail {

std::string encode_roster(std::span<const core::roster::Record> records);
// Adds `age` to the age of each record. No bytes are an empty roster. Returns nothing if the bytes
// are invalid or of a later format.
std::optional<std::vector<core::roster::Record>> decode_roster(std::string_view bytes,
                                                               core::Duration age);

}  // namespace bruit::mesh::detail
