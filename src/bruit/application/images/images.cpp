#include "bruit/application/images/images.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <stdexcept>

#include "bruit/application/file/application_values.h"
#include "bruit/application/images/image_archive.h"
#include "bruit/application/images/image_cache.h"
#include "bruit/application/images/image_configuration.h"
#include "bruit/application/images/image_mounts.h"
#include "bruit/application/images/image_users.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/signal_names.h"
#include "bruit/core/fnv.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::application {
namespace {

CachedImage get_named_image(const ImageCache& cache, const std::string& name,
                            const std::filesystem::path& project) {
  if (!is_file_of_image(name)) return cache.get_from_engine(name);
  const char* const home = std::getenv("HOME");
  const bool is_at_home = name.starts_with("~/") && home != nullptr;
  return cache.get_file(project / (is_at_home ? home + name.substr(1) : name), name);
}

// A build during a search must not change what it tests. The pin is a link whose target is the
// digest, and of several tests only one can create it.
CachedImage get_pinned_image(const std::string& name, const workbench::Application& application) {
  namespace fs = std::filesystem;
  const ImageCache cache;
  const fs::path pins = application.cache.prepared_files;
  if (pins.empty()) return get_named_image(cache, name, application.directory);
  const fs::path pin = pins / fmt::format("{:016x}.image", core::fnv1a(std::string_view(name)));
  if (!fs::is_symlink(pin)) {
    fs::create_directories(pins);
    std::error_code exists;
    fs::create_symlink(get_named_image(cache, name, application.directory).digest, pin, exists);
  }
  if (std::optional<CachedImage> image = cache.find(fs::read_symlink(pin))) return *image;
  throw std::runtime_error("it was removed from the cache during the search. Search again");
}

// The entry points of these servers create their data at the first start. A crash in the middle of
// that leaves them broken for good, which a search would report instead of the application's bugs.
// A server that waits for another may be a replica, and cannot start alone.
bool is_database_server(const workbench::ServiceHost& host,
                        const ImageConfiguration& configuration) {
  constexpr std::array servers{"postgres", "mysqld", "mariadbd", "mongod"};
  const workbench::HostImage& image = host.image.value();
  const std::vector<std::string>& arguments = image.arguments.value();
  if (host.is_job || !host.prepare.empty() || !host.dependencies.empty() || arguments.empty() ||
      configuration.command.empty() || configuration.entrypoint.empty() ||
      image.entrypoint != configuration.entrypoint) {
    return false;
  }
  const std::string& server = configuration.command.front();
  return std::ranges::count(servers, server) > 0 &&
         (arguments.front() == server || arguments.front().starts_with('-'));
}

// As under Docker, another entry point also discards the image's arguments.
void complete_commands(workbench::ServiceHost& host, const ImageConfiguration& configuration) {
  workbench::HostImage& image = host.image.value();
  if (!image.arguments)
    image.arguments = image.entrypoint ? workbench::HostImage::Words() : configuration.command;
  if (!image.entrypoint) image.entrypoint = configuration.entrypoint;
  if (image.command().empty()) throw std::runtime_error("it has no command. Give the service one");
  if (!image.health_check)
    image.health_check = host.is_job ? workbench::HostImage::Words() : configuration.health_check;
  image.health_check = with_shell(*image.health_check, configuration.shell);
  if (host.health_check.empty()) host.health_check = join_words(*image.health_check);
  if (!image.prepares_by_start) image.prepares_by_start = is_database_server(host, configuration);
  if (image.stop_signal == 0 && !configuration.stop_signal.empty()) {
    image.stop_signal = workbench::parse_signal(configuration.stop_signal);
    if (image.stop_signal == 0) {
      throw std::runtime_error(
          fmt::format("its stop signal {} is unknown. Give the service a `stop-signal`",
                      workbench::excerpt(configuration.stop_signal)));
    }
  }
  if (image.stop_signal != 0) image.files.stop_signal = image.stop_signal;
}

void complete_host(workbench::ServiceHost& host, const CachedImage& cached) {
  const ImageConfiguration configuration = parse_image_configuration(cached.configuration);
  expect_image_for_this_machine(configuration);  // Machines may share a cache.
  workbench::HostImage& image = host.image.value();
  const ImageUser user =
      find_image_user(cached.root, image.user.empty() ? configuration.user : image.user);
  image.digest = cached.digest;
  image.files = {.root = cached.root,
                 .directory = image.directory.empty() ? configuration.directory : image.directory,
                 .user = user.id,
                 .groups = user.groups,
                 .is_process_one = !image.has_init};
  // Of two variables with one name, the first counts here, and the last for Docker.
  image.environment.assign(configuration.environment.rbegin(), configuration.environment.rend());
  image.environment.emplace_back(
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
  image.environment.push_back("HOME=" + user.home);
  place_image_volumes(host, configuration.volumes);
  if (host.service != workbench::step_host_name) complete_commands(host, configuration);
}

}  // namespace

std::optional<std::string> obstacle_to_images(const std::string& project) {
  if (const auto obstacle = sandbox::sandbox_obstacle()) {
    return fmt::format("virtual time is unavailable: {}. See docs/workbench/virtual-time.md",
                       *obstacle);
  }
  if (auto obstacle = obstacle_to_unpacking()) return obstacle;
  if (const auto obstacle = sandbox::namespace_obstacle(project + "/");
      obstacle && !sandbox::namespace_obstacle("")) {
    return *obstacle + ". Move the project to another directory";
  }
  const auto obstacle = sandbox::private_files_obstacle({project});
  if (!obstacle) return std::nullopt;
  return fmt::format(
      "{}. They need mount namespaces, and for an ordinary user Linux 6.6. In Docker, run as root, "
      "and add --cap-add SYS_ADMIN --security-opt seccomp=unconfined --security-opt "
      "apparmor=unconfined. Outside a container on Ubuntu, load bruit's AppArmor profile. See "
      "\"Private files in CI\" in docs/workbench/continuous-integration.md",
      workbench::fit_to_show(*obstacle));
}

void load_images(workbench::Application& application) {
  if (!application.has_images()) return;
  // A search has asked for all its tests.
  if (application.cache.prepared_files.empty()) {
    if (const auto obstacle = obstacle_to_images(application.directory)) {
      throw std::invalid_argument("images cannot run here, because " + *obstacle +
                                  ". `bruit doctor` checks this machine");
    }
  }
  std::map<std::string, CachedImage> images;
  for (workbench::ServiceHost& host : application.hosts) {
    if (!host.image) continue;
    const std::string& name = host.image->name;
    try {
      if (!images.contains(name)) images.emplace(name, get_pinned_image(name, application));
      complete_host(host, images.at(name));
    } catch (const std::runtime_error& error) {
      const bool is_of_steps = host.service == workbench::step_host_name;
      throw std::invalid_argument(fmt::format("`{}` cannot use the image {}: {}",
                                              is_of_steps ? "steps" : host.service,
                                              workbench::excerpt(name), error.what()));
    }
  }
}

}  // namespace bruit::application
