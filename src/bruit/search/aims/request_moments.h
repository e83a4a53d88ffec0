// The moments of an application's pilot at which an HTTP request can race or be refused, or at
// which its reply can be held for an outage.
#pragma once

#include <string>
#include <vector>

#include "bruit/search/aims/pilot.h"

namespace bruit::workbench {

// Adds the sites of the places `request`, `burst`, `pair` and `call`, and sets Pilot::unraced.
// `names` has the services by host, including those that no fault strikes.
void add_request_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names);

// Adds the sites of the place `between` for the service of `host`. The crash strikes that host,
// unless another replica has got the request.
void add_between_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names, std::uint32_t host);

}  // namespace bruit::workbench
