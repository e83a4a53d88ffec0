#include "bruit/agent/server/administration.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "bruit/agent/server/commands.h"
#include "bruit/agent/server/connection_commands.h"
#include "bruit/agent/server/log.h"
#include "bruit/agent/server/reports.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

constexpr std::chrono::seconds leave_timeout{30};

// `rest` is empty, or the word TEXT or JSON.
Format format_argument(Arguments rest) {
  if (rest.empty() || (rest.size() == 1 && is_word(rest[0], "text"))) return Format::text;
  if (rest.size() == 1 && is_word(rest[0], "json")) return Format::json;
  throw CommandError(syntax_error);
}

// A name may belong to several members, such as the runs of an agent without a data directory.
mesh::Member find_member(const mesh::Mesh& mesh, std::string_view name_or_id) {
  std::vector<mesh::Member> members = mesh.members();
  std::erase_if(members, [&](const mesh::Member& member) {
    return member.state == mesh::MemberState::gone ||
           (member.name != name_or_id && mesh::format_member_id(member.id) != name_or_id);
  });
  if (members.size() == 1) return members[0];
  throw CommandError(
      fmt::format("ERR {} members have the name or id \"{}\". `bruit-agent members` lists the ids",
                  members.empty() ? "no" : "several", name_or_id.substr(0, mesh::name_size_max)));
}

void remove_member(Server& server, Session& session, std::string_view name, Format format) {
  const mesh::Member member = find_member(server.mesh(), name);
  if (member.is_self || !server.mesh().remove(member.id)) {
    throw CommandError("ERR an agent cannot remove itself. Use `bruit-agent leave`");
  }
  const std::string id = mesh::format_member_id(member.id);
  session.reply().verbatim(
      format == Format::json
          ? fmt::format("{{\"removed\":\"{}\",\"name\":{}}}\n", id, json_string(member.name))
          : fmt::format("removed {} ({}); it returns by itself if it is running\n",
                        one_line(member.name), id));
}

void leave_cluster(Server& server, Session& session, Format format) {
  session.state().awaits_leave = true;
  server.mesh().async_leave(leave_timeout, [&server, client = session.shared_from_this(),
                                            format](bool has_left) {
    client->state().awaits_leave = false;
    client->schedule_turn();
    if (!has_left) {
      return client->reply().error(
          "ERR no other member has confirmed this agent's values and departure. The agent refuses "
          "publishes and keeps trying; run `bruit-agent leave` again when a member is reachable");
    }
    client->reply().verbatim(format == Format::json ? "{\"left\":true}\n"
                                                    : "left the cluster; the agent is exiting\n");
    server.context().stop();
  });
}

mesh::Cursor named_cursor(const mesh::Mesh& mesh, Arguments rest) {
  if (rest.size() == 1 && is_word(rest[0], "end")) return mesh.end();
  if (rest.size() != 1 || !is_word(rest[0], "start")) throw CommandError(syntax_error);
  // Unlike Cursor::oldest(), the place before the oldest entry yields a gap once that is dropped.
  mesh::Cursor start = mesh.end();
  const auto on_oldest = [&](const auto& entry) {
    start = {entry.cursor.run, entry.cursor.position - 1};
  };
  mesh.read(mesh::all_topics, {.limit = 1}, on_oldest, on_oldest);
  return start;
}

}  // namespace

void run_bruit(Server& server, Session& session, Arguments arguments) {
  const std::string_view action = arguments[1];
  const Arguments rest = arguments.subspan(2);
  const mesh::Mesh& mesh = server.mesh();
  if (is_word(action, "members")) {
    session.reply().verbatim(members_report(mesh.members(), format_argument(rest)));
  } else if (is_word(action, "status")) {
    session.reply().verbatim(
        status_report(mesh.status(), server.counters(), format_argument(rest)));
  } else if (is_word(action, "cursor")) {
    session.reply().bulk(id_text(named_cursor(mesh, rest)).view());
  } else if (is_word(action, "leave")) {
    leave_cluster(server, session, format_argument(rest));
  } else if (is_word(action, "remove") && !rest.empty()) {
    remove_member(server, session, rest[0], format_argument(rest.subspan(1)));
  } else {
    throw CommandError("ERR BRUIT takes MEMBERS, STATUS, CURSOR, LEAVE or REMOVE with a member");
  }
}

void run_info(Server& server, Session& session, Arguments arguments) {
  struct Section {
    std::string_view name;
    std::string text;
  };
  const std::array<Section, 6> sections{{
      {"server", fmt::format("# Server\r\nredis_version:{}\r\nredis_mode:standalone\r\n"
                             "server_name:bruit-agent\r\n",
                             redis_version)},
      {"clients",
       fmt::format("# Clients\r\nconnected_clients:{}\r\n", server.counters().connected)},
      {"persistence", "# Persistence\r\nloading:0\r\n"},
      {"replication", "# Replication\r\nrole:master\r\n"},
      {"cluster", "# Cluster\r\ncluster_enabled:0\r\n"},
      {"bruit",
       "# Bruit\r\n" + status_report(server.mesh().status(), server.counters(), Format::info)},
  }};
  const auto is_named = [&](std::string_view name) {
    return std::ranges::any_of(arguments.subspan(1),
                               [&](std::string_view word) { return is_word(word, name); });
  };
  const bool wants_all =
      arguments.size() == 1 || is_named("all") || is_named("default") || is_named("everything");
  std::string text;
  for (const Section& section : sections) {
    if (wants_all || is_named(section.name)) text += (text.empty() ? "" : "\r\n") + section.text;
  }
  session.reply().verbatim(text);
}

}  // namespace bruit::agent
