#include "bruit/application/init/volume_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "bruit/application/file/application_directories.h"
#include "bruit/application/images/image_mounts.h"
#include "bruit/basics/excerpt.h"

namespace bruit::application {

void VolumePlan::add_users(const std::vector<ComposeMount>& mounts, std::uint32_t replicas) {
  for (const ComposeMount& mount : mounts) users_[mount.source] += replicas;
}

bool VolumePlan::is_shared(const ComposeMount& mount) const {
  return !mount.source.empty() && users_.contains(mount.source) && users_.at(mount.source) > 1;
}

bool VolumePlan::has_contents(const std::string& path) const {
  std::error_code error;
  const std::filesystem::directory_iterator entries(draft_.directory / path, error);
  if (error) return std::filesystem::exists(draft_.directory / path, error);
  return std::any_of(begin(entries), end(entries), [](const auto& entry) {
    const std::string name = entry.path().filename();
    return name != ".keep" && name != ".gitkeep" && name != ".gitignore";
  });
}

bool VolumePlan::replaces(const ComposeMount& mount) const {
  const bool may_be_file = mount.is_file || std::filesystem::path(mount.source).has_extension();
  return mount.is_bind && is_shared(mount) && !may_be_file && !has_contents(mount.source);
}

void VolumePlan::list_unshared(const ComposeMount& mount) {
  if (!is_shared(mount) || mount.is_read_only || !listed_.insert(mount.source).second) return;
  draft_.left_out.push_back(fmt::format(
      "The sharing of the mount {}, in which each service sees only its own changes. If one writes "
      "files for another, name their directory in the `volumes` of both.",
      workbench::excerpt(mount.source)));
}

// Docker fills a new volume from the image. An empty one would hide the sources or the packages
// that take the place of that image here.
std::string VolumePlan::name_for(const ComposeMount& mount, const std::string& path) {
  if (!mount.is_bind) {
    const bool is_of_system = path.starts_with("/usr/") || path.starts_with("/etc/");
    if ((path.starts_with('/') && !is_of_system) || !has_contents(path)) return mount.source;
    if (!is_shared(mount)) return {};
    if (is_of_system) throw std::invalid_argument("has files of this machine");
    if (listed_.insert(mount.source).second) {
      draft_.guesses.push_back(
          fmt::format("The volume {} begins empty, and so hides the files in {}. If the services "
                      "need those, move the volume's data to another directory.",
                      workbench::excerpt(mount.source), workbench::excerpt(path)));
    }
    return mount.source;
  }
  if (!replaces(mount)) {
    list_unshared(mount);
    return {};
  }
  const auto [known, is_new] =
      names_.emplace(mount.source, fmt::format("mount-{}", names_.size() + 1));
  if (is_new) {
    draft_.guesses.push_back(
        fmt::format("{} is the volume {}, because several services mount it and it is empty.",
                    workbench::excerpt(mount.source), known->second));
  }
  return known->second;
}

void VolumePlan::place(const std::vector<ComposeMount>& mounts, Container& container,
                       ServiceDraft& service) {
  std::vector<std::string> taken;
  for (const ComposeMount& mount : mounts) {
    const std::string path =
        (container.local_directory() / container.with_local_paths(mount.target)).lexically_normal();
    try {
      if (const std::string name = name_for(mount, path); !name.empty()) {
        if (std::ranges::contains(service.volumes, name, &workbench::VolumeMount::name)) {
          throw std::invalid_argument("is its second path");
        }
        taken.push_back(
            resolve_volume_path(path, std::filesystem::canonical(draft_.directory), taken));
        service.volumes.push_back(parse_volume(fmt::format("{}:{}", name, path)));
        continue;
      }
    } catch (const std::invalid_argument& error) {
      const std::string_view why = error.what();
      draft_.left_out.push_back(fmt::format(
          "{}: the volume {} at {}, which {}. The service has a directory of its own there.",
          service.name, workbench::excerpt(mount.source), workbench::excerpt(mount.target),
          why.substr(0, why.find(". "))));
    }
    if (!mount.is_bind) container.volumes.push_back(mount.target);
  }
}

// Compose creates the missing source of a bind mount as an empty directory.
workbench::VolumeMount VolumePlan::volume_in_image(const ComposeMount& mount,
                                                   const ServiceDraft& service) {
  workbench::VolumeMount volume{.name = mount.is_bind ? name_for(mount, {}) : mount.source,
                                .path = mount.target,
                                .is_read_only = mount.is_read_only};
  std::error_code ignored;
  const bool is_new_directory = !mount.is_file &&
                                !std::filesystem::path(mount.source).has_extension() &&
                                !std::filesystem::exists(draft_.directory / mount.source, ignored);
  if (mount.is_bind && volume.name.empty() && is_new_directory) {
    draft_.guesses.push_back(
        fmt::format("{} has a directory of its own at {}, because {} does not exist.", service.name,
                    workbench::excerpt(mount.target), workbench::excerpt(mount.source)));
  } else if (mount.is_bind && volume.name.empty()) {
    const bool is_path = mount.source.find_first_of("./~") == 0;
    volume.source = is_path ? mount.source : "./" + mount.source;
    resolve_mount_source(volume.source, std::filesystem::canonical(draft_.directory));
  }
  volume = parse_image_volume(text_of_volume(volume));
  for (const workbench::VolumeMount& other : service.volumes) {
    if (other.path == volume.path) throw std::invalid_argument("another volume has too");
    if (other.name == volume.name && !volume.name.empty()) {
      throw std::invalid_argument("is its second path");
    }
  }
  return volume;
}

void VolumePlan::place_in_image(const std::vector<ComposeMount>& mounts, ServiceDraft& service) {
  for (const ComposeMount& mount : mounts) {
    try {
      service.volumes.push_back(volume_in_image(mount, service));
    } catch (const std::invalid_argument& error) {
      const std::string_view why = error.what();
      draft_.left_out.push_back(fmt::format(
          "{}: the mount of {} at {}, which {}.", service.name, workbench::excerpt(mount.source),
          workbench::excerpt(mount.target), why.substr(0, why.find(". "))));
    }
  }
}

void VolumePlan::leave_out(const std::vector<ComposeMount>& mounts, const std::string& service) {
  for (const ComposeMount& mount : mounts) {
    if (mount.is_bind || !is_shared(mount)) continue;
    draft_.left_out.push_back(
        fmt::format("{}: the volume {}. It does not share that with other services.",
                    workbench::excerpt(service), workbench::excerpt(mount.source)));
  }
}

}  // namespace bruit::application
