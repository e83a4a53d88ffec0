// The steps by which a child process builds the mounts of a View.
//
// An ordinary user cannot lay an overlay over a directory that has a mount below it, such as the
// root. So the new root is a tmpfs. Each largest tree without mounts gets an overlay, and the
// directories above those trees are rebuilt. Where Linux allows it, the project gets one overlay
// all the same, with those of its mounts on top. Each upper layer lies in that tmpfs at its own
// path, so one tree has all that the host has written. The child ends with that tree as its working
// directory.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/host/namespace_set.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {

struct ViewPlan {
  std::vector<NamespaceStep> steps;
  // The mount points. Each has an overlay, unless Linux refuses that and it is read-only instead.
  std::vector<std::string> trees;
  // Those of them that are mounts only because a mount lies beside them in the project.
  std::set<std::string> split_trees;
  bool has_foreign_directories = false;  // as in View
  // The regular files with which an upper layer begins, such as those of the project that lie
  // beside a mount.
  std::vector<std::string> copies;
  // Only an image has these: the files of /etc that describe its network. Each is a mount point.
  std::vector<std::string> network_files;
  std::vector<std::string> filled_volumes;  // the shared ones that have got the image's files
  // Only an image has these: the upper layers that are not part of that one tree.
  struct Layer {
    std::string top;    // its mount point
    std::string upper;  // It begins with a slash, and is relative to that tree.
  };
  std::vector<Layer> layers;  // sorted
};

// `host` has private files. Its two directories, unless they are empty, appear at the same paths as
// in Namespaces.
ViewPlan plan_view(const Sandbox::Host& host);

// Whether the process with this uid_map is in a user namespace. Safe between fork() and exec().
bool has_user_namespace(const char* uid_map);

}  // namespace bruit::sandbox
