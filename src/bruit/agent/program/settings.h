// The settings of `bruit-agent run`, from flags, the environment and a TOML file.
#pragma once

#include <map>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/server/config.h"

namespace bruit::agent {

// The user's arguments or configuration are invalid.
class UsageError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

inline constexpr std::string_view default_socket = "/run/bruit-agent/agent.sock";
inline constexpr const char* config_variable = "BRUIT_AGENT_CONFIG";

// `name` is the flag without its dashes and the key in the file. In upper case, with underscores
// and after BRUIT_AGENT_, it is the environment variable.
struct Setting {
  std::string_view name;
  std::string_view group;
  std::string_view value_name;
  std::string_view default_value;
  std::string_view description;
  void (*apply)(Config&, const std::string&);  // Throws std::invalid_argument.
  std::string_view alias{};                    // It works wherever `name` does.

  bool is_repeatable() const { return name == "join"; }
  // Its flag needs no value.
  bool is_switch() const { return value_name.empty(); }
  bool is_path() const { return value_name == "FILE" || value_name == "DIR"; }
};

std::span<const Setting> all_settings();

// Returns the names in `environment` that begin with BRUIT_AGENT_, in any case, and have no effect.
std::vector<std::string> unknown_variables(const char* const* environment);

// The values of each setting that a source gives.
using SettingValues = std::map<std::string_view, std::vector<std::string>>;

// A flag overrides the environment, which overrides the file. `file` may be empty. Throws
// UsageError.
Config load_config(const SettingValues& flags, const std::string& file);

}  // namespace bruit::agent
