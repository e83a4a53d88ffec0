// The opening: blunt faults, whose number grows only with the number of services. They find most
// bugs of reconnection and failover within a few tests.
#pragma once

#include <span>
#include <vector>

#include "bruit/search/subjects/subject.h"

namespace bruit::workbench {

// Adds the sites in the middle of the load, and those of the whole load. The packets of the pilot's
// run decide which replica each of them strikes.
void add_opening_moments(Pilot& pilot, std::span<const PacketRecord> packets);

struct Opening {
  // One test for each kind of fault, and then the first outage of each further service.
  std::vector<HuntCase> first;
  std::vector<HuntCase> rest;
};
Opening opening_tests(const SearchSubject& subject, const Pilot& pilot, Random& random);

}  // namespace bruit::workbench
