#include "bruit/application/file/service_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "bruit/application/file/application_directories.h"
#include "bruit/application/file/application_keys.h"
#include "bruit/application/file/application_values.h"
#include "bruit/application/file/dependencies.h"
#include "bruit/application/file/image_keys.h"
#include "bruit/basics/excerpt.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::application {
namespace {

using workbench::excerpt;

// Whether the text is no command, but the value of a key that belongs above the table.
bool is_like_setting(const toml::key& key, const toml::node& node) {
  const std::string_view text = node.value_or(std::string_view());
  if (key == "subnet") return text.find_first_not_of("0123456789./") == std::string_view::npos;
  if (key == "kinds") return workbench::find_fault_kind(text.substr(0, text.find(','))).has_value();
  return key == "max-delay" && text.find_first_of("0123456789") == 0;
}

// For `depends-on` as a table. Each name must be that of a service, which limits their number.
void read_conditions(const toml::table& conditions, workbench::ServiceHost& host) {
  for (const auto& [service, node] : conditions) {
    const std::string condition = ascii_lower(trim(node.value_or(std::string_view())));
    if (condition != "ready" && condition != "started") {
      refuse_entry(service,
                   "in `depends-on` must be \"ready\" or \"started\". Write it as in depends-on = "
                   "{ db = \"ready\" }");
    }
    host.dependencies.emplace_back(service.str());
    if (condition == "started") host.started_dependencies.emplace_back(service.str());
  }
}

// `all` is not among its groups, because that omits the faults of applications.
std::vector<workbench::FaultKind> kinds_of_faults(const TextValues& values, const toml::key& key,
                                                  const toml::node& node) {
  std::vector<workbench::FaultKind> kinds;
  for (const std::string& name :
       values.kind_names_of(key, node, {"chaos", "clock", "disk", "none"})) {
    std::vector<workbench::FaultKind> named = workbench::hunted_kinds_in_set(name);
    if (const auto kind = workbench::find_fault_kind(name); kind && named.empty()) named = {*kind};
    kinds.append_range(named);
  }
  return kinds;
}

}  // namespace

void ServiceReader::read_service(const toml::key& key, const toml::node& node) {
  const ChoiceKey* const choice = find_choice_key(key.str());
  const bool is_command =
      is_free_name(key) && node.is_string() && !is_like_setting(key, node) &&
      (choice == nullptr || !std::ranges::contains(choice->words, node.as_string()->get()));
  if (key == "prepare" && !node.is_table()) refuse_lone_field(key);
  if (key == "faults" && node.is_array()) refuse_lone_field(key);
  if (is_key_of_start(key) && !node.is_table() && !node.is_string()) refuse_lone_field(key);
  if (!node.is_table() && !is_command) refuse_misplaced(key, "services");
  workbench::ServiceHost host{.name = {}, .service = std::string(key.str()), .restarts = true};
  std::optional<std::int64_t> replicas;
  if (!node.is_table()) {
    host.command = values_.command_of(key, node);
  } else {
    if (node.as_table()->contains("image")) host.image.emplace();
    for (const auto& [field, value] : *node.as_table()) read_field(field, value, host, replicas);
  }
  if (host.image) {
    note_image(key, host);
  } else if (host.command.empty()) {
    refuse_entry(key,
                 "has no command. Write it as in { command = \"python3 api.py\", replicas = 2 }");
  }
  if (host.is_job && !host.health_check.empty()) {
    refuse_entry(
        key,
        "has both `once` and `healthcheck`. A job is ready when it has succeeded, so remove one");
  }
  for (std::int64_t replica = 0; replica < replicas.value_or(1); ++replica) {
    host.name = replicas ? host.service + std::to_string(replica) : host.service;
    add_host(key, host);
    host.ports.clear();
  }
}

void ServiceReader::read_steps(const toml::key& key, const toml::node& node) {
  if (!node.is_table()) {
    refuse_entry(key, "must be a table. Write it as in steps = { volumes = [\"data:./data\"] }");
  }
  workbench::ServiceHost& host = application_.hosts[workbench::step_host];
  const std::vector<std::string> known{"image", "user", "directory", "volumes", "prepare"};
  if (node.as_table()->contains("image")) host.image.emplace();
  for (const auto& [field, value] : *node.as_table()) {
    if (!std::ranges::contains(known, field.str())) {
      refuse_misplaced(field, "steps");
      refuse_key(field, known, "`steps`");
    }
    if (host.image && field == "prepare") {
      host.prepare = values_.command_of(field, value);
    } else if (host.image) {
      read_image_key(values_, field, value, host);
    } else if (field == "volumes") {
      read_start(field, value, host);
    } else {
      refuse_entry(field, "is a key of steps with an image. Add `image`, or remove it");
    }
  }
  if (host.image) note_image(key, host);
}

void ServiceReader::note_image(const toml::key& key, const workbench::ServiceHost& host) {
  if (host.service == "steps") {
    refuse_entry(key, "stands below [services], and so is a service. Write its table as [steps]");
  }
  if (host.is_job && host.prepares_by_start()) {
    refuse_entry(key, "has both `once` and `prepare = true`, which would run it twice. Remove one");
  }
  if (!image_key_) image_key_ = key;
  for (const workbench::VolumeMount& volume : host.volumes) {
    if (!volume.name.empty()) volume_keys_.emplace(volume.name, key);
  }
}

void ServiceReader::read_field(const toml::key& key, const toml::node& node,
                               workbench::ServiceHost& host,
                               std::optional<std::int64_t>& replicas) {
  if (host.image && read_image_key(values_, key, node, host)) return;
  if (key == "command") {
    host.command = values_.command_of(key, node);
  } else if (key == "prepare") {
    host.prepare = values_.command_of(key, node);
  } else if (key == "replicas") {
    replicas = node.is_integer() ? node.value_or<std::int64_t>(0) : 0;
    if (*replicas < 1 || *replicas > workbench::service_hosts_max) {
      refuse_entry(key, fmt::format("must be a whole number from 1 to {}. Write it without quotes",
                                    workbench::service_hosts_max));
    }
  } else if (key == "restart") {
    host.restarts = host.may_fail = truth_of(key, node);
  } else if (key == "volatile") {
    host.is_volatile = truth_of(key, node);
  } else if (key == "faults") {
    host.faults = kinds_of_faults(values_, key, node);
  } else if (is_key_of_start(key)) {
    read_start(key, node, host);
  } else if (key == "environment") {
    read_own_variables(key, node, host);
  } else if (key == "ports") {
    for (const std::string& text : values_.list_of(key, node, "[6379, \"15432:5432\"]"))
      add_port(key, text, host);
  } else if (key == "aliases") {
    for (const std::string& name : values_.list_of(key, node, "[\"db.example.com\"]"))
      add_alias(key, name, host);
  } else if (key == "build") {
    refuse_entry(key, "is not a key of a service. Build the image first, and name it in `image`");
  } else if (std::ranges::contains(keys_of_images(), key.str())) {
    refuse_entry(key, "is a key of a service with an image. Add `image`, or remove it");
  } else {
    refuse_misplaced(key, "services." + host.service);
    refuse_key(key,
               {"command", "prepare", "replicas", "restart", "environment", "ports", "aliases",
                "once", "depends-on", "healthcheck", "volumes", "image", "entrypoint", "user",
                "directory", "init", "stop-signal", "volatile", "faults"},
               "a service");
  }
}

void ServiceReader::read_start(const toml::key& key, const toml::node& node,
                               workbench::ServiceHost& host) {
  if (key == "once") {
    host.is_job = truth_of(key, node);
  } else if (key == "healthcheck") {
    host.health_check = values_.command_of(key, node);
  } else if (key == "depends-on") {
    if (const toml::table* const conditions = node.as_table()) {
      read_conditions(*conditions, host);
    } else {
      host.dependencies = values_.list_of(key, node, "[\"db\"]");
    }
    dependency_keys_.emplace(host.service, key);
  } else {
    for (const std::string& text : values_.list_of(key, node, "[\"data:/var/lib/app\"]")) {
      try {
        host.volumes.push_back(parse_volume(text));
      } catch (const std::invalid_argument& error) {
        refuse_entry(key, fmt::format("has \"{}\", which {}", excerpt(text), error.what()));
      }
      volume_keys_.emplace(host.volumes.back().name, key);
    }
  }
}

void ServiceReader::read_own_variables(const toml::key& key, const toml::node& node,
                                       workbench::ServiceHost& host) {
  if (!node.is_table()) {
    refuse_entry(key,
                 "must be a table. Write it as in environment = { PORT = 8000, MODE = \"test\" }");
  }
  for (const auto& [name, value] : *node.as_table()) {
    if ((is_like_key_of_service(name.str()) && !value.is_table()) ||
        (is_key_of_start(name) && value.is_array())) {
      refuse_entry(name,
                   fmt::format("stands below [services.{}.environment], and so is a variable. "
                               "Move the line above that table",
                               host.service));
    }
    host.environment.push_back(values_.variable_of(name, value, host.image.has_value()));
  }
}

void ServiceReader::add_port(const toml::key& key, const std::string& text,
                             workbench::ServiceHost& host) {
  const std::optional<workbench::PortMapping> port = parse_port_mapping(text);
  if (!port) {
    refuse_entry(
        key, fmt::format("has \"{}\", which is not a port from 1 to 65535. Write each as in 6379, "
                         "or as in \"15432:5432\" if it has another number on localhost",
                         excerpt(text)));
  }
  if (std::ranges::contains(host.ports, *port)) return;  // once for TCP, and once for UDP
  if (const auto [other, is_new] = services_by_port_.emplace(port->published, host.service);
      !is_new) {
    refuse_entry(key,
                 fmt::format("publishes port {}, which `{}` has published too. Give one of them "
                             "another number, as in \"15432:5432\"",
                             port->published, other->second));
  }
  host.ports.push_back(*port);
}

// Several services may share an alias, as replicas do.
void ServiceReader::add_alias(const toml::key& key, const std::string& name,
                              workbench::ServiceHost& host) {
  if (!is_alias_of_host(name)) {
    refuse_entry(
        key, fmt::format("has \"{}\", which is not a valid name of a host. Use letters, digits, "
                         "dots, - and _, and no port",
                         excerpt(name)));
  }
  const std::string lower = ascii_lower(name);
  if (lower == "localhost")
    refuse_entry(key, "has localhost. To lead a port of localhost to the service, use `ports`");
  aliases_.push_back({lower, host.service, key.source().begin.line});
  host.aliases.push_back(name);
}

void ServiceReader::add_host(const toml::key& key, const workbench::ServiceHost& host) {
  if (!is_name_of_service(host.service)) {
    refuse_entry(
        key, fmt::format("is not a valid name of a host. Begin with a letter, and use at most {} "
                         "letters, digits, - and _",
                         host_name_size_max));
  }
  const std::string name = ascii_lower(host.name);
  if (ascii_lower(host.service) == workbench::step_host_name) {
    refuse_entry(
        key,
        "is the name of the host on which `setup`, `load` and `check` run. Rename the service");
  }
  if (is_reserved_host(name)) {
    refuse_entry(
        key, fmt::format("gives a host the name {}, which is reserved. Rename the service", name));
  }
  if (const auto [other, is_new] = services_by_host_.emplace(name, host.service); !is_new) {
    refuse_entry(key, fmt::format("gives a host the name {}, and so does `{}`. Rename one of them",
                                  name, other->second));
  }
  if (services_by_host_.size() > workbench::service_hosts_max) {
    refuse_entry(key,
                 fmt::format("exceeds the limit of {} hosts for all services. Use fewer replicas",
                             workbench::service_hosts_max));
  }
  application_.hosts.push_back(host);
}

void ServiceReader::check_aliases() const {
  for (const auto& [name, service, line] : aliases_) {
    const auto other = services_by_host_.find(name);
    if (name == workbench::step_host_name ||
        (other != services_by_host_.end() && other->second != service)) {
      refuse_entry(
          line,
          fmt::format("`aliases` has {}, which is the name of another host. Remove it", name));
    }
  }
}

void ServiceReader::check_dependencies() const {
  Dependencies dependencies;
  for (const workbench::ServiceHost& host : application_.hosts) {
    if (host.service != workbench::step_host_name) dependencies[host.service] = host.dependencies;
  }
  if (const auto wrong = find_wrong_dependency(dependencies)) {
    refuse_entry(dependency_keys_.at(wrong->service), wrong->why);
  }
}

void ServiceReader::check_volumes() const {
  if (image_key_ && !application_.rules.has_private_files) {
    refuse_entry(*image_key_,
                 "has an image, which needs private files. Remove the line files = \"shared\"");
  }
  std::map<std::string, std::string> spellings;
  for (const auto& [name, key] : volume_keys_) {
    if (!application_.rules.has_private_files) {
      refuse_entry(key, "needs private files. Remove the line files = \"shared\"");
    }
    if (const auto [other, is_new] = spellings.emplace(ascii_lower(name), name); !is_new) {
      refuse_entry(key,
                   fmt::format("has {}, and the file also has {}. Use one spelling for one volume",
                               name, other->second));
    }
  }
}

void ServiceReader::finish() const {
  check_aliases();
  check_dependencies();
  check_volumes();
}

}  // namespace bruit::application
