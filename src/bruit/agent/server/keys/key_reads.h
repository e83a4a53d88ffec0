// The commands that read keys. Each is a KeyCommand.
#pragma once

#include "bruit/agent/server/keys/key_access.h"

namespace bruit::agent {

void key_get(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_mget(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_exists(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_strlen(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_type(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_ttl(KeyAccess& keys, Arguments arguments, Writer& reply);  // also PTTL
void key_scan(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_keys(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_dbsize(KeyAccess& keys, Arguments arguments, Writer& reply);

// Throws CommandError if the pattern is too long.
std::string_view key_pattern_argument(std::string_view text);

}  // namespace bruit::agent
