// The candidates with which a test of a few aimed faults is shrunk.
#pragma once

#include <span>
#include <vector>

#include "bruit/search/hunt_case.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {

// `test` without one of its several faults, without a proxy, and then with faults that end sooner.
std::vector<HuntCase> with_milder_faults(const HuntCase& test);

// For a series of outages or of loads during errors: `test` without its further loads, and the next
// step of a bisection for the shortest series with which it fails. `tried` is as below.
std::vector<HuntCase> with_shorter_series(const HuntCase& test, std::span<const HuntCase> tried);

// The next step of a bisection for the earliest check with which the test fails, or nothing.
// `tried` has the earlier steps, of which those with an earlier check than `test` have passed.
std::vector<HuntCase> with_earlier_check(const HuntCase& test, std::span<const HuntCase> tried);

// The same for the least delay of a late segment, or the shortest rest.
std::vector<HuntCase> with_shorter_delay(const HuntCase& test, std::span<const HuntCase> tried);

// The same for the fewest copies of a burst.
std::vector<HuntCase> with_smaller_burst(HuntCase test, std::span<const HuntCase> tried);

// A test that fragments all links, with each one that has carried data instead.
std::vector<HuntCase> with_one_fragmented_link(const HuntCase& test,
                                               std::span<const PacketRecord> packets);

}  // namespace bruit::workbench
