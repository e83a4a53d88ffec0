// FurtherPilots: where the activities of a load overlap, the seed decides their order, and one late
// segment may suffice for a bug in only some of those orders. So a round runs further pilots, and
// repeats the late segments that have a rival in each new order.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "bruit/search/subjects/subject.h"

namespace bruit::workbench {

// Whether a segment of its load may change places with one of another connection.
bool has_rival_segments(const Pilot& pilot);

class FurtherPilots {
 public:
  static constexpr std::uint64_t pilots_per_round = 4;

  // Call this for the round's own pilot, and then for each further one that has passed.
  void begin_round(const Pilot& pilot, const Observations& seen);
  void observe(Pilot pilot, const Observations& seen);
  // The pilots take turns, with their most promising segments first.
  std::vector<HuntCase> take_tests(const SearchSubject& subject, std::size_t count_max,
                                   Random& random);

 private:
  std::set<Site> known_sites_;
  std::set<std::uint64_t> known_orders_;
  std::vector<Pilot> pilots_;  // with only the sites to strike
};

}  // namespace bruit::workbench
