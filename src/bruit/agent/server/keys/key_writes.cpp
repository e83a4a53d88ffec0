#include "bruit/agent/server/keys/key_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/unordered/unordered_flat_set.hpp>
#include <chrono>
#include <limits>
#include <utility>

#include "bruit/agent/protocol/text.h"
#include "bruit/agent/server/refused_commands.h"

namespace bruit::agent {
namespace {

using std::chrono::milliseconds;

// A way to say when a key expires: an option of SET, and the commands that have the same unit.
struct Expiry {
  std::string_view option, set_command, expire_command;
  std::int64_t unit;  // in milliseconds
  bool is_absolute;
};
constexpr auto expiries = std::to_array<Expiry>({
    {"ex", "setex", "expire", 1000, false},
    {"px", "psetex", "pexpire", 1, false},
    {"exat", "", "expireat", 1000, true},
    {"pxat", "", "pexpireat", 1, true},
});

const Expiry* find_expiry(std::string_view word, std::string_view Expiry::* name) {
  const auto found =
      std::ranges::find_if(expiries, [&](const Expiry& each) { return is_word(word, each.*name); });
  return found != expiries.end() ? found : nullptr;
}

[[noreturn]] void refuse_time(std::string_view command) {
  throw CommandError(fmt::format("ERR invalid expire time in '{}' command", command));
}

// Returns the time to live, which is not above zero if the time has passed. It refuses the numbers
// that overflow in Redis.
mesh::Duration ttl_of(const Expiry& expiry, std::int64_t number, std::string_view command) {
  using Limits = std::numeric_limits<std::int64_t>;
  const std::int64_t now = std::max<std::int64_t>(
      std::chrono::system_clock::now().time_since_epoch() / milliseconds(1), 0);
  if (number > Limits::max() / expiry.unit || number < Limits::min() / expiry.unit ||
      (!expiry.is_absolute && number * expiry.unit > Limits::max() - now)) {
    refuse_time(command);
  }
  const std::int64_t left =
      std::max<std::int64_t>(number * expiry.unit, 0) - (expiry.is_absolute ? now : 0);
  return milliseconds(std::clamp<std::int64_t>(left, 0, mesh::ttl_max / milliseconds(1)));
}

mesh::Duration positive_ttl_of(const Expiry& expiry, std::string_view text,
                               std::string_view command) {
  const std::int64_t number = integer_argument(text);
  if (number <= 0) refuse_time(command);
  return ttl_of(expiry, number, command);
}

// A time to live that has passed deletes the key.
void touch_or_erase(KeyAccess& keys, std::string_view key, mesh::KeyValue present,
                    std::optional<mesh::Duration> ttl) {
  ttl == mesh::Duration::zero() ? keys.erase(key) : keys.expire(key, std::move(present), ttl);
}

void refuse_conditions(std::string_view command, std::string_view word,
                       std::initializer_list<std::string_view> conditions) {
  for (const std::string_view condition : conditions) {
    if (!is_word(word, condition)) continue;
    throw UnsupportedWrite(not_atomic_error(fmt::format("{} {}", command, condition)));
  }
}

// Redis would delete or replace the stream, or give it a time to live.
void refuse_stream(const KeyAccess& keys, std::string_view name) {
  if (!keys.is_stream(name) || keys.get(name)) return;
  throw UnsupportedWrite(
      fmt::format("ERR '{}' is a stream, and only the retention drops its entries. Read on from "
                  "its last id, or use another name",
                  echoed(name)));
}

// The options of SET or GETEX: at most one way to expire, or else the command's `flag`.
struct ExpiryOptions {
  const Expiry* expiry = nullptr;
  std::string_view time{};
  bool has_flag = false;
};

ExpiryOptions expiry_options(Arguments words, std::string_view command, std::string_view flag,
                             std::initializer_list<std::string_view> conditions) {
  ExpiryOptions options;
  for (std::size_t i = 0; i < words.size(); ++i) {
    refuse_conditions(command, words[i], conditions);
    const Expiry* named = find_expiry(words[i], &Expiry::option);
    const bool may_expire =
        !options.has_flag && (options.expiry == nullptr || options.expiry == named);
    if (is_word(words[i], flag) && options.expiry == nullptr) {
      options.has_flag = true;
    } else if (named != nullptr && may_expire && i + 1 < words.size()) {
      options.expiry = named;
      options.time = words[++i];
    } else {
      throw CommandError(syntax_error);
    }
  }
  return options;
}

}  // namespace

void key_set(KeyAccess& keys, Arguments arguments, Writer& reply) {
  const auto [expiry, time, keeps_ttl] =
      expiry_options(arguments.subspan(3), "set", "keepttl", {"nx", "xx", "get", "ifeq"});
  std::optional<mesh::Duration> ttl;
  if (expiry != nullptr) ttl = positive_ttl_of(*expiry, time, "set");
  refuse_stream(keys, arguments[1]);
  if (keeps_ttl) ttl = keys.get(arguments[1]).value_or(mesh::KeyValue{}).ttl;
  ttl == mesh::Duration::zero() ? keys.erase(arguments[1])
                                : keys.set(arguments[1], arguments[2], ttl);
  reply.simple("OK");
}

void key_setex(KeyAccess& keys, Arguments arguments, Writer& reply) {
  const Expiry& expiry = *find_expiry(arguments[0], &Expiry::set_command);
  const mesh::Duration ttl = positive_ttl_of(expiry, arguments[2], expiry.set_command);
  refuse_stream(keys, arguments[1]);
  keys.set(arguments[1], arguments[3], ttl);
  reply.simple("OK");
}

void key_mset(KeyAccess& keys, Arguments arguments, Writer& reply) {
  if (arguments.size() % 2 == 0) throw CommandError(arity_error("mset"));
  for (std::size_t i = 1; i < arguments.size(); i += 2) refuse_stream(keys, arguments[i]);
  for (std::size_t i = 1; i < arguments.size(); i += 2) {
    keys.set(arguments[i], arguments[i + 1], std::nullopt);
  }
  reply.simple("OK");
}

// The delete of an absent key changes nothing, but its reply waits for the delete that made it so.
void key_del(KeyAccess& keys, Arguments arguments, Writer& reply) {
  for (const std::string_view key : arguments.subspan(1)) refuse_stream(keys, key);
  std::size_t deleted = 0;
  boost::unordered_flat_set<std::string_view, std::hash<std::string_view>> seen;
  if (arguments.size() > 2) seen.reserve(arguments.size());
  keys.for_each(arguments.subspan(1), [&](std::string_view key) {
    if (arguments.size() > 2 && !seen.insert(key).second) return;
    if (keys.get(key)) ++deleted;
    if (key.size() <= mesh::key_size_max) keys.erase(key);
  });
  reply.integer(deleted);
}

void key_expire(KeyAccess& keys, Arguments arguments, Writer& reply) {
  const Expiry& expiry = *find_expiry(arguments[0], &Expiry::expire_command);
  if (arguments.size() > 3) {
    refuse_conditions(expiry.expire_command, arguments[3], {"nx", "xx", "gt", "lt"});
    throw CommandError(fmt::format("ERR Unsupported option {}", echoed(arguments[3])));
  }
  const mesh::Duration ttl = ttl_of(expiry, integer_argument(arguments[2]), expiry.expire_command);
  refuse_stream(keys, arguments[1]);
  auto found = keys.get(arguments[1]);
  reply.integer(found ? 1 : 0);
  if (found) return touch_or_erase(keys, arguments[1], std::move(*found), ttl);
  if (ttl == mesh::Duration::zero()) keys.note_written(arguments[1]);  // like a DEL
}

void key_persist(KeyAccess& keys, Arguments arguments, Writer& reply) {
  auto found = keys.get(arguments[1]);
  const bool expires = found && found->ttl;
  if (expires) keys.expire(arguments[1], std::move(*found), std::nullopt);
  reply.integer(expires ? 1 : 0);
}

// As in Redis 7.0, the time is checked only if the key exists.
void key_getex(KeyAccess& keys, Arguments arguments, Writer& reply) {
  const auto [expiry, time, persists] =
      expiry_options(arguments.subspan(2), "getex", "persist", {});
  auto found = keys.get_string(arguments[1]);
  if (!found) return reply.null_bulk();
  std::optional<mesh::Duration> ttl;
  if (expiry != nullptr) ttl = positive_ttl_of(*expiry, time, "getex");
  reply.bulk(found->value);
  if (ttl || (persists && found->ttl)) touch_or_erase(keys, arguments[1], std::move(*found), ttl);
}

}  // namespace bruit::agent
