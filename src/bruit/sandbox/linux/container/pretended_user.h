// PretendedUser: the users and groups that a process in an image believes to have.
//
// An ordinary user gets only one id in a user namespace, so for the kernel every such process is
// root. Each file appears to belong to whoever asks, and chown() has no effect. No owner is stored,
// so neither a power cut nor an archive of prepared files must restore one. No permission is
// denied.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <span>
#include <vector>

#include "bruit/sandbox/image.h"

namespace bruit::sandbox {

struct PretendedUser {
  using Triple = std::array<id_t, 3>;
  static constexpr std::size_t real = 0, effective = 1, saved = 2;  // the places in a Triple

  static PretendedUser of(const Image& image);

  bool is_privileged() const { return users[effective] == 0 || keeps_capabilities; }
  // Does what setuid(), setreuid() or setresuid() does with these one, two or three arguments, or
  // the same for the groups. Returns 0 or a negative error.
  long change(Triple PretendedUser::* kind, std::span<const id_t> arguments);
  // Sets the owner that it sees of any file.
  void own(uid_t& user, gid_t& group) const {
    user = users[effective];
    group = groups[effective];
  }

  Triple users{};
  Triple groups{};
  std::vector<gid_t> further_groups{};
  bool keeps_capabilities = false;  // It has set PR_SET_KEEPCAPS as root, and has not called exec.
};

}  // namespace bruit::sandbox
