// The moments of a pilot at which a segment can be late, or the load can rest.
#pragma once

#include <string>
#include <vector>

#include "bruit/search/aims/pilot.h"

namespace bruit::workbench {

// StrikeMoment::promise of a segment that may change places with one of another connection.
inline constexpr int promise_with_rival = 4;

std::vector<NumberedSegment> segments_of_load(const Pilot& pilot, const Observations& seen);
StrikeMoment moment_at(const NumberedSegment& segment, int promise);
// What the segments of one kind of statement, command or request have in common. Replies have none.
std::string kind_of_call(const PacketRecord& packet);

// `names` has the services by host, including those that no fault strikes.
void add_segment_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names);
// The sites of the links that may close a connection have a peer. Only a test with a rest shows
// which of them do.
void add_rest_moments(Pilot& pilot, const Observations& seen,
                      const std::vector<std::string>& names);

}  // namespace bruit::workbench
