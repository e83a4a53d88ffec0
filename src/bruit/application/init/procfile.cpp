// A Procfile has a line "name: command" for each process. As Foreman does, this reads .env, and
// gives the processes their ports in $PORT.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <sstream>
#include <stdexcept>

#include "bruit/application/file/application_values.h"
#include "bruit/application/init/project_files.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/application/init/sources.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/plain_text.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

constexpr std::uint16_t first_process_port = 5000;
constexpr std::uint16_t process_port_step = 100;

bool is_published(const ApplicationDraft& draft, std::uint16_t port) {
  return std::ranges::any_of(draft.services, [&](const ServiceDraft& each) {
    return std::ranges::contains(each.ports, port, &workbench::PortMapping::published);
  });
}

// The value of an option for a port or an address, or else the last word of a `web` process.
std::optional<std::uint16_t> port_in_command(const std::string& command, bool is_web) {
  constexpr std::array options{"-p", "--port", "-b", "--bind"};
  std::string text = command;
  std::ranges::replace(text, '=', ' ');
  std::istringstream words(text);
  std::string previous;
  for (std::string word; words >> word; previous = word) {
    const bool is_last_of_web = is_web && words.eof() && !previous.starts_with('-');
    if (!std::ranges::contains(options, previous) && !is_last_of_web) continue;
    if (const auto port = parse_port_mapping(word.substr(word.rfind(':') + 1))) return port->target;
  }
  return std::nullopt;
}

// Foreman's processes share one host, on which the databases of the machine listen too.
void list_unreachable_servers(ApplicationDraft& draft) {
  for (const auto& [name, mark] : draft.environment) {
    const std::string value = draft.references.resolved(mark);
    const bool is_local_url =
        value.find("://") < value.size() &&
        (value.find("localhost") < value.size() || value.find("127.0.0.1") < value.size());
    if (!is_local_url || is_published(draft, port_of_localhost_in(value).value_or(0))) continue;
    draft.left_out.push_back(fmt::format(
        "The server on localhost that {} names. Add a service for it, with its port in `ports`.",
        workbench::excerpt(name)));
  }
}

// A `web` process may take $PORT from its environment, or ignore it. So `setup` waits only for a
// port that the command names.
void add_process(const std::string& name, const std::string& command, ApplicationDraft& draft) {
  draft.expect_programs_of(command);
  ServiceDraft service{.name = draft.name_for(name), .command = command};
  service.is_job = name == "release";
  if (service.is_job) return draft.services.push_back(std::move(service));
  const bool names_port =
      command.find("$PORT") < command.size() || command.find("${PORT") < command.size();
  const auto fixed = names_port ? std::nullopt : port_in_command(command, name == "web");
  if (fixed && !is_published(draft, *fixed)) {
    service.ports = {{*fixed, *fixed}};
    if (name == "web") service.awaited_ports = {*fixed};
  } else if (names_port || name == "web") {
    const auto chosen =
        draft.environment.contains("PORT")
            ? parse_port_mapping(draft.references.resolved(draft.environment["PORT"]))
            : std::nullopt;
    std::uint16_t port = chosen ? chosen->target : first_process_port;
    while (is_published(draft, port)) port += process_port_step;
    service.environment["PORT"] = std::to_string(port);
    service.ports = {{port, port}};
    if (names_port) service.awaited_ports = {port};
  }
  draft.services.push_back(std::move(service));
}

// `release` may itself need a database of the Procfile, which must then not wait for it.
void await_release(ApplicationDraft& draft) {
  const auto job = std::ranges::find_if(draft.services, &ServiceDraft::is_job);
  if (job == draft.services.end()) return;
  constexpr std::array databases{"postgres", "mysqld",       "mariadbd",
                                 "mongod",   "redis-server", "valkey-server"};
  std::vector<std::string> waiting;
  for (ServiceDraft& each : draft.services) {
    const auto is_database = [&](const std::string& program) {
      return std::ranges::contains(databases, std::filesystem::path(program).filename().string());
    };
    if (each.is_job || (each.name != "web" && !each.ports.empty()) ||
        std::ranges::any_of(programs_of(each.command), is_database))
      continue;
    each.dependencies = {job->name};
    waiting.push_back(each.name);
  }
  draft.guesses.push_back(fmt::format(
      "{} is a job that runs once{}. It has private files, so name a directory in "
      "`volumes` if it writes files for other processes.",
      job->name, waiting.empty() ? "" : ", before the start of " + workbench::enumerate(waiting)));
}

}  // namespace

ApplicationDraft read_procfile(const std::filesystem::path& file) {
  ApplicationDraft draft{.directory = file.parent_path(), .sources = {file}};
  if (Interpolation variables(draft); !variables.dot_env().empty()) {
    variables.refer_to_env_files({".env"}, draft.environment);
  }
  draft.drop_refused(draft.environment, ".env");
  const std::string text = read_project_file(file);
  std::set<std::string> names;
  std::size_t number = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = trim(take_line(rest));
    const auto fail = [&](std::string_view what) {
      throw std::invalid_argument(
          fmt::format("{}: line {}: {}", file.lexically_normal().string(), number, what));
    };
    ++number;
    if (line.empty() || line.starts_with('#')) continue;
    const std::size_t colon = std::min(line.find(':'), line.size() - 1);
    const std::string name(trim(line.substr(0, colon)));
    const std::string command(trim(line.substr(colon + 1)));
    if (name.empty() || name.find_first_of(" \t") < name.size() || command.empty()) {
      fail("expected a name and a command, as in \"web: python3 app.py\"");
    }
    if (!names.insert(name).second)
      fail(fmt::format("{} is given twice", workbench::excerpt(name)));
    if (names.size() > workbench::service_hosts_max) {
      fail(fmt::format("the file exceeds the limit of {} processes", workbench::service_hosts_max));
    }
    add_process(name, command, draft);
  }
  await_release(draft);
  draft.list_awaited_ports();
  list_unreachable_servers(draft);
  return draft;
}

}  // namespace bruit::application
