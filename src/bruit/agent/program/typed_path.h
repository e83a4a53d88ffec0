// Paths as people type them where no shell expands them: in a file, a variable or --flag=VALUE.
#pragma once

#include <filesystem>
#include <string>

namespace bruit::agent {

// Returns `typed` with a leading ~ replaced by $HOME, or else relative to `base`. Throws
// std::invalid_argument for what only looks like a path: -, ~user, $NAME or %NAME.
std::string expand_path(const std::string& typed, const std::filesystem::path& base = {});

}  // namespace bruit::agent
