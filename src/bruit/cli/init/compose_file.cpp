// The keys and their forms are those of the Compose Specification.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <set>
#include <stdexcept>

#include "bruit/cli/application/application_values.h"
#include "bruit/cli/init/container.h"
#include "bruit/cli/init/databases.h"
#include "bruit/cli/init/project_files.h"
#include "bruit/cli/init/shell_text.h"
#include "bruit/cli/init/sources.h"
#include "bruit/cli/init/yaml_tree.h"
#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/basics/typed_text.h"

namespace bruit::cli {
namespace {

using workbench::excerpt;

// Those that the draft follows. `setup` takes the place of `depends_on`.
constexpr std::array followed_keys{
    "image",    "build",          "command",     "entrypoint", "environment", "env_file", "ports",
    "expose",   "volumes",        "working_dir", "restart",    "scale",       "deploy",   "links",
    "hostname", "container_name", "networks",    "depends_on", "profiles"};

constexpr std::string_view remedy_of_compose =
    "To include it, run `bruit init` on the output of `docker compose config`";

// Of "8000-8002", the first and the last port. Nothing if the text has no range.
std::optional<std::pair<int, int>> range_in(std::string_view text) {
  const std::size_t dash = text.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const auto first = parse_port_mapping(text.substr(0, dash));
  const auto last = parse_port_mapping(text.substr(dash + 1));
  return first && last ? std::optional(std::pair<int, int>(first->target, last->target))
                       : std::nullopt;
}

// Empty if the text is not valid, or has too many ports.
std::vector<workbench::PortMapping> port_mappings_in(const std::string& text) {
  if (const auto single = parse_port_mapping(text)) return {*single};
  const std::size_t colon = text.rfind(':');
  const auto targets = range_in(std::string_view(text).substr(colon + 1));
  const std::string before = text.substr(0, colon);
  const auto published = range_in(std::string_view(before).substr(before.rfind(':') + 1));
  if (!targets && (published || before.ends_with(':'))) {  // Compose would choose the port.
    const std::string target = text.substr(colon + 1);
    const auto chosen =
        parse_port_mapping(published ? fmt::format("{}:{}", published->first, target) : target);
    return chosen ? std::vector{*chosen} : std::vector<workbench::PortMapping>();
  }
  std::vector<workbench::PortMapping> ports;
  if (!targets || !published ||
      targets->second - targets->first != published->second - published->first ||
      targets->second - targets->first >= static_cast<int>(application_list_size_max)) {
    return ports;
  }
  for (int step = 0; targets->first + step <= targets->second; ++step) {
    ports.push_back({static_cast<std::uint16_t>(published->first + step),
                     static_cast<std::uint16_t>(targets->first + step)});
  }
  return ports;
}

class ComposeReader {
 public:
  explicit ComposeReader(ApplicationDraft& draft) : draft_(draft), variables_(draft) {}

  void read(const Yaml& file) {
    const Yaml& services = file["services"];
    if (services.entries.empty()) {
      fail_at_line(std::max<std::size_t>(services.line, 1),
                   "the file has no services. Add the key `services`, and each service below it");
    }
    if (services.entries.size() > 2 * std::size_t{workbench::service_hosts_max}) {
      fail_at_line(services.line, fmt::format("the file exceeds the limit of {} services",
                                              2 * workbench::service_hosts_max));
    }
    for (const auto& [key, value] : file.entries) {
      constexpr std::array needless{"services", "version", "name", "volumes", "networks"};
      if (std::ranges::count(needless, key) > 0 || key.starts_with("x-")) continue;
      draft_.left_out.push_back(
          key == "include" ? fmt::format("All that `include` names. {}.", remedy_of_compose)
                           : fmt::format("The key `{}` of the file.", excerpt(key)));
    }
    for (const auto& [name, service] : services.entries) read_relations(*service);
    for (const auto& [name, service] : services.entries) read_service(name, *service);
    list_shared_volumes();
  }

 private:
  std::string text_of(const Yaml& value) {
    if (value.kind == Yaml::Kind::list || value.kind == Yaml::Kind::map) {
      fail_at_line(value.line, "expected a single value. Put it in quotes if it has a colon");
    }
    try {
      return variables_.expand(value.text);
    } catch (const std::invalid_argument& error) {
      fail_at_line(value.line, error.what());
    }
  }

  // A single value stands for a list of one.
  static std::vector<const Yaml*> items_of(const Yaml& value) {
    if (value.kind != Yaml::Kind::list && !value.is_null()) return {&value};
    std::vector<const Yaml*> items;
    items.reserve(value.items.size());
    for (const Yaml::Ref& item : value.items) items.push_back(item.get());
    return items;
  }

  // Compose splits a command as a shell does, but runs no shell.
  std::vector<std::string> words_of(const Yaml& value) {
    std::vector<std::string> words;
    for (const Yaml* const item : items_of(value)) words.push_back(text_of(*item));
    try {
      return value.kind == Yaml::Kind::scalar ? split_words(words.front()) : words;
    } catch (const std::invalid_argument& error) {
      fail_at_line(value.line, error.what());
    }
  }

  void leave_out(const std::string& service, std::string_view what) {
    draft_.left_out.push_back(fmt::format("{}: {}.", excerpt(service), what));
  }

  void read_relations(const Yaml& service) {
    for (const auto& [name, dependency] : service["depends_on"].entries) {
      if ((*dependency)["condition"].text == "service_completed_successfully")
        one_shots_.insert(name);
    }
    for (const Yaml* const link : items_of(service["links"])) {
      const std::string text = text_of(*link);
      const std::size_t colon = text.find(':');
      if (colon != std::string::npos)
        linked_names_.emplace(text.substr(0, colon), text.substr(colon + 1));
    }
  }

  void read_build(const std::string& name, const Yaml& build, Container& container) {
    const bool is_long = build.kind == Yaml::Kind::map;
    const std::filesystem::path context =
        is_long && build["context"].is_null() ? "." : text_of(is_long ? build["context"] : build);
    const std::filesystem::path file =
        context / (build["dockerfile"].is_null() ? "Dockerfile" : text_of(build["dockerfile"]));
    try {
      container.read_dockerfile(read_project_file(draft_.directory / file, draft_), context,
                                text_of(build["target"]));
      leave_out(name, fmt::format("the build in {}. Install its dependencies on this machine",
                                  excerpt(file.lexically_normal().string())));
    } catch (const std::invalid_argument& error) {
      leave_out(name, fmt::format("its Dockerfile, because {}", error.what()));
      container = {};
      container.add_source("/", context);
    }
  }

  void read_volume(const std::string& name, const Yaml& volume, Container& container) {
    std::string source = text_of(volume.kind == Yaml::Kind::map ? volume["source"] : volume);
    std::string target = text_of(volume["target"]);
    if (volume.kind != Yaml::Kind::map) {
      const std::size_t colon = source.find(':');
      target = source.substr(colon + 1, source.find(':', colon + 1) - (colon + 1));
      source.resize(colon == std::string::npos ? 0 : colon);
    }
    if (!target.starts_with('/'))
      fail_at_line(volume.line, "a volume lacks its absolute path in the container");
    if (source.starts_with('~')) source.replace(0, 1, variables_.find("HOME").value_or("~"));
    if (source.starts_with('/')) {  // as from ${PWD}
      const auto relative = std::filesystem::path(source).lexically_relative(
          std::filesystem::absolute(draft_.directory).lexically_normal());
      if (!relative.empty() && *relative.begin() != "..") source = "./" + relative.string();
    }
    if (source.starts_with('.') || source.starts_with('/') || volume["type"].text == "bind") {
      container.add_source(target, source);
      mounts_.emplace_back(source, target);
    } else if (!target.ends_with("node_modules")) {  // That one only keeps the image's packages.
      container.volumes.push_back(target);
      if (!source.empty()) users_of_volumes_[source].insert(excerpt(name));
    }
  }

  void list_shared_volumes() {
    for (const auto& [volume, users] : users_of_volumes_) {
      if (users.size() < 2) continue;
      draft_.left_out.push_back(fmt::format(
          "The sharing of the volume {} by {}. Each has a copy of its own. To share it, point them "
          "to a directory of the project, and name that in `shared`.",
          excerpt(volume), workbench::enumerate(std::vector(users.begin(), users.end()))));
    }
  }

  // The others are the working directory, or paths that the command or a variable has named.
  void list_unused_mounts(const std::string& name, const Container& container) {
    std::string named = join_words(container.local_words());
    for (const auto& [variable, value] : container.environment) named += " " + value;
    const auto local_path = [&](const std::string& target) {
      return (container.local_directory() /
              std::filesystem::path(target).lexically_relative(container.working_directory)) /
             "";
    };
    for (const auto& [source, target] : mounts_) {
      const bool is_in_place = local_path(target).lexically_normal() ==
                               (std::filesystem::path(source) / "").lexically_normal();
      if (is_in_place || named.find(container.with_local_paths(target)) < named.size()) continue;
      leave_out(name, fmt::format("the mount at {}. Its programs find those files only at {}",
                                  excerpt(target), excerpt(source)));
    }
  }

  void read_environment(const std::string& name, const Yaml& service, Variables& variables) {
    for (const Yaml* const item : items_of(service["env_file"])) {
      const std::string path = text_of(item->kind == Yaml::Kind::map ? (*item)["path"] : *item);
      if (std::error_code ignored; std::filesystem::exists(draft_.directory / path, ignored)) {
        variables_.read_env_file(draft_.directory / path, variables);
      } else {
        leave_out(name, fmt::format("the variables of {}, which does not exist", excerpt(path)));
      }
    }
    // A name without a value is inherited from bruit's environment, but not from .env.
    const auto inherit = [&](const std::string& variable) {
      if (variables_.dot_env().contains(variable)) variables[variable] = *variables_.find(variable);
    };
    const Yaml& given = service["environment"];
    if (given.kind == Yaml::Kind::scalar) {
      fail_at_line(given.line, "expected a list or a map of variables. Write each as NAME: value");
    }
    for (const auto& [variable, value] : given.entries) {
      value->is_null() ? inherit(variable) : void(variables[variable] = text_of(*value));
    }
    for (const Yaml::Ref& item : given.items) {
      const std::string text = text_of(*item);
      const std::size_t sign = text.find('=');
      sign == std::string::npos ? inherit(text)
                                : void(variables[text.substr(0, sign)] = text.substr(sign + 1));
    }
  }

  Container read_container(const std::string& name, const Yaml& service) {
    Container container;
    mounts_.clear();
    if (!service["build"].is_null()) read_build(name, service["build"], container);
    if (!service["entrypoint"].is_null()) {
      container.entrypoint = words_of(service["entrypoint"]);
      container.command.clear();
    }
    if (!service["command"].is_null()) container.command = words_of(service["command"]);
    if (!service["working_dir"].is_null())
      container.working_directory = text_of(service["working_dir"]);
    for (const Yaml* const volume : items_of(service["volumes"]))
      read_volume(name, *volume, container);
    read_environment(name, service, container.environment);
    for (auto& [variable, value] : container.environment) {
      if (value.starts_with('/')) value = container.with_local_paths(value);
    }
    return container;
  }

  void read_ports(const Yaml& service, ServiceDraft& result) {
    for (const Yaml* const item : items_of(service["ports"])) {
      const bool is_long = item->kind == Yaml::Kind::map;
      std::string text = text_of(is_long ? (*item)["target"] : *item);
      if (!(*item)["published"].is_null()) text.insert(0, text_of((*item)["published"]) + ":");
      const std::vector<workbench::PortMapping> ports = port_mappings_in(text);
      if (ports.empty())
        leave_out(result.name, fmt::format("the port \"{}\", which is not valid", excerpt(text)));
      const bool is_udp = text.ends_with("/udp") || (*item)["protocol"].text == "udp";
      for (const workbench::PortMapping& port : ports) {
        if (!result.awaited_port && !is_udp) result.awaited_port = port.target;
        if (std::ranges::count(result.ports, port) > 0) continue;
        if (result.ports.size() < application_list_size_max &&
            published_.insert(port.published).second) {
          result.ports.push_back(port);
        } else {
          leave_out(result.name,
                    fmt::format("the port {}, which is taken or exceeds the limit of {} ports",
                                port.published, application_list_size_max));
        }
      }
    }
  }

  // The port of a health check is better than the first published one, which may be a debugger's.
  void read_awaited_port(const Yaml& service, ServiceDraft& result) {
    for (const Yaml* const item : items_of(service["expose"])) {
      const auto port = parse_port_mapping(text_of(*item));
      if (port && !result.awaited_port && !item->text.ends_with("/udp"))
        result.awaited_port = port->target;
    }
    for (const Yaml* const word : items_of(service["healthcheck"]["test"])) {
      if (const auto port = port_of_localhost_in(text_of(*word))) result.awaited_port = port;
    }
  }

  void read_names(const std::string& name, const Yaml& service, ServiceDraft& result) {
    std::vector<std::string> names{name, text_of(service["hostname"]),
                                   text_of(service["container_name"])};
    for (const auto& [network, settings] : service["networks"].entries) {
      for (const Yaml* const alias : items_of((*settings)["aliases"]))
        names.push_back(text_of(*alias));
    }
    for (auto [link, end] = linked_names_.equal_range(name); link != end; ++link)
      names.push_back(link->second);
    for (const std::string& each : names) {
      if (each.empty() || (each == result.name && result.replicas == 1) ||
          std::ranges::count(result.aliases, each) > 0)
        continue;
      if (is_alias_of_host(each) && each != workbench::step_host_name && each != "localhost") {
        result.aliases.push_back(each);
      } else {
        leave_out(result.name, fmt::format("the name {}, which no host can have", excerpt(each)));
      }
    }
  }

  std::uint32_t replicas_of(const Yaml& service) {
    const Yaml& given =
        service["scale"].is_null() ? service["deploy"]["replicas"] : service["scale"];
    if (given.is_null()) return 1;
    const std::string text = text_of(given);
    std::uint32_t count = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (error != std::errc() || end != text.data() + text.size() ||
        count > workbench::service_hosts_max) {
      fail_at_line(given.line, fmt::format("expected a number of replicas from 0 to {}",
                                           workbench::service_hosts_max));
    }
    return count;
  }

  void list_other_keys(const std::string& name, const Yaml& service) {
    std::vector<std::string> keys;
    for (const auto& [key, value] : service.entries) {
      if (std::ranges::count(followed_keys, key) == 0 && !key.starts_with("x-"))
        keys.push_back("`" + excerpt(key) + "`");
    }
    for (const auto& [key, value] : service["deploy"].entries) {
      if (key != "replicas") keys.push_back("`deploy." + excerpt(key) + "`");
    }
    if (!keys.empty()) leave_out(name, workbench::enumerate(keys, keys.size()));
  }

  void add_service(const std::string& name, const Yaml& service, ServiceDraft result,
                   bool is_database) {
    if (!is_database && draft_.environment_of_check.empty())
      draft_.environment_of_check = result.environment;
    const std::string restart = text_of(service["restart"]);
    result.restarts = !is_database && (restart == "always" || restart == "unless-stopped" ||
                                       restart.starts_with("on-failure"));
    read_ports(service, result);
    read_awaited_port(service, result);
    read_names(name, service, result);
    draft_.services.push_back(std::move(result));
  }

  // A service that ends becomes a step, and a service with the name of bruit's own host the check.
  void read_service(const std::string& name, const Yaml& service) {
    if (service.kind != Yaml::Kind::map) {
      fail_at_line(service.line, fmt::format("the service {} has no keys. Check their indentation",
                                             excerpt(name)));
    }
    const bool is_check = (name == "test" || name == "tests") && draft_.check.empty();
    const std::uint32_t replicas = replicas_of(service);
    if (replicas == 0 || (!service["profiles"].is_null() && !is_check)) {
      return leave_out(name, "the whole service, which Compose does not start by default");
    }
    if (!service["extends"].is_null()) {
      return leave_out(
          name, fmt::format("the whole service, because of `extends`. {}", remedy_of_compose));
    }
    Container container = read_container(name, service);
    draft_.drop_refused(container.environment, excerpt(name));
    const std::string image = text_of(service["image"]);
    const bool is_step = is_check || one_shots_.contains(name);
    ServiceDraft result{.name = is_step ? name : draft_.name_for(name),
                        .environment = container.environment,
                        .replicas = replicas};
    const bool is_database = !is_step && service["build"].is_null() &&
                             replace_database_image(image, container, result, draft_);
    if (!is_database && container.local_words().empty()) {
      return leave_out(name,
                       fmt::format("the whole service, because bruit runs no images and {} names "
                                   "no command. Install its program, and add a service for it",
                                   image.empty() ? "it" : excerpt(image)));
    }
    list_other_keys(name, service);
    if (!is_database) {
      result.command = container.local_command();
      list_unused_mounts(name, container);
      draft_.expect_programs_of(join_words(container.local_words()), container.local_directory());
      if (!image.empty() && service["build"].is_null()) {
        leave_out(name,
                  fmt::format("the image {}. Its command runs with the programs of this machine",
                              excerpt(image)));
      }
    }
    if (is_step) {
      const std::string command = container.environment.empty()
                                      ? join_words({"sh", "-c", result.command})
                                      : with_variables(container.environment, result.command);
      return is_check ? void(draft_.check = command) : draft_.first_steps.push_back(command);
    }
    add_service(name, service, std::move(result), is_database);
  }

  ApplicationDraft& draft_;
  Interpolation variables_;
  std::set<std::string> one_shots_;                       // Another service waits for their end.
  std::multimap<std::string, std::string> linked_names_;  // by service
  std::set<std::uint16_t> published_;
  std::map<std::string, std::set<std::string>> users_of_volumes_;
  std::vector<std::pair<std::string, std::string>> mounts_;  // of this service: source and target
};

}  // namespace

ApplicationDraft read_compose_file(const std::filesystem::path& file) {
  ApplicationDraft draft{.directory = file.parent_path()};
  const std::string text = read_project_file(file, draft);
  ComposeReader reader(draft);
  try {
    reader.read(*parse_yaml(text));
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(
        fmt::format("{}: {}", file.lexically_normal().string(), error.what()));
  }
  for (const char* const extension : {".override.yaml", ".override.yml"}) {
    const std::filesystem::path other = std::filesystem::path(file).replace_extension(extension);
    if (std::error_code ignored; !std::filesystem::exists(other, ignored)) continue;
    draft.left_out.push_back(
        fmt::format("{}. {}.", excerpt(other.filename().string()), remedy_of_compose));
  }
  return draft;
}

}  // namespace bruit::cli
