#include "bruit/application/file/application_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace bruit::application {

const std::vector<std::string>& keys_of_application() {
  static const std::vector<std::string> keys{
      "version",      "setup",         "load",         "check",         "services",
      "environment",  "setup-timeout", "load-timeout", "check-timeout", "recovery-timeout",
      "date",         "service-exit",  "blind-check",  "shell",         "files",
      "setup-faults", "shared",        "subnet",       "steps",         "dead-service",
      "kinds",        "max-delay"};
  return keys;
}

const ChoiceKey* find_choice_key(std::string_view name) {
  using workbench::Application;
  using workbench::ApplicationRules;
  static const std::array<ChoiceKey, 5> keys{
      {{"service-exit",
        {"warn", "fail"},
        [](Application& file, std::size_t word) { file.rules.fails_on_exit = word == 1; }},
       {"dead-service",
        {"warn", "fail"},
        [](Application& file, std::size_t word) { file.rules.fails_on_dead_service = word == 1; }},
       {"blind-check",
        {"warn", "refuse", "accept"},
        [](Application& file, std::size_t word) {
          file.rules.blind_check = static_cast<ApplicationRules::BlindCheck>(word);
        }},
       {"shell",
        {"sh", "sh -e"},
        [](Application& file, std::size_t word) { file.rules.stops_at_errors = word == 1; }},
       {"files", {"shared", "private"}, [](Application& file, std::size_t word) {
          file.rules.has_private_files = word == 1;
        }}}};
  const auto key = std::ranges::find(keys, name, &ChoiceKey::name);
  return key == keys.end() ? nullptr : key;
}

bool is_free_name(const toml::key& key) {
  return key == "version" || key == "shell" || key == "files" || key == "shared" ||
         key == "subnet" || key == "dead-service" || key == "kinds" || key == "max-delay";
}

bool is_key_of_start(const toml::key& key) {
  return key == "once" || key == "depends-on" || key == "healthcheck" || key == "volumes";
}

void refuse_misplaced(const toml::key& key, std::string_view table) {
  if (!std::ranges::contains(keys_of_application(), key.str())) return;
  // Files of release 0.8 may have a service or a variable with this name.
  if (key == "steps" && (table == "services" || table == "environment")) return;
  if (key == "kinds" && table == "environment") return;
  refuse_entry(
      key, fmt::format("stands below [{}], and so is a part of it. Move the line above the first "
                       "[table]",
                       table));
}

void refuse_lone_field(const toml::key& key) {
  refuse_entry(
      key,
      fmt::format(
          "is a key of a service. Write it as in db = {{ {} = ..., command = \"./start.sh\" }}",
          key.str()));
}

}  // namespace bruit::application
