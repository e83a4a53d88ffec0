// What a run keeps of the private files of a host.
#pragma once

#include <filesystem>
#include <vector>

#include "bruit/sandbox/private_files.h"

namespace bruit::workbench {

// Copies the new files below `top`, apart from caches. A file that existed before may hold a secret
// that no program has written, so `top`/changed.txt only lists it. Errors are ignored.
void keep_written_files(std::vector<sandbox::WrittenFile> files, const std::filesystem::path& top);

}  // namespace bruit::workbench
