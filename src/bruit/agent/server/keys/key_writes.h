// The commands that write keys. Each is a KeyCommand.
#pragma once

#include "bruit/agent/server/keys/key_access.h"

namespace bruit::agent {

void key_set(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_setex(KeyAccess& keys, Arguments arguments, Writer& reply);  // also PSETEX
void key_mset(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_del(KeyAccess& keys, Arguments arguments, Writer& reply);
// Also PEXPIRE, EXPIREAT and PEXPIREAT.
void key_expire(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_persist(KeyAccess& keys, Arguments arguments, Writer& reply);
void key_getex(KeyAccess& keys, Arguments arguments, Writer& reply);

}  // namespace bruit::agent
