#include "bruit/agent/server/connection_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "bruit/agent/protocol/text.h"
#include "bruit/agent/server/command.h"
#include "bruit/agent/server/log.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

void authenticate(Server& server, Session& session, std::string_view user,
                  std::string_view password) {
  if (user != "default" || (server.has_password() && !server.is_password(password))) {
    ++server.counters().wrong_passwords;
    log_client_event(fmt::format("client {} gave a wrong user or password", session.state().id));
    throw CommandError("WRONGPASS invalid username-password pair or user is disabled.");
  }
  session.state().is_authenticated = true;
}

void set_client_name(Session& session, std::string_view name) {
  if (std::ranges::any_of(name, [](char byte) { return byte < '!' || byte > '~'; })) {
    throw CommandError("ERR Client names cannot contain spaces, newlines or special characters.");
  }
  if (name.size() > kibibyte) throw CommandError("ERR a client's name has at most 1024 bytes");
  session.state().name = name;
}

Resp protocol_argument(std::string_view text) {
  const auto version = parse_integer_argument(text);
  if (!version) throw CommandError("ERR Protocol version is not an integer or out of range");
  if (*version != 2 && *version != 3) throw CommandError("NOPROTO unsupported protocol version");
  return static_cast<Resp>(*version);
}

mesh::Space database_argument(std::string_view text) {
  const std::int64_t index = integer_argument(text);
  if (index < 0 || std::cmp_greater_equal(index, database_count)) {
    throw CommandError("ERR DB index is out of range");
  }
  return static_cast<mesh::Space>(index);
}

void apply_hello_options(Server& server, Session& session, Arguments options) {
  while (!options.empty()) {
    if (is_word(options[0], "auth") && options.size() >= 3) {
      authenticate(server, session, options[1], options[2]);
      options = options.subspan(3);
    } else if (is_word(options[0], "setname") && options.size() >= 2) {
      set_client_name(session, options[1]);
      options = options.subspan(2);
    } else {
      throw CommandError(fmt::format("ERR Syntax error in HELLO option '{}'", echoed(options[0])));
    }
  }
}

}  // namespace

void run_auth(Server& server, Session& session, Arguments arguments) {
  if (arguments.size() > 3) throw CommandError(syntax_error);
  if (arguments.size() == 2 && !server.has_password()) {
    throw CommandError(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  authenticate(server, session, arguments.size() == 3 ? arguments[1] : "default", arguments.back());
  session.reply().simple("OK");
}

void run_hello(Server& server, Session& session, Arguments arguments) {
  ClientState& state = session.state();
  const Resp protocol = arguments.size() > 1 ? protocol_argument(arguments[1]) : state.protocol;
  if (arguments.size() > 2) apply_hello_options(server, session, arguments.subspan(2));
  if (!state.is_authenticated) {
    throw CommandError(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
        "AUTH <user> <pass> option can be used to authenticate the client and select the RESP "
        "protocol version at the same time");
  }
  state.protocol = protocol;
  Writer reply = session.reply();
  const auto add = [&](std::initializer_list<std::string_view> items) {
    for (const std::string_view item : items) reply.bulk(item);
  };
  reply.map(7);
  add({"server", "bruit-agent", "version", redis_version, "proto"});
  reply.integer(static_cast<std::size_t>(protocol));
  add({"id"});
  reply.integer(state.id);
  add({"mode", "standalone", "role", "master", "modules"});
  reply.array(0);
}

void run_client_setname(Server& /*server*/, Session& session, Arguments arguments) {
  set_client_name(session, arguments[2]);
  session.reply().simple("OK");
}

void run_client_getname(Server& /*server*/, Session& session, Arguments /*arguments*/) {
  const std::string& name = session.state().name;
  name.empty() ? session.reply().null_bulk() : session.reply().bulk(name);
}

void run_client_id(Server& /*server*/, Session& session, Arguments /*arguments*/) {
  session.reply().integer(session.state().id);
}

// Only CLIENT LIST would show the information.
void run_client_setinfo(Server& /*server*/, Session& session, Arguments /*arguments*/) {
  session.reply().simple("OK");
}

// Interactive clients ask for the descriptions of commands, and work without them.
void run_echo(Server& /*server*/, Session& session, Arguments arguments) {
  session.reply().bulk(arguments[1]);
}

void run_ping(Server& /*server*/, Session& session, Arguments arguments) {
  if (arguments.size() > 2) throw CommandError(arity_error("ping"));
  const ClientState& state = session.state();
  const std::string_view message = arguments.size() == 2 ? arguments[1] : "";
  if (state.protocol == Resp::two && !state.subscriptions.empty()) {
    return session.reply().bulks({"pong", message});
  }
  arguments.size() == 2 ? session.reply().bulk(message) : session.reply().simple("PONG");
}

void run_quit(Server& /*server*/, Session& session, Arguments /*arguments*/) {
  session.reply().simple("OK");
  session.finish();
}

void run_reset(Server& server, Session& session, Arguments /*arguments*/) {
  server.channels().forget(session);
  ClientState& state = session.state();
  state.protocol = Resp::two;
  state.name.clear();
  state.database = 0;
  state.transaction.reset();
  state.watch.reset();
  state.is_authenticated = !state.needs_password;
  session.reply().simple("RESET");
}

void run_select(Server& /*server*/, Session& session, Arguments arguments) {
  session.state().database = database_argument(arguments[1]);
  session.reply().simple("OK");
}

StagedReply stage_select(Stage& stage, Arguments arguments) {
  stage.database = database_argument(arguments[1]);
  return RunAfterCommit{};
}

}  // namespace bruit::agent
