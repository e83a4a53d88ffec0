#include "bruit/agent/server/administration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/post.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bruit/agent/server/command.h"
#include "bruit/agent/server/connection_commands.h"
#include "bruit/agent/server/log.h"
#include "bruit/agent/server/monitoring/reports.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

constexpr std::chrono::seconds leave_timeout{30};
constexpr std::chrono::seconds forced_leave_timeout{3};  // enough for a reachable heir

// `rest` is empty, or the word TEXT or JSON.
Format format_argument(Arguments rest) {
  if (rest.empty() || (rest.size() == 1 && is_word(rest[0], "text"))) return Format::text;
  if (rest.size() == 1 && is_word(rest[0], "json")) return Format::json;
  throw CommandError(syntax_error);
}

// A name may belong to several members, such as the runs of an agent without a data directory. It
// selects all that are missing, and at most one that is present.
std::vector<mesh::Member> find_members(const mesh::Mesh& mesh, std::string_view name_or_id) {
  std::vector<mesh::Member> members = mesh.members();
  std::erase_if(members, [&](const mesh::Member& member) {
    return (member.state == mesh::MemberState::gone && !member.is_missing) ||
           (member.name != name_or_id && mesh::format_member_id(member.id) != name_or_id);
  });
  if (std::ranges::any_of(members, &mesh::Member::is_missing)) {
    std::erase_if(members, [](const mesh::Member& member) { return member.is_self; });
  }
  const auto present = std::ranges::count(members, false, &mesh::Member::is_missing);
  if (!members.empty() && present <= 1) return members;
  throw CommandError(
      fmt::format("ERR {} agents have the name or id \"{}\". `bruit-agent members` lists the ids",
                  members.empty() ? "no" : "several", name_or_id.substr(0, mesh::name_size_max)));
}

void remove_member(Server& server, Session& session, std::string_view name, Format format) {
  const std::vector<mesh::Member> members = find_members(server.mesh(), name);
  std::string text;
  for (const mesh::Member& member : members) {
    if (!server.mesh().remove(member.id)) {
      throw CommandError("ERR an agent cannot remove itself. Use `bruit-agent leave`");
    }
    text += fmt::format(
        "removed {} ({}); it returns by itself if it is running, but no message is kept for it\n",
        one_line(member.name), mesh::format_member_id(member.id));
  }
  const mesh::Member& first = members.front();
  session.reply().verbatim(format == Format::json
                               ? fmt::format("{{\"removed\":\"{}\",\"name\":{}}}\n",
                                             mesh::format_member_id(first.id),
                                             json_string(first.name))
                               : text);
}

// Returns a sentence that continues another, or nothing if no member is missing.
std::string mention_missing(const mesh::Mesh& mesh) {
  std::set<std::string> missing;
  for (const mesh::Member& member : mesh.members()) {
    if (member.is_missing) missing.insert(one_line(member.name));
  }
  if (missing.empty()) return "";
  return fmt::format(". It also waits for missing agents, until `bruit-agent remove NAME`: {}",
                     fmt::join(missing, ", "));
}

// What the operator gives up with this agent, as words that follow "left the cluster".
std::string describe_loss(const mesh::Mesh& mesh, bool has_handed_over) {
  if (!has_handed_over) return " without a handover, giving up the data that only it holds";
  const mesh::Status status = mesh.status();
  if (status.members > 0 || status.retained_values + status.keys == 0) return "";
  return fmt::format(" as its last agent, so no agent took over its {} messages{}",
                     status.retained_values,
                     status.keys > 0 ? fmt::format(" and {} keys", status.keys) : "");
}

void end_leave(Server& server, Session& session, bool has_handed_over, Format format) {
  const std::string loss = log_departure(server.mesh(), has_handed_over);
  if (!has_handed_over) server.mesh().force_leave();
  const std::string_view json_loss = loss.empty() ? "" : R"(,"handed_over":false)";
  session.reply().verbatim(format == Format::json
                               ? fmt::format("{{\"left\":true{}}}\n", json_loss)
                               : fmt::format("left the cluster{}; the agent is exiting\n", loss));
  server.context().stop();
}

// The member keeps trying after the command has failed. An agent that has left but keeps running
// would serve keys that no longer change.
void exit_after_late_handover(Server& server) {
  server.mesh().async_leave(mesh::Duration::max(), [&server](bool has_left) {
    if (!has_left) return;
    // If another `leave` or a signal waits too, that stops the context before this runs.
    boost::asio::post(server.context(), [&server] {
      log_departure(server.mesh(), true);
      server.context().stop();
    });
  });
}

void leave_cluster(Server& server, Session& session, Arguments rest) {
  const bool is_forced = !rest.empty() && is_word(rest[0], "force");
  const Format format = format_argument(rest.subspan(is_forced ? 1 : 0));
  log_event(mesh::LogLevel::info, "leaving; the agent refuses writes and hands its data over" +
                                      mention_missing(server.mesh()));
  session.state().awaits_cluster = true;
  const auto reply = [&server, client = session.shared_from_this(), format,
                      is_forced](bool has_left) {
    client->state().awaits_cluster = false;
    client->schedule_turn();
    if (has_left || is_forced) return end_leave(server, *client, has_left, format);
    if (!server.context().stopped()) exit_after_late_handover(server);
    client->reply().error(
        "ERR no staying agent has taken over this agent's data. An agent with a data directory "
        "needs a peer with one, if any has one. The agent refuses writes, keeps trying, and "
        "exits when it succeeds. `bruit-agent leave --force` gives the data up" +
        mention_missing(server.mesh()));
  };
  server.mesh().async_leave(is_forced ? forced_leave_timeout : leave_timeout, reply);
}

std::string keyspace_lines(const mesh::Mesh& mesh) {
  std::string lines;
  for (mesh::Space space = 0; space < mesh::key_spaces && mesh.has_all_keys(); ++space) {
    const std::size_t keys = mesh.count_keys({.space = space});
    // Clients parse only a line with several fields. In Redis too, an avg_ttl of 0 is unknown.
    if (keys > 0) lines += fmt::format("db{}:keys={},avg_ttl=0\r\n", space, keys);
  }
  return lines;
}

mesh::Cursor named_cursor(const mesh::Mesh& mesh, Arguments rest) {
  if (rest.size() == 1 && is_word(rest[0], "end")) return mesh.end();
  if (rest.size() != 1 || !is_word(rest[0], "start")) throw CommandError(syntax_error);
  return mesh.start();
}

}  // namespace

std::string log_departure(const mesh::Mesh& mesh, bool has_handed_over) {
  std::string loss = describe_loss(mesh, has_handed_over);
  log_event(loss.empty() ? mesh::LogLevel::info : mesh::LogLevel::warning,
            "left the cluster" + loss);
  return loss;
}

void run_bruit(Server& server, Session& session, Arguments arguments) {
  const std::string_view action = arguments[1];
  const Arguments rest = arguments.subspan(2);
  const mesh::Mesh& mesh = server.mesh();
  if (is_word(action, "members")) {
    session.reply().verbatim(members_report(mesh.members(), format_argument(rest)));
  } else if (is_word(action, "status")) {
    session.reply().verbatim(status_report(mesh.status(), server.measure_clients(),
                                           server.command_counts(), format_argument(rest)));
  } else if (is_word(action, "cursor")) {
    session.reply().bulk(id_text(named_cursor(mesh, rest)).view());
  } else if (is_word(action, "leave")) {
    leave_cluster(server, session, rest);
  } else if (is_word(action, "remove") && !rest.empty()) {
    remove_member(server, session, rest[0], format_argument(rest.subspan(1)));
  } else {
    throw CommandError(
        "ERR BRUIT takes MEMBERS, STATUS, CURSOR, WATCH, LEAVE or REMOVE with the name of an "
        "agent");
  }
}

void run_info(Server& server, Session& session, Arguments arguments) {
  struct Section {
    std::string_view name;
    std::string text;
  };
  const std::array<Section, 7> sections{{
      {"server", fmt::format("# Server\r\nredis_version:{}\r\nredis_mode:standalone\r\n"
                             "server_name:bruit-agent\r\n",
                             redis_version)},
      {"clients",
       fmt::format("# Clients\r\nconnected_clients:{}\r\n", server.counters().connected)},
      // Clients such as ioredis send nothing while `loading` is set, not even to channels.
      {"persistence", "# Persistence\r\nloading:0\r\n"},
      {"replication", "# Replication\r\nrole:master\r\n"},
      {"cluster", "# Cluster\r\ncluster_enabled:0\r\n"},
      {"keyspace", "# Keyspace\r\n" + keyspace_lines(server.mesh())},
      {"bruit", "# Bruit\r\n" + status_report(server.mesh().status(), server.measure_clients(),
                                              server.command_counts(), Format::info)},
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
