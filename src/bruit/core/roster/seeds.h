// Seeds: the addresses through which a node joins, and the members to which they lead (V4).
//
// A name with several addresses stands for all of them. Any other seed stands for itself. These
// are the *targets*.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/roster/roster.h"

namespace bruit::core::roster {

class Seeds {
 public:
  struct Findings {
    std::vector<NodeId> members{};      // the other present members to which targets lead
    std::vector<std::string> silent{};  // the targets that lead to no present member
    bool lead_only_to_self = false;     // and there is at least one
  };

  // A seed that equals `own_address` is never dialled.
  Seeds(std::span<const std::string> seeds, const std::string& own_address);

  // Notes the result of a lookup. Returns whether the targets have changed.
  bool resolved(std::string_view seed, std::span<const std::string> addresses);
  void reached(std::string_view address, NodeId peer, const Roster& roster);
  void reached_self(std::string_view address);

  bool are_all_self() const;
  // `records` are those of the roster.
  Findings findings(std::span<const Record> records, NodeId self) const;
  // The seeds, and those addresses of names that are silent.
  std::set<std::string, std::less<>> to_dial(std::span<const Record> records) const;

 private:
  struct Target {
    std::set<NodeId> members{};  // that dials have reached there
    bool is_self = false;
  };
  using Targets = std::map<std::string, Target, std::less<>>;

  static bool leads_to(const Targets::value_type& target, const Record& record);
  static bool is_silent(const Targets::value_type& target, std::span<const Record> records);

  std::string own_address_;
  std::map<std::string, std::set<std::string>, std::less<>> seeds_;  // with their targets
  Targets targets_;
};

}  // namespace bruit::core::roster
