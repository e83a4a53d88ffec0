#include "bruit/sandbox/linux/container/pretended_user.h"

#include <algorithm>
#include <cerrno>

namespace bruit::sandbox {

PretendedUser PretendedUser::of(const Image& image) {
  const gid_t group = image.groups.front();
  return {{image.user, image.user, image.user}, {group, group, group}, image.groups};
}

// Servers check that they cannot become root again, so the errors matter too.
long PretendedUser::change(Triple PretendedUser::* kind, std::span<const id_t> arguments) {
  constexpr id_t unchanged = ~id_t{0};
  const Triple before = this->*kind;
  const bool is_single = arguments.size() == 1;
  Triple after = before;
  for (std::size_t index = 0; index < arguments.size(); ++index) {
    const id_t id = arguments[index];
    if (id == unchanged && is_single) return -EINVAL;
    if (id == unchanged) continue;
    if (!is_privileged() && !std::ranges::contains(before, id)) return -EPERM;
    after.at(is_single ? effective : index) = id;
  }
  if (is_single && is_privileged()) after.fill(after[effective]);
  if (arguments.size() == 2 &&
      (arguments[real] != unchanged ||
       (arguments[effective] != unchanged && after[effective] != before[real]))) {
    after[saved] = after[effective];
  }
  this->*kind = after;
  return 0;
}

}  // namespace bruit::sandbox
