// The hashes of a project's files, in the little room that a finding has for them.
//
// They only let a replay say what has changed, but a project can read thousands of files. So one
// hash may stand for all files below a directory. Its name then ends in a slash, and "./" is the
// whole project.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "bruit/basics/file_hashes.h"

namespace bruit::workbench {

// Returns `files` if their lines in a finding have at most `bytes_max`. Otherwise the directories
// of installed packages are folded, and then the largest of the others. One entry always remains.
FileHashes fold_files(const FileHashes& files, std::size_t bytes_max);

// The entries of `folded` that `files` contradicts. A directory differs too if other files of it
// were read, and does not differ if none was.
std::vector<std::string> changed_entries(const FileHashes& folded, const FileHashes& files);

}  // namespace bruit::workbench
