#include "bruit/application/init/compose_images.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <utility>

#include "bruit/application/file/application_values.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/signal_names.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

bool is_data_of_database(const std::string& target) {
  constexpr std::array tops{"/var/lib/postgresql/", "/var/lib/mysql/", "/data/"};
  return std::ranges::any_of(tops,
                             [&](const char* top) { return (target + "/").starts_with(top); });
}

}  // namespace

// Compose keeps only these characters of the name, and lets it begin with a letter or a digit.
std::string ComposeImages::project_name() {
  std::string name = values_.variables().find("COMPOSE_PROJECT_NAME").value_or("");
  if (name.empty()) name = values_.text_of(file_["name"]);
  if (name.empty()) {
    name = (std::filesystem::absolute(draft_.directory) / "")
               .lexically_normal()
               .parent_path()
               .filename();
  }
  name = ascii_lower(name);
  std::erase_if(name, [](char c) {
    return (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '_' && c != '-';
  });
  if (name.erase(0, name.find_first_not_of("_-")).empty()) {
    fail_at_line(file_["name"].is_null() ? file_.line : file_["name"].line,
                 "the name of the project has no ASCII letter or digit, so Compose cannot name its "
                 "images. Add a line such as `name: shop`");
  }
  return name;
}

bool ComposeImages::read(const std::string& name, const Yaml& service, ServiceDraft& result) {
  workbench::HostImage& image = result.image.emplace();
  const bool is_built = !service["build"].is_null();
  image.name = trim(values_.text_of(service["image"]));
  if (image.name.empty() && is_built) {
    image.name = fmt::format("{}-{}", project_name(), ascii_lower(name));
  }
  if (!is_name_of_image(image.name) || is_file_of_image(image.name)) {
    values_.leave_out(name, "the whole service, which has neither a valid `image` nor `build`");
    return false;
  }
  (is_built ? draft_.built_images : draft_.pulled_images).insert(image.name);
  if (!service["entrypoint"].is_null()) image.entrypoint = values_.words_of(service["entrypoint"]);
  if (!service["command"].is_null()) image.arguments = values_.words_of(service["command"]);
  const std::vector<std::string> of_image{""};
  std::vector<std::string> health_check = of_image;
  values_.read_health_check(service["healthcheck"], health_check);
  if (health_check != of_image) image.health_check = std::move(health_check);
  image.user = values_.text_of(service["user"]);
  image.directory = values_.text_of(service["working_dir"]);
  image.has_init = values_.truth_of(service["init"]);
  result.stop_signal = values_.text_of(service["stop_signal"]);
  if (!result.stop_signal.empty() && workbench::parse_signal(result.stop_signal) == 0) {
    values_.leave_out(name, "`stop_signal`, which names no known signal");
    result.stop_signal.clear();
  }
  values_.read_environment(name, service, result.environment);
  draft_.drop_refused(result.environment, workbench::excerpt(name));
  return true;
}

// Compose mounts such a file read-only, and ignores its owner and its mode. Of two with one target,
// the later counts.
void ComposeImages::add_files(const Yaml& service, const std::string& kind,
                              const std::string& directory, const std::string& name,
                              std::vector<ComposeMount>& mounts) {
  for (const Yaml* const item : ComposeValues::items_of(service[kind])) {
    const std::string source =
        values_.text_of(item->kind == Yaml::Kind::map ? (*item)["source"] : *item);
    const std::string given = values_.text_of((*item)["target"]);
    const std::string target = std::filesystem::path(directory) / (given.empty() ? source : given);
    const std::string file = values_.text_of(file_[kind][source]["file"]);
    std::erase_if(mounts, [&](const auto& each) { return each.is_file && each.target == target; });
    if (!file.empty()) {
      mounts.push_back({file, target, /*is_bind=*/true, /*is_read_only=*/true, /*is_file=*/true});
      continue;
    }
    values_.leave_out(name,
                      fmt::format("{} of `{}`, which has no `file`. Write it to a file, and add "
                                  "\"./FILE:{}:ro\" to `volumes`",
                                  workbench::excerpt(source), kind, workbench::excerpt(target)));
  }
}

// A test must not depend on the data that the developer's own database has collected.
void ComposeImages::add_volumes(const Yaml& service, bool is_database, ServiceDraft& result) {
  std::vector<ComposeMount> mounts = values_.mounts_of(service);
  for (ComposeMount& mount : mounts) {
    if (!is_database || !mount.is_bind || !is_data_of_database(mount.target) ||
        std::filesystem::path(mount.target).has_extension()) {
      continue;
    }
    draft_.guesses.push_back(fmt::format("{} starts without the data in {}.", result.name,
                                         workbench::excerpt(mount.source)));
    mount = {.source = {}, .target = mount.target};
  }
  add_files(service, "secrets", "/run/secrets", result.name, mounts);
  add_files(service, "configs", "/", result.name, mounts);
  volumes_.place_in_image(mounts, result);
}

// The steps run a shell command, so the entry point and the command must be known now.
std::vector<std::string> ComposeImages::command_of_steps(const Yaml& service,
                                                         const workbench::HostImage& image) {
  const Yaml& build = service["build"];
  Container built;
  if (!build.is_null()) {
    const std::filesystem::path context =
        values_.text_of(build.kind == Yaml::Kind::map ? build["context"] : build);
    const std::string file = values_.text_of(build["dockerfile"]);
    try {
      built.read_dockerfile(
          read_project_file(draft_.directory / context / (file.empty() ? "Dockerfile" : file)),
          draft_.directory, context, values_.text_of(build["target"]));
    } catch (const std::invalid_argument&) {
      built = {};  // The caller lists what is missing then.
    }
  }
  if (image.entrypoint) built.command.clear();
  return workbench::HostImage{.entrypoint = image.entrypoint.value_or(built.entrypoint),
                              .arguments = image.arguments.value_or(built.command)}
      .command();
}

void ComposeImages::set_steps(const Yaml& service, ServiceDraft steps) {
  const workbench::HostImage image = steps.image.value();
  const std::vector<std::string> words = command_of_steps(service, image);
  if (words.empty()) {
    values_.leave_out(steps.name, "its command, which only its image has. Write it as `check`");
  } else {
    draft_.check = with_variables(steps.environment, words);
  }
  draft_.guesses.push_back(fmt::format(
      "{} is the `check`, and all steps run in its image. If the services take more than a second "
      "to start, give each a `healthcheck` in bruit.toml, or wait for them in `setup`.",
      steps.name));
  add_volumes(service, /*is_database=*/false, steps);
  draft_.steps = {.name = steps.name,
                  .volumes = std::move(steps.volumes),
                  .image = workbench::HostImage{
                      .name = image.name, .user = image.user, .directory = image.directory}};
}

}  // namespace bruit::application
