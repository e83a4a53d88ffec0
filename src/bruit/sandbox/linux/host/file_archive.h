// The files of a host in one file, from which the hosts of other tests start.
//
// It has directories, regular files, links and named pipes, with their modes, owners and times of
// modification. Hard links become copies. Only the build that wrote an archive reads it.
#pragma once

#include <set>
#include <string>

#include "bruit/sandbox/linux/host/file_times.h"
#include "bruit/sandbox/linux/view/view.h"

namespace bruit::sandbox {

// `directory` is the host's own, and `view` is null unless it has private files. No program of the
// host runs meanwhile. Both throw std::runtime_error.
void pack_files(const std::string& archive, const std::string& directory, const View* view,
                FileTimes& times);
// Returns the regular files in the view. spare_files.h explains the flag.
std::set<FileId> unpack_files(const std::string& archive, const std::string& directory,
                              const View* view, bool uses_spare_files = false);

}  // namespace bruit::sandbox
