// The moments of a pilot at which a segment can be late, a request can race, or the load can rest.
#pragma once

#include <string>
#include <vector>

#include "bruit/search/aims/pilot.h"

namespace bruit::workbench {

// `names` has the services by host, including those that no fault strikes.
void add_segment_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names);
// For an application.
void add_request_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names);
// The sites of the links that may close a connection have a peer. Only a test with a rest shows
// which of them do.
void add_rest_moments(Pilot& pilot, const Observations& seen,
                      const std::vector<std::string>& names);

}  // namespace bruit::workbench
