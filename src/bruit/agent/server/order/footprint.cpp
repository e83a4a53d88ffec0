#include "bruit/agent/server/order/footprint.h"

#include <bit>
#include <functional>
#include <utility>

#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

static_assert(std::has_single_bit(KeyHash{database_count}));

void add_to_footprint(Footprint& footprint, mesh::Space database, const Command& command,
                      Arguments arguments) {
  const bool has_options = arguments.size() > command.arguments_min;
  if (command.writes != Command::Writes::keys || (command.name == "getex" && !has_options)) return;
  const bool is_plain = command.name == "set" ? !has_options : command.name == "mset";
  footprint.needs_first_sync = footprint.needs_first_sync || !is_plain;
  for (mesh::Space each = 0; command.keys.step == 0 && each < database_count; ++each) {
    if (each == database || command.name == "flushall") footprint.keys.push_back(every_key(each));
  }
  command.keys.for_each(arguments, [&](std::string_view key) {
    footprint.keys.push_back(hash_of_key(database, key));
  });
}

}  // namespace

KeyHash hash_of_key(mesh::Space database, std::string_view key) {
  return (std::hash<std::string_view>{}(key) | 1) * database_count + database;
}

Footprint footprint_of(Session& session, const Command& command, Arguments arguments) {
  const ClientState& state = session.state();
  Footprint footprint;
  mesh::Space database = state.database;
  if (command.name != "exec" || !state.transaction) {
    add_to_footprint(footprint, database, command, arguments);
    return footprint;
  }
  std::vector<std::string_view> views;
  for (const auto& [queued, words] : state.transaction->requests(views)) {
    add_to_footprint(footprint, database, *queued, words);
    if (queued->name != "select") continue;
    const std::int64_t number = parse_integer_argument(words[1]).value_or(-1);
    if (number >= 0 && std::cmp_less(number, database_count))
      database = static_cast<mesh::Space>(number);
  }
  return footprint;
}

}  // namespace bruit::agent
