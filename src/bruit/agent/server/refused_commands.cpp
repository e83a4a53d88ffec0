#include "bruit/agent/server/refused_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "bruit/agent/protocol/text.h"

namespace bruit::agent {
namespace {

constexpr std::string_view not_atomic_reason =
    "it cannot be atomic, because every agent accepts writes, also during a partition. Keep "
    "locks, counters and scripts in Redis, etcd or a database";

constexpr auto not_atomic = std::to_array<std::string_view>(
    {"setnx",    "msetnx", "getset",  "getdel",  "incr",     "incrby",     "decr",  "incrbyfloat",
     "decrby",   "append", "setbit",  "rename",  "renamenx", "move",       "copy",  "watch",
     "setrange", "eval",   "evalsha", "eval_ro", "script",   "evalsha_ro", "fcall", "function"});

constexpr auto other_types = std::to_array<std::string_view>(
    {"hset",      "hsetnx",  "hmset", "hget",       "hmget",  "hgetall", "hdel",
     "hexists",   "hincrby", "hkeys", "hvals",      "hlen",   "sadd",    "srem",
     "sismember", "scard",   "spop",  "smembers",   "lpush",  "rpush",   "lpop",
     "rpop",      "blpop",   "brpop", "lrange",     "llen",   "zadd",    "zrem",
     "zcard",     "zscore",  "hscan", "smismember", "zrange", "sscan"});

bool is_among(std::span<const std::string_view> names, std::string_view name) {
  return std::ranges::any_of(names, [&](std::string_view each) { return is_word(name, each); });
}

std::string_view reason_for(std::string_view name) {
  if (is_among(not_atomic, name)) return not_atomic_reason;
  if (is_among(other_types, name)) {
    return "the keys of bruit-agent hold only strings. Use one key for each field or element";
  }
  return "this is bruit-agent, which implements only the main commands of Redis for "
         "publish/subscribe, streams and strings";
}

}  // namespace

std::string not_atomic_error(std::string_view what) {
  return fmt::format("ERR '{}' is refused: {}", what, not_atomic_reason);
}

bool is_not_atomic_error(std::string_view error) { return error.ends_with(not_atomic_reason); }

bool is_expected_command(std::string_view name) {
  return is_among(not_atomic, name) || is_among(other_types, name);
}

bool is_handshake_probe(Arguments arguments) {
  constexpr auto probes = std::to_array<std::pair<std::string_view, std::string_view>>(
      {{"client", "maint_notifications"},
       {"client", "capa"},
       {"cluster", "info"},
       {"cluster", "nodes"},
       {"cluster", "slots"},
       {"sentinel", "masters"}});
  return arguments.size() > 1 && std::ranges::any_of(probes, [&](const auto& probe) {
           return is_word(arguments[0], probe.first) && is_word(arguments[1], probe.second);
         });
}

// Clients recognise "unknown command", and may fall back to other commands.
std::string unknown_command_error(std::string_view name) {
  return fmt::format("ERR unknown command '{}': {}", echoed(name), reason_for(name));
}

}  // namespace bruit::agent
