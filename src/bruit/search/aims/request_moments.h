// The moments of an application's pilot at which an HTTP request can race or be refused.
#pragma once

#include <string>
#include <vector>

#include "bruit/search/aims/pilot.h"

namespace bruit::workbench {

// Adds the sites of the places `request`, `pair` and `call`, and sets Pilot::unraced. `names` has
// the services by host, including those that no fault strikes.
void add_request_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names);

}  // namespace bruit::workbench
