#include "bruit/workbench/nodes/applications/image_hosts.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/basics/excerpt.h"
#include "bruit/core/check.h"

namespace bruit::workbench {
namespace {

// A shared directory is real wherever a mount shows it.
void add_mounts_of_source(const VolumeMount& volume, const std::vector<std::string>& shared,
                          std::vector<sandbox::Image::Mount>& mounts) {
  using Kind = sandbox::Image::Mount::Kind;
  const bool is_real = std::ranges::any_of(
      shared, [&](const std::string& each) { return is_path_within(volume.source, each); });
  mounts.push_back(
      {volume.path, is_real ? Kind::real : Kind::copy, volume.source, volume.is_read_only});
  if (is_real || volume.is_read_only) return;
  for (const std::string& each : shared) {
    if (!is_path_within(each, volume.source)) continue;
    mounts.push_back({volume.path + each.substr(volume.source.size()), Kind::real, each});
  }
}

}  // namespace

bool is_path_within(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory + "/");
}

void give_image(const ServiceHost& host, sandbox::PrivateFiles& files) {
  using Mount = sandbox::Image::Mount;
  BRUIT_CHECK(host.image && !host.image->digest.empty());
  std::vector<Mount>& mounts = files.image.emplace(host.image.value().files).mounts;
  for (const VolumeMount& volume : host.volumes) {
    const auto named = std::ranges::find(files.volumes, volume.path, &sandbox::Volume::path);
    if (!volume.source.empty()) {
      add_mounts_of_source(volume, files.shared, mounts);
    } else if (named != files.volumes.end() && !named->source.empty()) {
      mounts.push_back(
          {volume.path, Mount::Kind::shared_volume, named->source, volume.is_read_only});
    } else {
      mounts.push_back({.target = volume.path, .is_read_only = volume.is_read_only});
    }
  }
  // The volumes are sorted, so one that the file names comes after a shared directory at its path.
  std::ranges::reverse(mounts);
  std::ranges::stable_sort(mounts, {}, &Mount::target);
  mounts.erase(std::ranges::unique(mounts, {}, &Mount::target).begin(), mounts.end());
}

void enter_image(const ServiceHost& host, sandbox::Sandbox::Options& sandbox) {
  const auto name_of = [](std::string_view each) { return each.substr(0, each.find('=')); };
  const HostImage& image = host.image.value();
  std::vector<std::string> defaults = image.environment;
  defaults.push_back("HOSTNAME=" + host.name);
  for (const std::string& variable : defaults) {
    if (std::ranges::count(sandbox.environment, name_of(variable), name_of) > 0) continue;
    sandbox.environment.push_back(variable);
  }
  sandbox.directory = image.files.directory;
}

std::string describe_failed_start(const ServiceHost& host, const std::runtime_error& error) {
  const auto* const of_execution = dynamic_cast<const std::system_error*>(&error);
  if (!host.image || of_execution == nullptr ||
      of_execution->code() != std::errc::no_such_file_or_directory) {
    return error.what();
  }
  return fmt::format(
      "{}. The image {} lacks that program or its interpreter, or it is a script with CRLF line "
      "ends. The steps and a `prepare` need /bin/sh. A `healthcheck` that is one text needs the "
      "image's SHELL, or else /bin/sh",
      fit_to_show(error.what()), excerpt(host.image->name));
}

}  // namespace bruit::workbench
