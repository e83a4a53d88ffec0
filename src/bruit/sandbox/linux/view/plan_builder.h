// PlanBuilder: the steps that the plan for the machine's files and the plan for an image share.
#pragma once

#include <sys/stat.h>

#include <functional>
#include <memory>
#include <string>

#include "bruit/sandbox/linux/view/view_plan.h"

namespace bruit::sandbox {

// The child mounts a tmpfs over /run, and works there.
inline constexpr const char* upper_tree = "/run/changes";
inline constexpr const char* new_root = "/run/root";
inline constexpr const char* whiteout_file = "/run/whiteout";
inline constexpr mode_t usual_directory_mode = 0755;

// These two are safe between fork() and exec(), as is OverlayMount::mount().
bool bind_read_only(const char* from, const char* to);
// An opaque directory of the upper layer hides the lower one.
bool make_opaque(const char* directory);

struct OverlayMount {
  // A user namespace never allows a directory of the lower layer to be renamed.
  OverlayMount(const std::string& lower, const std::string& upper, std::string work_directory,
               std::string mount_point, bool lets_root_rename = true);
  bool mount() const;

  std::string work, target, of_root, of_user;
};

class PlanBuilder {
 protected:
  using HeldDirectory = std::shared_ptr<int>;  // the child's descriptor

  void add(std::string failure, std::function<bool()> run);
  void make(const std::string& path, mode_t mode, uid_t user = -1, gid_t group = -1);
  // The child opens the directory now, because the tmpfs may hide its path. An empty path gives
  // null.
  HeldDirectory hold(const std::string& path);
  // `path` is that in the new root.
  void bind(const HeldDirectory& descriptor, const std::string& path);
  // Makes the path in the new root a mount point. No rename or link then crosses its border, and
  // the path itself can be neither replaced nor removed.
  void bind_to_itself(const std::string& path);
  // `from` is relative to `directory` unless that is null. `real` is the status of that file.
  void copy_file(const HeldDirectory& directory, const std::string& from, const std::string& to,
                 const struct stat& real);
  void create_root();
  // Adds the last step, which enters the new root.
  ViewPlan finish() &&;

  ViewPlan plan_;
};

}  // namespace bruit::sandbox
