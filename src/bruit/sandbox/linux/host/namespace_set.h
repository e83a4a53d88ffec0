// NamespaceSet: namespaces that a child process has prepared, and that outlive it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {

// It runs between fork() and exit, so it must not allocate memory.
struct NamespaceStep {
  std::string failure;        // "cannot mount /run"
  std::function<bool()> run;  // It leaves the cause of a failure in errno.
};

// The first step. `flags` has CLONE_NEWNS. A user without privileges also gets a user namespace, in
// which that user keeps its ids unless `is_root_inside` is set. No later mount reaches the rest of
// the system.
NamespaceStep unshare_step(int flags, bool is_root_inside = false);

// Whether bruit is root, and unshare_step() needs a user namespace all the same.
bool is_root_without_admin();

// The mode does not depend on the umask, because a server may run as another user. Only root can
// give the directory to another owner. A directory that exists stays as it is.
bool make_directory(const char* path, mode_t mode, uid_t user = -1, gid_t group = -1);

class NamespaceSet {
 public:
  NamespaceSet() = default;
  // `inspect` gets the child's directory in /proc once all steps have run. Throws
  // std::runtime_error if a step fails.
  explicit NamespaceSet(const std::vector<NamespaceStep>& steps,
                        const std::function<void(const std::string&)>& inspect = {});

  // Moves the calling process into them. Safe between fork() and exec().
  bool enter() const;

 private:
  std::vector<Descriptor> namespaces_;  // in the order in which they must be entered
};

}  // namespace bruit::sandbox
