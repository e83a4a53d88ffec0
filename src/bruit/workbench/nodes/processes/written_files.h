// What a run keeps of the files that its hosts have written. Errors are ignored.
#pragma once

#include <filesystem>
#include <vector>

#include "bruit/sandbox/private_files.h"
#include "bruit/workbench/options/secrets.h"

namespace bruit::workbench {

// Copies the new private files below `top`, apart from caches. A file that existed before may hold
// a secret that no program has written, so `top`/changed.txt only lists it. A core file has the
// whole environment, so `top`/omitted.txt lists that.
void keep_written_files(std::vector<sandbox::WrittenFile> files, const std::filesystem::path& top);

// Blanks the secrets in the contents and the names of all files below `top`. It removes the core
// files, and lists them in `top`/omitted.txt. No program may use the files any more.
void remove_secrets_below(const std::filesystem::path& top, const Secrets& secrets);

}  // namespace bruit::workbench
