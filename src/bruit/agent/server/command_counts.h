// CommandCounts: how often clients have sent each command, and how often the agent has refused it.
//
// Frameworks often swallow an error, so the log also gets the first refusal of each kind.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>

#include "bruit/agent/server/command.h"

namespace bruit::agent {

class CommandCounts {
 public:
  struct Count {
    std::uint64_t calls = 0, refusals = 0;
    // They add up to `refusals`. The causes need no escaping, and their number is bounded.
    std::map<std::string, std::uint64_t> by_cause;
  };
  // The names are in lower case and need no escaping. Their number is bounded.
  using ByName = std::map<std::string, Count, std::less<>>;

  void count_call(const Command& command) { ++entry_of(command).second.calls; }
  void count_refusal(const Command& command, std::string_view error) {
    refuse(entry_of(command), error);
  }
  // Counts a call and a refusal of a command that the table lacks.
  void count_unknown(std::string_view name, bool is_authenticated);
  // The same for a request whose command is not known, because it was too large to parse.
  void count_unparsed(std::string_view error);

  const ByName& by_name() const { return by_name_; }

 private:
  ByName::value_type& entry_of(const Command& command);
  void refuse(ByName::value_type& entry, std::string_view error);

  ByName by_name_;
  std::unordered_map<const Command*, ByName::value_type*> by_command_;
  std::size_t unexpected_names_ = 0;
  std::set<std::string> logged_;  // a name, a cause and the start of an error
};

}  // namespace bruit::agent
