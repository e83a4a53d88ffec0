#include "bruit/agent/server/order/footprint.h"

#include <functional>

namespace bruit::agent {

KeyHash hash_of_key(std::string_view key) { return std::hash<std::string_view>{}(key) | 1; }

void Footprint::add(const Command& command, Arguments arguments) {
  writes = writes || command.writes != Command::Writes::nothing;
  uses_data =
      uses_data || writes || command.needs_all_keys || command.streams != StreamAccess::none;
  if (command.writes != Command::Writes::keys) return;
  const bool is_plain =
      command.name == "set" ? arguments.size() == command.arguments_min : command.name == "mset";
  needs_first_sync = needs_first_sync || !is_plain;
  if (command.keys.step == 0) keys.push_back(every_key);
  command.keys.for_each(arguments,
                        [this](std::string_view key) { keys.push_back(hash_of_key(key)); });
}

}  // namespace bruit::agent
