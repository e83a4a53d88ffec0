#include "bruit/workbench/nodes/applications/service_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <vector>

#include "bruit/workbench/basics/excerpt.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t unshared_paths_max = 5;
// Fewer files take less time to compile than a test takes to start.
constexpr std::size_t cold_cache_files_min = 20;

// A file of the project keeps its place below `project`, and likewise for `home` and `root`.
std::filesystem::path place_of_kept_file(const std::string& name) {
  const std::size_t slash = name.find('/');
  const char* const top = slash == 0 ? "root" : name.front() == '.' ? "project" : "home";
  return top + name.substr(slash);
}

}  // namespace

ServiceFiles::ServiceFiles(const Application& application,
                           const std::optional<std::string>& why_no_namespaces)
    : application_(application) {
  for (const std::string& directory : application.shared_directories) {
    std::filesystem::create_directories(directory);
  }
  if (!application.rules.wants_private_files || application.is_command()) return;
  const platform::PrivateFiles files{application.directory, application.shared_directories};
  const auto obstacle =
      why_no_namespaces ? why_no_namespaces : platform::private_files_obstacle(files);
  if (!obstacle) {
    files_ = files;
    return;
  }
  why_shared_ = fmt::format(
      "The services have no private files, because {}. What they write outside $BRUIT_DIR is real, "
      "and no disk fault reaches it. To allow private files, see \"Private files in CI\" in "
      "docs/workbench/continuous-integration.md. To do without them, add files = \"shared\" to the "
      "application's file.",
      fit_to_show(*obstacle));
}

PrivateFilesRecord ServiceFiles::record(const platform::Tracer& tracer) const {
  if (!files_) return {.why_shared = why_shared_};
  return {.are_private = true,
          .unshared = describe_unshared(tracer),
          .cold_caches = describe_cold_caches(tracer)};
}

// Replicas are meant to have their own data under the same name. One path stands for its directory.
std::vector<std::string> ServiceFiles::describe_unshared(const platform::Tracer& tracer) const {
  const auto shown = [&](const std::filesystem::path& path) {
    const std::filesystem::path relative = path.lexically_relative(application_.directory);
    return excerpt((relative.empty() || *relative.begin() == ".." ? path : relative).string());
  };
  const auto name_of = [&](std::uint32_t host) {
    return host == step_host ? "a step" : application_.hosts[host].service;
  };
  std::set<std::filesystem::path> directories;
  std::vector<std::string> sentences;
  for (const auto& [path, writer, reader] : tracer.unshared_files()) {
    const std::filesystem::path directory = std::filesystem::path(path).parent_path();
    if (name_of(writer) == name_of(reader) || sentences.size() == unshared_paths_max ||
        !directories.insert(directory).second) {
      continue;
    }
    sentences.push_back(fmt::format(
        "Each service has private files, so {} {} what {} wrote to {}. If they must share that, "
        "add shared = [\"{}\"] to the application's file.",
        name_of(reader), writer == step_host ? "may not see" : "cannot see", name_of(writer),
        shown(path), shown(directory)));
  }
  return sentences;
}

std::string ServiceFiles::describe_cold_caches(const platform::Tracer& tracer) const {
  for (std::uint32_t host = step_host + 1; host < application_.hosts.size(); ++host) {
    if (!application_.hosts[host].prepare.empty()) continue;  // It may have filled the caches.
    std::vector<std::string> names;
    for (const platform::WrittenFile& file : tracer.written_files(host)) {
      if (file.is_cache) names.push_back(file.name);
    }
    const bool has_written = names.size() >= cold_cache_files_min;
    if (!has_written) names = tracer.uncompiled_modules(host);
    if (names.size() < cold_cache_files_min) continue;
    return fmt::format(
        "{} {} {} {}, such as {}. Private files are discarded, so every test repeats that work. To "
        "save the time, run the program once without bruit.",
        application_.hosts[host].service, has_written ? "wrote" : "compiled", names.size(),
        has_written ? "files of caches" : "modules", excerpt(names.front()));
  }
  return {};
}

void ServiceFiles::keep(const platform::Tracer& tracer, const std::filesystem::path& folder) const {
  for (std::uint32_t host = step_host + 1; host < application_.hosts.size(); ++host) {
    std::vector<platform::WrittenFile> files = tracer.written_files(host);
    std::ranges::stable_sort(files, {}, &platform::WrittenFile::size);
    const std::filesystem::path top = folder / (application_.hosts[host].name + ".written");
    std::uint64_t bytes = 0;
    for (const platform::WrittenFile& file : files) {
      if (file.is_cache) continue;
      const bool fits = (bytes += file.size) <= kept_bytes_max;
      const std::filesystem::path copy = top / place_of_kept_file(file.name);
      std::error_code ignored;
      std::filesystem::create_directories(fits ? copy.parent_path() : top, ignored);
      if (fits) {
        std::filesystem::copy_file(file.source, copy, ignored);
      } else {
        std::ofstream(top / "omitted.txt", std::ios::app) << file.name << '\n';
      }
    }
  }
}

}  // namespace bruit::workbench
