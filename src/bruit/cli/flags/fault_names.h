// The names of faults in --nemesis, --faults and --kinds, and the help of those flags. All of it
// follows from the table in workbench/faults/fault_kinds.h. Errors are CLI::ValidationError.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/planning/search_request.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::cli {

struct NamedFault {
  workbench::FaultKind kind;
  workbench::FaultValue value{};
  bool is_optional = false;  // `chaos` or `all` named it, so nodes that cannot have it go without
};

// Spells the name in "Double = 0.1" as the table does. An unknown name is only put in lower case.
std::string with_standard_fault_name(const std::string& text);

// The faults that the words of `flag`, which is --faults or --nemesis, select.
std::vector<NamedFault> parse_random_faults(const std::string& flag,
                                            std::span<const std::string> words);
// Whether the cluster has the peers and the journals that the kind needs.
bool can_occur(const workbench::FaultRow& row, const workbench::TestOptions& options);
// Prints a note if a fault that the options select does not occur with their seed.
void note_absent_faults(const workbench::TestOptions& options);

// What the words of the --kinds of `hunt` stand for.
std::vector<workbench::NamedKinds> parse_hunted_faults(std::span<const std::string> words);

// Says why `command` does not generate a kind, and what injects it instead.
std::string why_not_generated(workbench::FaultKind kind, std::string_view command);
// Tells the user once that `command` injects `instead` for a kind.
void note_substitute(workbench::FaultKind kind, std::string_view instead, std::string_view command);

std::string faults_help();
// The names for which --nemesis has Jepsen's distribution, as CLI11 lists the choices of a flag.
std::string nemesis_choices();
// The same for the words that --faults, and the --kinds of `hunt`, accept.
std::string faults_choices();
std::string hunted_faults_choices();
std::string hunted_faults_help();

}  // namespace bruit::cli
