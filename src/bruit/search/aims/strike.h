// strike(): adds one fault, with its end, to the test of a pilot. A stage chooses only the aim and
// the moment.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string_view>

#include "bruit/search/subjects/subject.h"

namespace bruit::workbench {

inline constexpr std::array<Duration, 2> short_outages{std::chrono::milliseconds(100),
                                                       std::chrono::seconds(3)};

// As findings write it.
std::string_view name_of(StrikePlace place);
std::optional<StrikePlace> find_place(std::string_view name);

// Whether a search aims this kind at such a moment of the pilot. The key `faults` of a service
// can forbid that.
bool can_strike(const HuntPlan& plan, const Pilot& pilot, FaultKind kind, const Site& site,
                const StrikeMoment& moment);
// How many forms the fault has there. A clock goes back or ahead. A full disk fails one call or
// stays full, and in two further forms it cuts a long write short instead of refusing it. The
// second form of a race sends one request to another replica.
std::uint32_t variant_count(FaultKind kind, const StrikeMoment& moment);

// What the pilot's own schedule has after the moment is left out. A fault of links needs
// StrikeMoment::peers.
HuntCase strike(const SearchSubject& subject, const Pilot& pilot, const Aim& aim,
                const StrikeMoment& moment, Random& random);

}  // namespace bruit::workbench
