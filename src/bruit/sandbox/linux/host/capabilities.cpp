#include "bruit/sandbox/capabilities.h"

#include <linux/capability.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <string_view>
#include <utility>

namespace bruit::sandbox {

std::vector<std::string> capabilities_that_root_lacks() {
  constexpr auto needed =
      std::to_array<std::pair<unsigned, std::string_view>>({{CAP_SYS_ADMIN, "SYS_ADMIN"},
                                                            {CAP_SYS_PTRACE, "SYS_PTRACE"},
                                                            {CAP_CHOWN, "CHOWN"},
                                                            {CAP_DAC_OVERRIDE, "DAC_OVERRIDE"},
                                                            {CAP_FOWNER, "FOWNER"},
                                                            {CAP_KILL, "KILL"},
                                                            {CAP_SETGID, "SETGID"},
                                                            {CAP_SETUID, "SETUID"}});
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> sets{};
  std::vector<std::string> missing;
  if (::geteuid() != 0 || ::syscall(SYS_capget, &header, sets.data()) != 0) return missing;
  for (const auto& [number, name] : needed) {
    if ((sets.at(CAP_TO_INDEX(number)).effective & CAP_TO_MASK(number)) == 0)
      missing.emplace_back(name);
  }
  return missing;
}

}  // namespace bruit::sandbox
