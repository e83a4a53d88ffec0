// The TOML file of `bruit-agent run --config`.
#pragma once

#include <string>

#include "bruit/agent/program/settings.h"

namespace bruit::agent {

// Keys may have underscores in place of dashes. Paths are returned as they are written.
// Throws UsageError, also for an unknown key.
SettingValues read_config_file(const std::string& path);

}  // namespace bruit::agent
