#include "bruit/workbench/nodes/applications/service_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/store.h"
#include "bruit/workbench/nodes/applications/image_hosts.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t unshared_paths_max = 5;
// Fewer files take less time to compile than a test takes to start.
constexpr std::size_t cold_cache_files_min = 20;

std::string path_for_user(const std::filesystem::path& path, const Application& application) {
  const std::filesystem::path relative = path.lexically_relative(application.directory);
  return fit_to_show(application.secrets.hide(
      (relative.empty() || *relative.begin() == ".." ? path : relative).string()));
}

std::set<std::string> shared_volumes_of(const Application& application) {
  std::set<std::string> names;
  for (const ServiceHost& host : application.hosts) {
    for (const VolumeMount& volume : host.volumes) {
      if (!volume.name.empty() && application.users_of_volume(volume.name).size() > 1)
        names.insert(volume.name);
    }
  }
  return names;
}

// A volume begins empty, so it cannot be the project or a directory above it.
std::string advice_on_volume(const std::filesystem::path& file, const Application& application) {
  const std::filesystem::path directory = file.parent_path();
  if ((application.directory + "/").starts_with((directory / "").native())) {
    return "move it into a directory of its own, and name that in the `volumes` of both";
  }
  return fmt::format("give both volumes = [\"files:{}\"], which begins empty",
                     path_for_user(directory, application));
}

// Returns the store that has the run, if it lies within the project. Otherwise the result is empty.
std::string store_in_project(const Application& application, const std::filesystem::path& run) {
  std::string store;
  for (auto path = std::filesystem::weakly_canonical(run);
       path != application.directory && is_path_within(path.native(), application.directory);
       path = path.parent_path()) {
    if (is_store(path)) store = path;
  }
  return store;
}

// The store grows with each test, and has the files that earlier ones have written. A test runner
// that searched it would collect those, and no run would repeat. So an empty volume covers it.
void cover_store(const std::string& store, ServiceHost& host) {
  std::vector<std::string> paths;
  if (!host.image) paths.push_back(store);
  for (const VolumeMount& volume : host.volumes) {
    if (!volume.source.empty() && is_path_within(store, volume.source))
      paths.push_back(volume.path + store.substr(volume.source.size()));
  }
  for (const std::string& path : paths) {
    const auto overlaps = [&](const VolumeMount& other) {
      return is_path_within(other.path, path) ||
             (other.source.empty() && is_path_within(path, other.path));
    };
    if (std::ranges::none_of(host.volumes, overlaps))
      host.volumes.push_back({host.image ? "" : "<store>", path});
  }
}

}  // namespace

ServiceFiles::ServiceFiles(const Application& application, const std::filesystem::path& run_folder)
    : application_(application), store_(store_in_project(application, run_folder)) {
  for (const std::string& directory : application.shared_directories) {
    std::filesystem::create_directories(directory);
  }
  for (const std::string& name : shared_volumes_of(application)) {
    std::filesystem::create_directories(run_folder / "volumes" / name);
    shared_volumes_ = std::filesystem::canonical(run_folder / "volumes");
  }
}

void ServiceFiles::give_files(sandbox::Sandbox::Host& host) const {
  if (!application_.rules.has_private_files) return;
  sandbox::PrivateFiles files{application_.directory, application_.shared_directories};
  ServiceHost own = application_.hosts[host.index];
  const auto is_real = [&](const std::string& shared) {
    return is_path_within(store_, shared) || is_path_within(shared, store_);
  };
  if (!store_.empty() && std::ranges::none_of(files.shared, is_real)) cover_store(store_, own);
  for (const auto& [name, path, source, is_read_only] : own.volumes) {
    if (name.empty()) continue;
    const bool is_shared = application_.users_of_volume(name).size() > 1;
    files.volumes.push_back({path, is_shared ? fmt::format("{}/{}", shared_volumes_, name) : ""});
  }
  if (own.image) give_image(own, files);
  host.private_files = std::move(files);
}

std::string ServiceFiles::describe_missed_change(const sandbox::UnsharedFile& file) const {
  const bool is_read_by_step = file.reader == step_host;
  const ServiceHost& service = application_.hosts[is_read_by_step ? file.writer : file.reader];
  const std::string_view role = service.is_job ? "job" : "service";
  const std::string path = path_for_user(file.path, application_);
  const std::string event = is_read_by_step
                                ? fmt::format("A step used {} after the {} {} had changed it", path,
                                              role, service.service)
                                : fmt::format("The {} {} used {} after a step had changed it", role,
                                              service.service, path);
  return fmt::format(
      "{}. Each host has private files, so {} would not see that change, and the test was ended.\n"
      "  To share the file, {}. The volumes of the steps stand in the table [steps], and a "
      "`prepare` can fill one. If a build writes the file, run that build once outside bruit "
      "instead.",
      event, is_read_by_step ? "the step" : service.service,
      advice_on_volume(file.path, application_));
}

PrivateFilesRecord ServiceFiles::record(const sandbox::Tracer& tracer) const {
  if (!application_.rules.has_private_files) return {};
  return {.are_private = true,
          .unshared = describe_unshared(tracer),
          .cold_caches = describe_cold_caches(tracer),
          .volumes = describe_volumes()};
}

std::vector<std::string> ServiceFiles::describe_volumes() const {
  std::vector<std::string> sentences;
  for (const std::string& name : shared_volumes_of(application_)) {
    sentences.push_back(
        fmt::format("No disk fault or power cut reaches the volume {}, because {} share it.", name,
                    enumerate(application_.users_of_volume(name))));
  }
  return sentences;
}

// Replicas are meant to have their own data under the same name. One path stands for its directory.
std::vector<std::string> ServiceFiles::describe_unshared(const sandbox::Tracer& tracer) const {
  const auto name_of = [&](std::uint32_t host) {
    return host == step_host ? "a step" : application_.hosts[host].service;
  };
  std::set<std::filesystem::path> directories;
  std::vector<std::string> sentences;
  if (tracer.missed_change()) return sentences;  // The end of the test has said enough.
  for (const auto& [path, writer, reader] : tracer.unshared_files()) {
    const std::filesystem::path directory = std::filesystem::path(path).parent_path();
    if (name_of(writer) == name_of(reader) || sentences.size() == unshared_paths_max ||
        !directories.insert(directory).second) {
      continue;
    }
    std::string remedy = advice_on_volume(path, application_);
    if (application_.hosts[writer].is_job && reader != step_host) {
      remedy += fmt::format(", or run that job's command as the `prepare` of {}", name_of(reader));
    }
    sentences.push_back(fmt::format(
        "Each host has private files, so {} cannot see what {} wrote to {}. If they must share "
        "that, {}.",
        name_of(reader), name_of(writer), path_for_user(path, application_), remedy));
  }
  return sentences;
}

// Python's official images have no compiled modules, which can triple the time of a start.
std::string ServiceFiles::describe_cold_image(std::uint32_t host,
                                              const sandbox::Tracer& tracer) const {
  const std::vector<std::string> modules = tracer.uncompiled_modules(host);
  if (modules.size() < cold_cache_files_min) return {};
  return fmt::format(
      "{} compiled {} modules, such as {}. Every test repeats that work. To save the time, compile "
      "them when you build the image {}: RUN {}",
      host == step_host ? "A step" : application_.hosts[host].service, modules.size(),
      excerpt(modules.front()), excerpt(application_.hosts[host].image.value().name),
      "python3 -c \"import compileall; compileall.compile_path(maxlevels=9, quiet=2)\"");
}

std::string ServiceFiles::describe_cold_host(std::uint32_t host,
                                             const sandbox::Tracer& tracer) const {
  if (application_.hosts[host].image) return describe_cold_image(host, tracer);
  if (!application_.hosts[host].prepare.empty()) return {};  // It may have filled the caches.
  std::vector<std::string> names;
  for (const sandbox::WrittenFile& file : tracer.written_files(host)) {
    if (file.is_cache && file.is_new) names.push_back(file.name);
  }
  const bool has_written = names.size() >= cold_cache_files_min;
  if (!has_written) names = tracer.uncompiled_modules(host);
  if (names.size() < cold_cache_files_min) return {};
  return fmt::format(
      "{} {} {} {}, such as {}. Private files are discarded, so every test repeats that work. To "
      "save the time, run {} once outside bruit.",
      host == step_host ? "The steps" : application_.hosts[host].service,
      has_written ? "wrote" : "compiled", names.size(), has_written ? "cache files" : "modules",
      excerpt(names.front()), host == step_host ? "their build" : "the program");
}

std::string ServiceFiles::describe_cold_caches(const sandbox::Tracer& tracer) const {
  for (std::uint32_t host = 0; host < application_.hosts.size(); ++host) {
    if (std::string text = describe_cold_host(host, tracer); !text.empty()) return text;
  }
  return {};
}

}  // namespace bruit::workbench
