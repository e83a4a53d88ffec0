// The keys and their forms are those of the Compose Specification.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <list>
#include <set>
#include <stdexcept>

#include "bruit/application/file/application_values.h"
#include "bruit/application/file/dependencies.h"
#include "bruit/application/init/compose_images.h"
#include "bruit/application/init/compose_keys.h"
#include "bruit/application/init/compose_merge.h"
#include "bruit/application/init/compose_order.h"
#include "bruit/application/init/compose_project.h"
#include "bruit/application/init/compose_values.h"
#include "bruit/application/init/container.h"
#include "bruit/application/init/databases.h"
#include "bruit/application/init/project_files.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/application/init/sources.h"
#include "bruit/application/init/volume_plan.h"
#include "bruit/application/init/yaml_tree.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

using workbench::excerpt;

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

// Of an absolute path, which may be that of a URL without a host, as in file:/data/db or
// sqlite:////data/db. It is npos if the value has neither form.
std::size_t start_of_path_in(std::string_view value) {
  const std::size_t slash = value.find('/');
  if (slash == 0 || slash == std::string_view::npos) return slash;
  if (value.substr(slash - 1).starts_with(":////")) return slash + 3;
  return value[slash - 1] == ':' && !value.substr(slash).starts_with("//") ? slash
                                                                           : std::string_view::npos;
}

// Compose does not say on which of its ports a service listens, so any of them suffices.
void await_port(std::uint16_t port, ServiceDraft& service) {
  std::vector<std::uint16_t>& ports = service.awaited_ports;
  if (service.is_port_known || ports.size() == application_list_size_max) return;
  if (std::ranges::count(ports, port) == 0) ports.push_back(port);
}

class ComposeReader : ComposeValues {
 public:
  // Both arguments outlive the object.
  ComposeReader(ApplicationDraft& draft, const Yaml& file)
      : ComposeValues(draft), file_(file), volumes_(draft), order_(*this, file["services"]) {}

  void read() {
    const Yaml& services = file_["services"];
    if (services.entries.empty()) {
      fail_at_line(services.is_null() ? file_.line : services.line,
                   "the file has no services. Add the key `services`, and each service below it");
    }
    if (services.entries.size() > 2 * std::size_t{workbench::service_hosts_max}) {
      fail_at_line(services.line, fmt::format("the file exceeds the limit of {} services",
                                              2 * workbench::service_hosts_max));
    }
    const bool may_lack_services =
        list_unread_compose_files(variables(), draft_) || !file_["include"].is_null();
    list_other_keys();
    for (const auto& [name, service] : services.entries) {
      if (service->kind != Yaml::Kind::map) {
        fail_at_line(
            service->line,
            fmt::format("the service {} has no keys. Check their indentation", excerpt(name)));
      }
      if (check_.empty() && (name == "test" || name == "tests")) check_ = name;
      if (name == check_ || order_.has_active_profile(*service))
        order_.enable(name, may_lack_services);
    }
    if (const auto wrong = find_wrong_dependency(order_.dependencies())) {
      fail_at_line(services[wrong->service].line,
                   fmt::format("`depends_on` of {} {}", excerpt(wrong->service), wrong->why));
    }
    for (const auto& [name, awaited] : order_.dependencies()) {
      volumes_.add_users(mounts_of(services[name]), replicas_of(services[name]));
    }
    for (const auto& [name, service] : services.entries) read_service(name, *service);
    for (const auto& [name, index] : places_) add_dependencies(name, draft_.services[index]);
    draft_.list_awaited_ports();
    for (const ServiceDraft& service : draft_.services) list_foreign_localhost(service);
  }

 private:
  void list_other_keys() {
    for (const auto& [key, value] : file_.entries) {
      constexpr std::array needless{"services", "version", "name", "volumes", "networks"};
      if (std::ranges::count(needless, key) > 0 || key.starts_with("x-")) continue;
      if (draft_.uses_images && (key == "secrets" || key == "configs")) continue;
      draft_.left_out.push_back(
          key == "include" ? fmt::format("All that `include` names. {}.", remedy_of_compose)
                           : fmt::format("The key `{}` of the file.", excerpt(key)));
    }
  }

  // Under Compose, a service that needs a slow one restarts until that is up. Without an image, it
  // waits here for a port instead.
  void add_dependencies(const std::string& name, ServiceDraft& service) {
    for (const std::string& other : order_.dependencies().at(name)) {
      if (!places_.contains(other)) {
        leave_out(name,
                  fmt::format("`depends_on` {}, which is not a service here", excerpt(other)));
        continue;
      }
      ServiceDraft& awaited = draft_.services[places_.at(other)];
      service.dependencies.push_back(awaited.name);
      if (service.image) service.image->prepares_by_start.reset();  // A replica cannot start alone.
      // The other may need this service to become healthy, or to end.
      if (order_.needs_only_start(name, other) && (awaited.is_job || own_health_.contains(other))) {
        service.started_dependencies.insert(awaited.name);
      }
      // An image need not have the shell that the probe needs.
      if (!awaited.health_check.empty() || awaited.awaited_ports.empty() || awaited.image) continue;
      awaited.health_check = probe_of_ports(awaited.awaited_ports);
      draft_.guesses.push_back(fmt::format("{} is ready when its port {} accepts connections.",
                                           awaited.name, text_of_ports(awaited.awaited_ports)));
    }
  }

  // Without an image, a host has the published ports on its localhost, which a container has not.
  void list_foreign_localhost(const ServiceDraft& service) {
    if (service.image) return;
    std::set<std::optional<std::uint16_t>> named{port_of_localhost_in(service.health_check)};
    for (const auto& [variable, value] : service.environment) {
      named.insert(port_of_localhost_in(draft_.references.resolved(value)));
    }
    for (const ServiceDraft& other : draft_.services) {
      for (const workbench::PortMapping& port : other.ports) {
        if (&other == &service || !named.contains(port.published)) continue;
        draft_.guesses.push_back(fmt::format(
            "{0} reaches {1} at localhost:{2} while it does not listen there itself, unlike under "
            "Compose. If it must not, publish another port for {1}.",
            service.name, other.name, port.published));
      }
    }
  }

  // Returns the context.
  std::filesystem::path read_build(const std::string& name, const Yaml& build,
                                   Container& container) {
    const bool is_long = build.kind == Yaml::Kind::map;
    std::filesystem::path context =
        is_long && build["context"].is_null() ? "." : text_of(is_long ? build["context"] : build);
    const std::filesystem::path file =
        context / (build["dockerfile"].is_null() ? "Dockerfile" : text_of(build["dockerfile"]));
    try {
      container.read_dockerfile(read_project_file(draft_.directory / file), draft_.directory,
                                context, text_of(build["target"]));
      leave_out(name, fmt::format("the build in {}. Install its dependencies on this machine",
                                  excerpt(file.lexically_normal().string())));
    } catch (const std::invalid_argument& error) {
      leave_out(name, fmt::format("its Dockerfile, because {}", error.what()));
      container = {};
    }
    return context;
  }

  void list_misplaced_copies(const std::string& name, const Container& container) {
    std::vector<std::string> copies = container.misplaced_copies();
    std::erase_if(copies, [&](const std::string& copy) {
      return std::ranges::any_of(mounts_, [&](const ComposeMount& each) {
        return each.is_bind && container.source_of(each.target) == copy;
      });
    });
    if (copies.empty()) return;
    leave_out(
        name,
        fmt::format(
            "the COPY of {}. The command runs in {}/, which lacks those files at the image's paths",
            excerpt(workbench::enumerate(copies)), excerpt(container.local_directory().string())));
  }

  // The others are the working directory, or paths that the command or a variable has named.
  void list_unused_mounts(const std::string& name, const Container& container) {
    std::string named = join_words(container.local_words());
    for (const auto& [variable, value] : container.environment) named += " " + value;
    named = draft_.references.resolved(named);
    const auto local_path = [&](const std::string& target) {
      return (container.local_directory() /
              std::filesystem::path(target).lexically_relative(container.working_directory)) /
             "";
    };
    for (const auto& [source, target, is_bind, is_read_only, is_file] : mounts_) {
      if (is_read_only) leave_out(name, fmt::format("`read_only` of {}", excerpt(target)));
      if (!is_bind || volumes_.replaces({source, target, is_bind})) continue;
      const bool is_in_place = local_path(target).lexically_normal() ==
                               (std::filesystem::path(source) / "").lexically_normal();
      if (is_in_place || named.find(container.with_local_paths(target)) < named.size()) continue;
      leave_out(name, fmt::format("the mount at {}. Its programs find those files only at {}",
                                  excerpt(target), excerpt(source)));
    }
  }

  // A path of the container that lies elsewhere on this machine cannot stay a reference. A value
  // with anything after its path does, because that may be a secret.
  std::string with_paths_resolved(const std::string& text, const Container& container) const {
    std::string result;
    for (const TextPart& part : parts_of(text)) {
      const std::string value = draft_.references.resolved(to_text(part));
      const std::string path = value.substr(std::min(start_of_path_in(value), value.size()));
      const bool is_moved = join_words({value}) == value &&
                            value.find_first_of("@=,") == std::string::npos &&
                            container.with_local_paths(path) != path;
      result += is_moved ? value : to_text(part);
    }
    return result;
  }

  Container read_container(const std::string& name, const Yaml& service) {
    Container container;
    mounts_ = mounts_of(service);
    std::optional<std::filesystem::path> context;
    if (!service["build"].is_null()) context = read_build(name, service["build"], container);
    if (!service["entrypoint"].is_null()) {
      container.entrypoint = words_of(service["entrypoint"]);
      container.command.clear();
    }
    if (container.entrypoint == std::vector<std::string>{""}) container.entrypoint.clear();
    if (!service["command"].is_null()) container.command = words_of(service["command"]);
    if (context) container.choose_local_directory(draft_.directory, *context);
    read_health_check(service["healthcheck"], container.health_check);
    container.health_check = with_shell(container.health_check, container.shell);
    if (!service["working_dir"].is_null())
      container.working_directory = text_of(service["working_dir"]);
    for (const ComposeMount& mount : mounts_) {
      const bool is_workplace = !mount.source.empty() &&
                                mount.target == container.working_directory &&
                                container.with_local_paths(mount.target) == mount.target;
      const bool is_bind = mount.is_bind && (name == check_ || !volumes_.replaces(mount));
      if (is_bind || is_workplace)
        container.mount(mount.target, is_bind ? mount.source : mount.target);
    }
    read_environment(name, service, container.environment);
    for (auto* const words : {&container.entrypoint, &container.command, &container.health_check}) {
      for (std::string& word : *words) word = with_paths_resolved(word, container);
    }
    for (auto& [variable, value] : container.environment) {
      value = with_paths_resolved(value, container);
      const std::size_t path = start_of_path_in(value);
      if (path < value.size())
        value.replace(path, value.size(), container.with_local_paths(value.substr(path)));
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
        if (!is_udp) await_port(port.target, result);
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

  // The port of a health check is better than the published ones, of which one may be a debugger's.
  void read_awaited_port(const Yaml& service, ServiceDraft& result) {
    for (const Yaml* const item : items_of(service["expose"])) {
      const auto port = parse_port_mapping(text_of(*item));
      if (port && !item->text.ends_with("/udp")) await_port(port->target, result);
    }
    for (const Yaml* const word : items_of(service["healthcheck"]["test"])) {
      if (const auto port = port_of_localhost_in(text_of(*word))) result.awaited_ports = {*port};
    }
  }

  void read_names(const std::string& name, const Yaml& service, ServiceDraft& result) {
    const std::string hostname = text_of(service["hostname"]);
    if (!hostname.empty() && (hostname != result.name || result.replicas > 1)) {
      leave_out(name, fmt::format("`hostname`. {} is only an alias, and not the host's own name",
                                  excerpt(hostname)));
    }
    std::vector<std::string> names{name, hostname, text_of(service["container_name"])};
    for (const auto& [network, settings] : service["networks"].entries) {
      for (const Yaml* const alias : items_of((*settings)["aliases"]))
        names.push_back(text_of(*alias));
    }
    for (const std::string& each : order_.linked_names(name)) names.push_back(each);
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
    const auto count = read_number<std::uint32_t>(text_of(given));
    if (!count || *count > workbench::service_hosts_max) {
      fail_at_line(given.line, fmt::format("expected a number of replicas from 0 to {}",
                                           workbench::service_hosts_max));
    }
    return *count;
  }

  // Compose merely reports the health of a service for which none waits, whereas a test begins only
  // when all checks have passed. A worker often inherits a check that suits only the server.
  bool needs_health_check(const std::string& name, bool is_job, bool is_known) {
    const bool is_needed = !is_job && order_.is_health_awaited(name);
    if (is_known && !is_needed) {
      leave_out(name, is_job ? "`healthcheck`, because a job is ready when it ends"
                             : "`healthcheck`, because no service waits for `service_healthy`");
    }
    return is_needed;
  }

  // The check of a database names the sockets and passwords of its image.
  void add_health_check(const std::string& name, Container container, bool is_database,
                        ServiceDraft& result) {
    if (container.health_check.empty()) return;
    if (is_database && !result.awaited_ports.empty()) {
      return leave_out(
          name, "`healthcheck`, which is written for the image. The test waits for its port");
    }
    if (!needs_health_check(name, result.is_job, /*is_known=*/true)) return;
    container.command = container.health_check;
    container.entrypoint.clear();
    container.volumes.clear();
    draft_.expect_programs_of(join_words(container.local_words()), container.local_directory());
    result.health_check = container.local_command();
    own_health_.insert(name);
  }

  // Without words, the key turns off the image's check too. A job never runs that one.
  void choose_health_check_of_image(const std::string& name, ServiceDraft& result) {
    auto& words = result.image.value().health_check;
    if (needs_health_check(name, result.is_job, words && !words->empty())) {
      own_health_.insert(name);
    } else if (result.is_job) {
      words.reset();
    } else {
      words.emplace();
    }
  }

  void add_service(const std::string& name, const Yaml& service, const Container& container,
                   ServiceDraft result, bool is_database) {
    const std::string_view why = is_database ? "" : order_.why_job(name);
    result.is_job = !why.empty();
    if (result.is_job) {
      draft_.guesses.push_back(
          fmt::format("{} is a job with `once = true`, because {}.", result.name, why));
      if (!service["ports"].is_null()) leave_out(name, "`ports`, because it is a job");
    } else {
      if (!is_database && draft_.environment_of_check.empty())
        draft_.environment_of_check = result.environment;
      const std::string restart = text_of(service["restart"]);
      result.restarts = !is_database && (restart == "always" || restart == "unless-stopped" ||
                                         restart.starts_with("on-failure"));
      if (restart == "no") leave_out(name, "`restart: \"no\"`. A test restarts it after a crash");
      read_ports(service, result);
      read_awaited_port(service, result);
      if ((restart == "no" || restart.starts_with("on-failure")) && result.awaited_ports.empty()) {
        draft_.guesses.push_back(result.name +
                                 " keeps running. If it is meant to end, give it `once = true`.");
      }
    }
    result.image ? choose_health_check_of_image(name, result)
                 : add_health_check(name, container, is_database, result);
    read_names(name, service, result);
    places_[name] = draft_.services.size();
    draft_.services.push_back(std::move(result));
  }

  void set_check(const std::string& name, Container container) {
    volumes_.leave_out(mounts_, name);
    for (const ComposeMount& mount : mounts_) {
      if (!mount.is_bind) container.volumes.push_back(container.with_local_paths(mount.target));
    }
    draft_.check = with_variables(container.environment, {"sh", "-c", container.local_command()});
    draft_.guesses.push_back(fmt::format(
        "{} is the `check`.{}", name,
        container.volumes.empty()
            ? ""
            : fmt::format(" It lacks its volumes at {}. If it needs them, name them in [steps].",
                          excerpt(workbench::enumerate(container.volumes)))));
  }

  // Returns false if the service has no program that this machine could run.
  bool read_program(const std::string& name, const Yaml& service, const Container& container) {
    const std::string image = excerpt(text_of(service["image"]));
    const std::vector<std::string> words = container.local_words();
    if (words.empty() || words.front().starts_with('-')) {
      const std::string whose = image.empty() ? "its image" : image;
      leave_out(name,
                fmt::format("the whole service, because {}. Install its program, and add a "
                            "service for it",
                            words.empty()
                                ? whose + " names no command"
                                : "its command has only options for the entry point of " + whose));
      draft_.lacks_an_image = true;
      return false;
    }
    if (!service["working_dir"].is_null() && !container.source_of(container.working_directory)) {
      leave_out(name, "`working_dir`, which no mount has. The command runs in the project");
    }
    list_unused_mounts(name, container);
    list_misplaced_copies(name, container);
    draft_.expect_programs_of(join_words(words), container.local_directory());
    if (!image.empty() && service["build"].is_null()) {
      leave_out(
          name,
          fmt::format("the image {}. Its command runs with the programs of this machine{}", image,
                      container.entrypoint.empty() ? ", and without the image's entry point" : ""));
    }
    if (!image.empty() && service["build"].is_null() && container.entrypoint.empty() &&
        draft_.missing_programs.contains(words.front())) {
      draft_.guesses.push_back(
          fmt::format("{} runs the program `{}`. If that is an argument for the entry point of {}, "
                      "put the real program before it.",
                      excerpt(name), words.front(), image));
    }
    return true;
  }

  void list_mounts_of_database(const std::string& name, const ServiceDraft& result) {
    volumes_.leave_out(mounts_, name);
    for (const ComposeMount& mount : mounts_) {
      if (!mount.is_bind || mount.target.starts_with(first_scripts_directory) ||
          result.command.contains(mount.source))
        continue;
      leave_out(name, fmt::format("the mount at {}. The database does not read {}",
                                  excerpt(mount.target), excerpt(mount.source)));
    }
  }

  void list_unfollowed_keys(const std::string& name, const Yaml& service) {
    const std::vector<std::string> keys = unfollowed_keys_of(
        service, file_, {.has_image = draft_.uses_images, .is_check = name == check_});
    if (!keys.empty()) leave_out(name, workbench::enumerate(keys, keys.size()));
  }

  void read_service_in_image(const std::string& name, const Yaml& service, std::uint32_t replicas) {
    ComposeImages images(*this, volumes_, draft_, file_);
    ServiceDraft result{.name = name == check_ ? name : draft_.name_for(name),
                        .replicas = replicas};
    if (!images.read(name, service, result)) return;
    list_unfollowed_keys(name, service);
    if (name == check_) return images.set_steps(service, std::move(result));
    const bool is_database = !order_.is_completion_awaited(name) && prepare_database_image(result);
    images.add_volumes(service, is_database, result);
    add_service(name, service, Container(), std::move(result), is_database);
  }

  // A service with the name of bruit's own host becomes the check.
  void read_service(const std::string& name, const Yaml& service) {
    const std::uint32_t replicas = replicas_of(service);
    if (replicas == 0) return leave_out(name, "the whole service, which has no replicas");
    if (!order_.dependencies().contains(name)) {
      return leave_out(name,
                       "the whole service, because COMPOSE_PROFILES names none of its `profiles`");
    }
    if (!service["extends"].is_null()) {
      return leave_out(
          name, fmt::format("the whole service, because of `extends`. {}", remedy_of_compose));
    }
    if (draft_.uses_images) return read_service_in_image(name, service, replicas);
    Container container = read_container(name, service);
    draft_.drop_refused(container.environment, excerpt(name));
    ServiceDraft result{.name = name == check_ ? name : draft_.name_for(name),
                        .environment = container.environment,
                        .replicas = replicas};
    const bool is_database =
        name != check_ && !order_.is_completion_awaited(name) && service["build"].is_null() &&
        replace_database_image(text_of(service["image"]), container, result, draft_);
    if (!is_database && !read_program(name, service, container)) return;
    list_unfollowed_keys(name, service);
    if (name == check_) return set_check(name, std::move(container));
    if (is_database) {
      list_mounts_of_database(name, result);
    } else {
      volumes_.place(mounts_, container, result);
      result.command = container.local_command();
    }
    add_service(name, service, container, std::move(result), is_database);
  }

  const Yaml& file_;
  VolumePlan volumes_;
  ComposeOrder order_;
  // The services have their names in the Compose file here.
  std::string check_;
  std::map<std::string, std::size_t> places_;  // in the draft
  std::set<std::string> own_health_;           // The draft has their health checks.
  std::set<std::uint16_t> published_;
  std::vector<ComposeMount> mounts_;  // of the service that is being read
};

}  // namespace

ApplicationDraft read_compose_files(const std::vector<std::filesystem::path>& files,
                                    bool uses_images) {
  constexpr std::size_t files_max = 20;
  if (files.size() > files_max) {
    throw std::invalid_argument(fmt::format(
        "COMPOSE_FILE exceeds the limit of {} files. Run `bruit init` on the output of `docker "
        "compose config`",
        files_max));
  }
  ApplicationDraft draft{
      .directory = files.front().parent_path(), .sources = files, .uses_images = uses_images};
  std::list<std::string> names;  // The lines of the tree refer to them.
  Yaml::Ref project = std::make_shared<const Yaml>();
  for (const std::filesystem::path& file : files) {
    names.push_back(file.lexically_normal());
    project = merge_compose_files(project, parse_yaml(read_project_file(file), names.back()));
  }
  ComposeReader(draft, *project).read();
  return draft;
}

}  // namespace bruit::application
