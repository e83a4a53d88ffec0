#include "bruit/application/file/application_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "bruit/application/file/application_directories.h"
#include "bruit/application/file/application_keys.h"
#include "bruit/application/file/reference_resolver.h"
#include "bruit/application/file/service_reader.h"
#include "bruit/application/file/toml_values.h"
#include "bruit/application/images/images.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/input_file.h"
#include "bruit/core/duration.h"
#include "bruit/sandbox/subnet.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/nodes/applications/hidden_status.h"

namespace bruit::application {
namespace {

using workbench::Application;

constexpr int application_version_max = 2;

class ApplicationParser {
 public:
  ApplicationParser(std::string_view text, ReferenceResolver* resolver)
      : text_(text), values_(resolver) {}

  Application parse() && {
    const toml::table file = parse_toml(text_);
    application_.hosts = {{.name = std::string(workbench::step_host_name),
                           .service = std::string(workbench::step_host_name)}};
    // A file of a later version may have keys that this release does not know.
    if (const auto entry = file.find("version"); entry != file.end()) {
      check_version(entry->first, entry->second);
    }
    for (const auto& [key, node] : file) read_entry(key, node);
    services_.finish();
    if (const toml::table* const variables = file["environment"].as_table()) {
      read_variables(*variables);
    }
    if (const auto entry = file.find("subnet"); entry != file.end()) {
      read_subnet(entry->first, entry->second);
    }
    if (application_.check.text.empty()) {
      throw std::invalid_argument(
          "the file has no `check`. Add the command that tests your application, as in "
          "check = \"pytest\", above the first [table]");
    }
    if (application_.is_command() && application_.load.text.empty()) {
      throw std::invalid_argument(
          "the file has no service. Add the line [services], and below it one line for each, as in "
          "api = \"python3 api.py\". To test a single command instead, name it in `load`");
    }
    if (application_.load.text.empty()) {
      use_check_as_load(file.contains("load-timeout"), file.contains("check-timeout"));
    }
    return std::move(application_);
  }

 private:
  // Both versions have the same keys and defaults.
  static void check_version(const toml::key& key, const toml::node& node) {
    const std::int64_t version = node.is_integer() ? node.value_or<std::int64_t>(0) : 0;
    if (version > application_version_max) {
      refuse_entry(key,
                   fmt::format("is {0}, but this bruit reads only up to version {1}. Use a newer "
                               "release, or write version = {1}",
                               version, application_version_max));
    }
    if (version < 1) {
      refuse_entry(
          key, fmt::format("must be the version of the file's format, as a whole number without "
                           "quotes. Write version = {}",
                           application_version_max));
    }
  }

  // A limit that the file sets always holds. A step without one takes that of the other step.
  void use_check_as_load(bool has_load_timeout, bool has_check_timeout) {
    Application::Command& load = application_.load;
    Application::Command& check = application_.check;
    load.text = check.text;
    if (!has_check_timeout) check.timeout = std::max(load.timeout, check.timeout);
    if (!has_load_timeout) load = check;
  }

  void read_entry(const toml::key& key, const toml::node& node) {
    if (key == "services") {
      for (const auto& [name, service] : table_of(key, node)) services_.read_service(name, service);
    } else if (key == "steps") {
      services_.read_steps(key, node);
    } else if (key == "environment") {
      for (const auto& [name, value] : table_of(key, node)) refuse_misplaced(name, "environment");
    } else if (key == "shared") {
      read_shared(key, node);
    } else if (key == "prepare" || is_key_of_start(key)) {
      refuse_lone_field(key);
    } else if (key == "date") {
      application_.date = date_of(key, node);
    } else if (key == "kinds") {
      read_kinds(key, node);
    } else if (key == "max-delay") {
      read_delay(key, node);
    } else if (key == "setup-faults") {
      application_.has_setup_faults = truth_of(key, node);
    } else if (key == "recovery-timeout") {
      application_.recovery_timeout = timeout_of(key, node);
    } else if (const ChoiceKey* const choice = find_choice_key(key.str())) {
      read_choice(*choice, key, node);
    } else if (key != "version" && key != "subnet" &&
               !read_step("setup", application_.setup, key, node) &&
               !read_step("load", application_.load, key, node) &&
               !read_step("check", application_.check, key, node)) {
      refuse_key(key, keys_of_application(), "the file");
    }
  }

  // Call this when the hosts are known.
  void read_variables(const toml::table& variables) {
    const bool has_only_images = std::ranges::all_of(
        application_.hosts,
        [](const workbench::ServiceHost& host) { return host.image.has_value(); });
    for (const auto& [name, value] : variables) {
      application_.environment.push_back(values_.variable_of(name, value, has_only_images));
    }
  }

  void read_shared(const toml::key& key, const toml::node& node) {
    for (const std::string& path : values_.list_of(key, node, "[\"out\"]")) {
      if (path.find_first_of("$*") < path.size()) {
        refuse_entry(
            key,
            "has a variable or a pattern, which is not expanded. Write the path of a directory");
      }
      application_.shared_directories.push_back(path);
    }
  }

  void read_kinds(const toml::key& key, const toml::node& node) {
    application_.kinds =
        values_.kind_names_of(key, node, {"all", "chaos", "clock", "disk", "none"});
    if (application_.kinds.empty()) application_.kinds = {"none"};
  }

  // The timeouts take a bare number for seconds, which nobody would mean here.
  void read_delay(const toml::key& key, const toml::node& node) {
    constexpr std::chrono::seconds longest(10);
    try {
      application_.delay_max = core::parse_duration(node.value_or(std::string()));
    } catch (const std::invalid_argument&) {
      application_.delay_max = {};
    }
    if (application_.delay_max < std::chrono::milliseconds(1) || application_.delay_max > longest) {
      refuse_entry(key, "must be a time from 1ms to 10s. Write it with its unit, as in \"20ms\"");
    }
  }

  void read_choice(const ChoiceKey& choice, const toml::key& key, const toml::node& node) {
    const std::string given = ascii_lower(trim(node.value_or(std::string_view())));
    const auto word = std::ranges::find(choice.words, given);
    if (word == choice.words.end()) {
      refuse_entry(key, fmt::format("must be \"{}\"{}", fmt::join(choice.words, "\" or \""),
                                    node.is_string() ? "" : ". Write the value in quotes"));
    }
    choice.set(application_, static_cast<std::size_t>(word - choice.words.begin()));
  }

  bool read_step(std::string_view step, Application::Command& command, const toml::key& key,
                 const toml::node& node) const {
    if (key == step) {
      command.text = values_.command_of(key, node);
    } else if (key == fmt::format("{}-timeout", step)) {
      command.timeout = timeout_of(key, node);
    } else {
      return false;
    }
    return true;
  }

  // Call this when the hosts are known.
  void read_subnet(const toml::key& key, const toml::node& node) {
    const std::string text(trim(node.value_or(std::string_view())));
    std::uint32_t room = 0;
    try {
      room = sandbox::Subnet(text).host_count_max();
    } catch (const std::invalid_argument& error) {
      refuse_entry(key, error.what());
    }
    if (room < application_.hosts.size()) {
      refuse_entry(key, fmt::format("has only {} addresses, for {} hosts. Use a shorter prefix",
                                    room, application_.hosts.size()));
    }
    application_.rules.subnet = text;
  }

  std::string_view text_;
  TextValues values_;
  Application application_;
  ServiceReader services_{values_, application_};
};

void refuse_hidden_status(std::string_view check) {
  const std::optional<std::string> filter = workbench::find_filter_that_hides_status(check);
  if (!filter) return;
  throw std::invalid_argument(fmt::format(
      "`check` has a pipe that ends in `{0}`, so it would pass although the command before that "
      "pipe fails. Remove `| {0}`: bruit keeps the whole output in node-logs/test.server.log "
      "anyway. If you need the pipe, write bash -o pipefail -c '...', or add `|| true` if the "
      "command may fail",
      *filter));
}

}  // namespace

Application parse_application(std::string_view text) {
  return ApplicationParser(text, nullptr).parse();
}

bool is_key_of_application(std::string_view name) {
  return std::ranges::contains(keys_of_application(), name);
}

Application read_application(const std::string& path, const workbench::SearchCache& cache) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const fs::path file =
      fs::is_directory(path, ignored) ? fs::path(path) / usual_application_file : fs::path(path);
  if (path == "-" || (fs::exists(file, ignored) && !fs::is_regular_file(file, ignored))) {
    throw std::invalid_argument(
        file.string() + " is not a regular file. Each test reads it again, so save it as one");
  }
  const std::string text = workbench::read_text(file.string(), workbench::application_limit);
  ReferenceResolver resolver(file.parent_path(), text);
  try {
    Application application = ApplicationParser(text, &resolver).parse();
    refuse_hidden_status(application.check.text);
    application.secrets = resolver.secrets();
    application.file = file.string();
    application.directory = fs::canonical(fs::absolute(file).parent_path()).string();
    application.cache = cache;
    resolve_directories(application);
    load_images(application);
    return application;
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(
        fmt::format("{}: {}", file.string(), resolver.secrets().hide(error.what())));
  }
}

}  // namespace bruit::application
