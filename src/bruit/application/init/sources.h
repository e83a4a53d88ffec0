// The files from which `bruit init` makes a draft. The functions throw std::invalid_argument, whose
// text names the file.
#pragma once

#include <filesystem>
#include <vector>

#include "bruit/application/init/draft.h"

namespace bruit::application {

// Each file overrides those before it. The project is the directory of the first.
ApplicationDraft read_compose_files(const std::vector<std::filesystem::path>& files,
                                    bool uses_images);
// The project is the directory of the file.
ApplicationDraft read_procfile(const std::filesystem::path& file);

}  // namespace bruit::application
