// The calls that open or examine one of a host's own files of /etc and /proc (host/system_files.h).
//
// A program that opens one gets a file in memory. stat() of the path and fstat() of that file show
// the same identity and size, because `cp` and `tar` compare them. A file of /etc that the host has
// written or mounted is a real file instead, as are the three that describe the network of an
// image.
#pragma once

#include <sys/stat.h>

#include <optional>
#include <string>

#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// The first three return nothing for any other file.
std::optional<Next> open_system_file(Machine& machine, Thread& thread);
// For stat(), lstat(), newfstatat() and statx(), which name `path`.
std::optional<Next> examine_system_file(Machine& machine, Thread& thread, const GuestPath& path);
// What a program sees in place of the status of the file in memory with this id.
std::optional<struct stat> status_of_open_system_file(const Machine& machine, FileId id);

// For a call that opens a file. A change must begin with the contents that the host has seen, so
// this writes them to its private files. It always leaves the call to the next rule.
std::optional<Next> before_change_of_system_file(Machine& machine, Thread& thread);

}  // namespace bruit::sandbox
