#include "bruit/agent/server/command_info.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/server/commands.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

std::vector<std::string_view> flags_of(const Command& command) {
  std::vector<std::string_view> flags;
  const bool is_pubsub = command.name.ends_with("publish") || command.name.ends_with("subscribe");
  if (is_pubsub) {
    flags.emplace_back("pubsub");
  } else if (command.writes != Command::Writes::nothing) {
    flags.emplace_back("write");
  } else if (command.needs_all_keys || command.name.starts_with('x')) {
    flags.emplace_back("readonly");
  }
  if (!command.needs_all_keys) flags.emplace_back("loading");
  if (command.before_auth) flags.emplace_back("no_auth");
  if (command.in_multi == Command::InMulti::refused) flags.emplace_back("no_multi");
  if (command.name == "xread") flags.emplace_back("movablekeys");
  return flags;
}

// Writes all but the last element, which is the array of subcommands.
void describe_row(Writer& reply, const Command& command) {
  const auto least = static_cast<std::int64_t>(
      std::max<std::size_t>(command.arguments_min, command.subcommand.empty() ? 1 : 2));
  reply.array(10);
  reply.bulk(full_name(command));
  reply.signed_integer(std::cmp_equal(least, command.arguments_max) ? least : -least);
  const std::vector<std::string_view> flags = flags_of(command);
  reply.array(flags.size());
  for (const std::string_view flag : flags) reply.simple(flag);
  for (const int place : {command.keys.first, command.keys.last, command.keys.step}) {
    reply.signed_integer(place);
  }
  reply.array(0);  // ACL categories
  reply.array(0);  // tips
  reply.array(0);  // key specifications
}

void describe_command(Writer& reply, const Command& command) {
  describe_row(reply, command);
  const auto is_its_subcommand = [&](const Command& other) {
    return command.subcommand.empty() && other.name == command.name && !other.subcommand.empty();
  };
  reply.array(static_cast<std::size_t>(std::ranges::count_if(all_commands(), is_its_subcommand)));
  for (const Command& other : all_commands()) {
    if (!is_its_subcommand(other)) continue;
    describe_row(reply, other);
    reply.array(0);
  }
}

void describe_named(Writer& reply, Arguments names) {
  // Each name can make the reply a kilobyte longer.
  if (names.size() > kibibyte) throw CommandError("ERR COMMAND INFO takes at most 1024 names");
  reply.array(names.size());
  for (const std::string_view name : names) {
    const auto is_named = [&](const Command& command) { return is_word(name, full_name(command)); };
    const auto found = std::ranges::find_if(all_commands(), is_named);
    found != all_commands().end() ? describe_command(reply, *found) : reply.null_bulk();
  }
}

}  // namespace

void run_command(Server& /*server*/, Session& session, Arguments arguments) {
  Writer reply = session.reply();
  const std::string_view action = arguments.size() > 1 ? arguments[1] : "info";
  const auto is_top = [](const Command& command) { return command.subcommand.empty(); };
  const auto count = static_cast<std::size_t>(std::ranges::count_if(all_commands(), is_top));
  if (is_word(action, "docs")) {
    reply.map(0);
  } else if (is_word(action, "info") && arguments.size() > 2) {
    describe_named(reply, arguments.subspan(2));
  } else if (is_word(action, "info")) {
    reply.array(count);
    for (const Command& command : all_commands()) {
      if (is_top(command)) describe_command(reply, command);
    }
  } else if (is_word(action, "count") && arguments.size() == 2) {
    reply.integer(count);
  } else if (is_word(action, "list") && arguments.size() == 2) {
    reply.array(all_commands().size());
    for (const Command& command : all_commands()) reply.bulk(full_name(command));
  } else {
    throw CommandError(unknown_subcommand_error(arguments));
  }
}

}  // namespace bruit::agent
