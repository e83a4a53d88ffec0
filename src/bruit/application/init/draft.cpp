#include "bruit/application/init/draft.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string_view>

#include "bruit/application/file/application_values.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/platform/search_path.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

std::string toml_string(std::string_view text) {
  std::string result = "\"";
  for (const char each : text) {
    if (each == '"' || each == '\\') result += '\\';
    const bool is_control = static_cast<unsigned char>(each) < ' ' || each == '\x7f';
    result += each == '\n' ? "\\n"
              : is_control ? fmt::format("\\u{:04x}", static_cast<int>(each))
                           : std::string(1, each);
  }
  return result + '"';
}

// A script is easier to read and to edit without escapes.
std::string toml_command(const std::string& text) {
  const auto is_plain = [](char c) { return c == '\n' || (c >= ' ' && c <= '~'); };
  const bool is_script =
      text.ends_with('\n') && !text.contains("'''") && std::ranges::all_of(text, is_plain);
  return is_script ? "'''\n" + text + "'''" : toml_string(text);
}

std::string toml_list(std::string_view key, std::vector<std::string> items) {
  for (std::string& item : items) item = toml_string(item);
  return items.empty() ? "" : fmt::format("{} = [{}]\n", key, fmt::join(items, ", "));
}

// A text with marks becomes a reference. `variable` is the name whose value it is, if it is one.
std::string toml_value(const std::string& text, const References& references,
                       const std::string& variable = {}) {
  const std::vector<TextPart> parts = parts_of(text);
  std::string expression;
  bool has_mark = false;
  for (const TextPart& part : parts) {
    if (part.kind == TextPart::Kind::literal) {
      for (const char letter : part.text) expression.append(letter == '$' ? 2 : 1, letter);
      continue;
    }
    has_mark = true;
    const Reference& reference = references.at(part);
    expression += reference.expression;
    if (reference.env_files.empty()) continue;
    std::vector<std::string> files = reference.env_files;
    for (std::string& file : files) file = toml_string(file);
    return fmt::format(
        "{{ env-file = {}{} }}",
        files.size() == 1 ? files.front() : fmt::format("[{}]", fmt::join(files, ", ")),
        reference.variable == variable ? "" : ", name = " + toml_string(reference.variable));
  }
  if (!has_mark && !is_like_key_of_service(variable)) return toml_string(text);
  const bool splits = has_mark && parts.front().kind == TextPart::Kind::split_mark;
  return fmt::format("{{ expand = {}{} }}", toml_string(expression),
                     splits ? ", split = true" : "");
}

// `commands` are those that run with the variables.
std::string toml_variables(std::string_view table, Variables variables, const std::string& commands,
                           const References& references) {
  variables.merge(references.needed_by(commands));
  std::string text = variables.empty() ? "" : fmt::format("\n[{}]\n", table);
  for (const auto& [name, value] : variables) {
    text += fmt::format("{} = {}\n", is_variable_of_shell(name) ? name : toml_string(name),
                        toml_value(value, references, name));
  }
  return text;
}

std::string toml_dependencies(const ServiceDraft& service) {
  if (service.started_dependencies.empty()) return toml_list("depends-on", service.dependencies);
  std::vector<std::string> conditions = service.dependencies;
  for (std::string& each : conditions) {
    each += service.started_dependencies.contains(each) ? " = \"started\"" : " = \"ready\"";
  }
  return fmt::format("depends-on = {{ {} }}\n", fmt::join(conditions, ", "));
}

std::string toml_volumes(const ServiceDraft& service) {
  std::vector<std::string> volumes;
  volumes.reserve(service.volumes.size());
  for (const workbench::VolumeMount& each : service.volumes)
    volumes.push_back(text_of_volume(each));
  return toml_list("volumes", std::move(volumes));
}

std::string toml_image(const ServiceDraft& service, const References& references) {
  const workbench::HostImage& image = service.image.value();
  std::string text;
  const auto add_text = [&](std::string_view key, const std::string& value) {
    if (!value.empty()) text += fmt::format("{} = {}\n", key, toml_string(value));
  };
  const auto add_words = [&](std::string_view key, auto words, std::string_view none) {
    if (!words) return;
    for (std::string& word : *words) word = toml_value(word, references);
    text += words->empty() ? fmt::format("{} = {}\n", key, none)
                           : fmt::format("{} = [{}]\n", key, fmt::join(*words, ", "));
  };
  add_text("image", image.name);
  if (image.prepares_by_start.value_or(false)) {
    text += "prepare = true  # Every test begins after the image's first start.\n";
  }
  add_words("entrypoint", image.entrypoint, "[]");
  add_words("command", image.arguments, "[]");
  add_words("healthcheck", image.health_check, "false");
  add_text("user", image.user);
  add_text("directory", image.directory);
  add_text("stop-signal", service.stop_signal);
  return image.has_init ? text + "init = true\n" : text;
}

std::string toml_service(const ServiceDraft& service, const References& references) {
  std::string text = service.comment.empty() ? "\n" : fmt::format("\n# {}\n", service.comment);
  text += fmt::format("[services.{}]\n", service.name);
  if (!service.prepare.empty())
    text += fmt::format("prepare = {}\n", toml_command(service.prepare));
  text += service.image ? toml_image(service, references)
                        : fmt::format("command = {}\n", toml_command(service.command));
  if (service.is_job) text += "once = true\n";
  text += toml_dependencies(service);
  if (!service.health_check.empty()) {
    text += fmt::format("healthcheck = {}\n", toml_command(service.health_check));
  }
  text += toml_volumes(service);
  std::vector<std::string> ports;
  ports.reserve(service.ports.size());
  for (const auto& [published, target] : service.ports) {
    ports.push_back(published == target ? std::to_string(target)
                                        : fmt::format("\"{}:{}\"", published, target));
  }
  if (!ports.empty()) text += fmt::format("ports = [{}]\n", fmt::join(ports, ", "));
  text += toml_list("aliases", service.aliases);
  if (service.replicas > 1) text += fmt::format("replicas = {}\n", service.replicas);
  if (service.restarts) {
    text +=
        "# restart = true  # Compose restarts it. With this line, an unexpected exit is no "
        "finding.\n";
  }
  return text + toml_variables(fmt::format("services.{}.environment", service.name),
                               service.environment, service.command + service.health_check,
                               references);
}

// A command of bash, which passes if one of the ports accepts a connection.
std::string connection_to(const std::string& host, const std::vector<std::uint16_t>& ports) {
  std::vector<std::string> attempts;
  attempts.reserve(ports.size());
  for (const std::uint16_t port : ports) {
    attempts.push_back(fmt::format(": < /dev/tcp/{}/{}", host, port));
  }
  return ports.size() == 1 ? attempts.front() : fmt::format("({})", fmt::join(attempts, " || "));
}

// Of the programs that every machine has, only bash can open a connection. An image may lack it.
std::string setup_of(const ApplicationDraft& draft) {
  std::vector<std::string> waits;
  for (const ServiceDraft& service : draft.services) {
    if (service.awaited_ports.empty()) continue;
    for (std::uint32_t replica = 0; replica < service.replicas; ++replica) {
      const std::string number = service.replicas > 1 ? std::to_string(replica) : "";
      waits.push_back(connection_to(service.name + number, service.awaited_ports));
    }
  }
  return waits.empty() || draft.steps ? "sleep 1"
                                      : fmt::format("bash -c '{}'", fmt::join(waits, " && "));
}

constexpr std::string_view example_services = R"toml(
# Each service runs on a host with its name. It must listen on 0.0.0.0, and stay in the foreground.
[services.api]
command = "echo 'Name the command of your service in bruit.toml.'; exit 1"
# prepare = "./create-data.sh"     # runs once, and every test starts from the files that it leaves
# ports = [8000]                   # forwards this port on the localhost of the other hosts to the service
# replicas = 2                     # gives the hosts api0 and api1
# depends-on = ["redis"]           # delays the first start until that service is ready
# environment = { MODE = "test" }

# [services.redis]
# command = "redis-server --protected-mode no --appendonly yes"
# healthcheck = "redis-cli -e ping"
# ports = [6379]
)toml";

}  // namespace

std::string text_of_volume(const workbench::VolumeMount& volume) {
  const std::string source = volume.name + volume.source;
  if (source.empty()) return volume.path;
  return fmt::format("{}:{}{}", source, volume.path, volume.is_read_only ? ":ro" : "");
}

std::string probe_of_ports(const std::vector<std::uint16_t>& ports) {
  return fmt::format("bash -c '{}'", connection_to("$BRUIT_NODE", ports));
}

std::string text_of_ports(const std::vector<std::uint16_t>& ports) {
  constexpr std::size_t shown_max = 10;
  std::vector<std::string> numbers;
  numbers.reserve(ports.size());
  for (const std::uint16_t port : ports) numbers.push_back(std::to_string(port));
  return workbench::enumerate(numbers, shown_max, "or");
}

bool is_installed(const std::string& program) {
  return platform::find_on_path(program).has_value();
}

std::string with_variables(const Variables& variables, const std::vector<std::string>& words) {
  if (variables.empty()) return join_words(words);
  std::vector<std::string> all{"env"};
  for (const auto& [name, value] : variables) all.push_back(fmt::format("{}={}", name, value));
  all.append_range(words);
  return join_words(all);
}

std::string ApplicationDraft::name_for(const std::string& wanted) {
  constexpr std::size_t room_for_suffix = 8;
  const auto is_free = [&](const std::string& name) {
    const std::string lower = ascii_lower(name);
    return is_name_of_service(name) && !is_reserved_host(lower) &&
           lower != workbench::step_host_name &&
           std::ranges::none_of(services, [&](const ServiceDraft& other) {
             return ascii_lower(other.name) == lower;
           });
  };
  if (is_free(wanted)) return wanted;
  std::string base = wanted.substr(0, host_name_size_max - 2 * room_for_suffix);
  std::ranges::replace_if(
      base, [](char c) { return !is_name_of_service({std::array{'a', c}.data(), 2}); }, '-');
  if (!is_free(base)) base = "app-" + base;
  std::string name = base;
  for (int number = 2; !is_free(name); ++number) name = fmt::format("{}-{}", base, number);
  left_out.push_back(fmt::format("The name {}, which no service can have. It is now {}.",
                                 workbench::excerpt(wanted), name));
  return name;
}

void ApplicationDraft::drop_refused(Variables& variables, const std::string& whose) {
  std::erase_if(variables, [&](const auto& variable) {
    const auto why = why_variable_is_refused(variable.first, variable.second, uses_images);
    if (!why) return false;
    left_out.push_back(fmt::format("{}: the variable {}, because it {}.", whose,
                                   workbench::excerpt(variable.first),
                                   why->substr(0, why->find(". "))));
    return true;
  });
}

// Compose merely maps a published port, so no program need listen there.
void ApplicationDraft::list_awaited_ports() {
  for (const ServiceDraft& service : services) {
    if (steps || service.awaited_ports.empty() || service.is_port_known) continue;
    guesses.push_back(
        fmt::format("`setup` waits until {} accepts connections on port {}. If it does not listen "
                    "there, remove that wait.",
                    service.name, text_of_ports(service.awaited_ports)));
  }
}

void ApplicationDraft::expect_programs_of(const std::string& command,
                                          const std::filesystem::path& working_directory) {
  for (const std::string& program : programs_of(command)) {
    const bool exists =
        !program.contains('/')
            ? is_installed(program)
            : ::access((directory / working_directory / program).c_str(), X_OK) == 0;
    if (!exists) missing_programs.insert(workbench::excerpt(program));
  }
}

std::string guess_check(const ApplicationDraft& draft) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 8> by_file{
      {{"pytest.ini", "python3 -m pytest"},
       {"conftest.py", "python3 -m pytest"},
       {"manage.py", "python3 manage.py test"},
       {".rspec", "bundle exec rspec"},
       {"bin/rails", "bin/rails test"},
       {"package.json", "npm test"},
       {"go.mod", "go test -count=1 ./..."},
       {"tests/conftest.py", "python3 -m pytest"}}};
  for (const auto& [file, command] : by_file) {
    if (std::error_code ignored; std::filesystem::exists(draft.directory / file, ignored)) {
      return std::string(command);
    }
  }
  return {};
}

std::string names_of_sources(const ApplicationDraft& draft) {
  std::vector<std::string> names;
  names.reserve(draft.sources.size());
  for (const auto& file : draft.sources)
    names.push_back(workbench::excerpt(file.filename().string()));
  return workbench::enumerate(names);
}

std::string to_toml(const ApplicationDraft& draft) {
  const std::string source = names_of_sources(draft);
  std::string check = draft.check;
  if (check.empty()) check = guess_check(draft);
  if (check.empty()) {
    check = "echo 'Name the command of your test as the check in bruit.toml.'; exit 1";
  } else if (draft.check.empty() && !draft.environment_of_check.empty()) {
    check = with_variables(draft.environment_of_check, {"sh", "-c", check});
  }
  std::string text = fmt::format(
      "# This file describes the application for bruit: see docs/workbench/applications.md.\n"
      "# `bruit init` has {}. Edit it as you need.\n"
      "version = 2\n\n"
      "# This command is repeated until it passes, so it waits for the services.\n"
      "setup = {}\n"
      "# This is your test. It runs during a fault, and again when all faults have ended.\n"
      "check = {}\n"
      "# With a separate load, the check can state what must hold whichever requests have failed.\n"
      "# load = \"./place-orders\"\n",
      source.empty() ? "written it as a template" : "made it from " + toml_string(source),
      toml_string(setup_of(draft)), toml_string(check));
  if (draft.may_start_slowly) text += "setup-timeout = \"5min\"\n";
  if (draft.steps)
    text += "\n[steps]\n" + toml_image(*draft.steps, draft.references) + toml_volumes(*draft.steps);
  text += toml_variables("environment", draft.environment, check, draft.references);
  if (draft.services.empty()) return text + std::string(example_services);
  for (const ServiceDraft& service : draft.services)
    text += toml_service(service, draft.references);
  return text;
}

}  // namespace bruit::application
