// The files of /etc and /proc that a host of the virtual network has in place of the real ones.
// They make the hosts' names resolve, and hide the measurements of the real machine, which servers
// send to each other.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

inline constexpr std::array<std::string_view, 6> files_of_etc{
    "/etc/hosts",       "/etc/host.conf", "/etc/nsswitch.conf",
    "/etc/resolv.conf", "/etc/hostname",  "/etc/mtab"};

// The contents of one of those. For any other path, it returns nothing.
std::optional<std::string> file_of_etc(const Machine& machine, const std::string& path);

// The contents of the file at this absolute path; nothing if the real file is to be used.
std::optional<std::string> system_file(Machine& machine, const Thread& thread,
                                       const std::string& path);

}  // namespace bruit::sandbox
