// The rules that lead from a request to the plan of a search. They are pure functions, and throw
// FlagError for a request that contradicts itself.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/search/hunt_plan.h"
#include "bruit/search/jobs/program_settings.h"
#include "bruit/search/planning/search_request.h"

namespace bruit::workbench {

// The plan has no virtual time until choose_time() has given it that.
HuntPlan plan_search(const SearchRequest& request);

// Uses virtual time if the request allows it and the machine has no `obstacle` to it.
void choose_time(const SearchRequest& request, const std::optional<std::string>& obstacle,
                 HuntPlan& plan);

// The request is not that of a strategy.
ProgramSettings settings_of(const SearchRequest& request, const HuntPlan& plan);

// The kinds of these words, in their order.
std::vector<FaultKind> kinds_named(std::span<const NamedKinds> words, bool has_virtual_time);
// Those of a search in nodes or servers whose request names none.
std::vector<FaultKind> default_hunted_faults(bool has_server);
// Whether an application without services can have this kind of fault.
bool can_strike_command(FaultKind kind);

}  // namespace bruit::workbench
