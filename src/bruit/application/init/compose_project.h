// Which files make up a Compose project. The names and their order are those of compose-go's
// cli/options.go.
#pragma once

#include <filesystem>
#include <vector>

#include "bruit/application/init/project_files.h"

namespace bruit::application {

// The files that Compose would read in this directory, in their order: those of COMPOSE_FILE, or
// else a file with a usual name and an override file. It is empty if there is none. Throws
// std::invalid_argument if .env is invalid.
std::vector<std::filesystem::path> find_compose_files(const std::filesystem::path& directory);

// Lists the files of the project that are not among the draft's sources, and returns whether there
// are any.
bool list_unread_compose_files(const Interpolation& variables, ApplicationDraft& draft);

}  // namespace bruit::application
