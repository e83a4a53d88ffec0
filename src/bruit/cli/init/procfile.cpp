// A Procfile has a line "name: command" for each process. As Foreman does, this reads .env, and
// gives the processes their ports in $PORT.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <stdexcept>

#include "bruit/cli/application/application_values.h"
#include "bruit/cli/init/project_files.h"
#include "bruit/cli/init/shell_text.h"
#include "bruit/cli/init/sources.h"
#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/plain_text.h"
#include "bruit/workbench/basics/typed_text.h"

namespace bruit::cli {
namespace {

constexpr std::uint16_t first_process_port = 5000;
constexpr std::uint16_t process_port_step = 100;

// A `web` process may take $PORT from its environment, or ignore it. So `setup` waits only for a
// port that the command names.
void add_process(const std::string& name, const std::string& command, ApplicationDraft& draft) {
  draft.expect_programs_of(command);
  if (name == "release") return draft.first_steps.push_back(join_words({"sh", "-c", command}));
  ServiceDraft service{.name = draft.name_for(name), .command = command};
  const bool names_port =
      command.find("$PORT") < command.size() || command.find("${PORT") < command.size();
  if (names_port || name == "web") {
    const auto chosen = draft.environment.contains("PORT")
                            ? parse_port_mapping(draft.environment["PORT"])
                            : std::nullopt;
    const auto earlier =
        std::ranges::count_if(draft.services, [](const auto& each) { return !each.ports.empty(); });
    const auto port = static_cast<std::uint16_t>((chosen ? chosen->target : first_process_port) +
                                                 earlier * process_port_step);
    service.environment["PORT"] = std::to_string(port);
    service.ports = {{port, port}};
    if (names_port) service.awaited_port = port;
  }
  draft.services.push_back(std::move(service));
}

}  // namespace

ApplicationDraft read_procfile(const std::filesystem::path& file) {
  ApplicationDraft draft{.directory = file.parent_path()};
  draft.environment = Interpolation(draft).dot_env();
  draft.drop_refused(draft.environment, ".env");
  const std::string text = read_project_file(file, draft);
  std::set<std::string> names;
  std::size_t number = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = workbench::trim(workbench::take_line(rest));
    const auto fail = [&](std::string_view what) {
      throw std::invalid_argument(
          fmt::format("{}: line {}: {}", file.lexically_normal().string(), number, what));
    };
    ++number;
    if (line.empty() || line.starts_with('#')) continue;
    const std::size_t colon = std::min(line.find(':'), line.size() - 1);
    const std::string name(workbench::trim(line.substr(0, colon)));
    const std::string command(workbench::trim(line.substr(colon + 1)));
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
  return draft;
}

}  // namespace bruit::cli
