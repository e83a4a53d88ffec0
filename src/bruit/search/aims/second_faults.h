// SecondFaults: a test that has passed its one fault may have shown something that no pilot has,
// such as a recovery or a degraded mode. That test then becomes a pilot, and a second fault strikes
// the host at that moment.
//
// Something is new if a service has not had the same two events in a row before. Single events
// would not do: a service that acknowledges a request without first asking its store sends no new
// kind of packet.
#pragma once

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bruit/search/subjects/subject.h"

namespace bruit::workbench {

class SecondFaults {
 public:
  // Call these in the order of the tests. `parent` has the test, which has had a fault.
  void observe_pilot(const Pilot& pilot, const Observations& seen);
  void observe(const Pilot& parent, const TestOutcome& outcome);
  // Takes the most promising moments, at most `count_max` of them.
  std::vector<HuntCase> take_tests(const SearchSubject& subject, std::size_t count_max,
                                   Random& random);
  // How many moments it has taken, and how many it has found.
  std::pair<std::uint64_t, std::uint64_t> count() const {
    return {turn_, turn_ + candidates_.size()};
  }

 private:
  struct Candidate {
    std::shared_ptr<const Pilot> parent;
    HostEvent event;
    // The first moment of every test comes before the second of any. Among equals, a moment during
    // the first fault or at a sync comes first.
    std::pair<std::size_t, bool> rank;
  };

  std::vector<HostEvent> take_new_events(const Pilot& pilot, const Observations& seen,
                                         Duration from, Duration to);

  std::set<std::string> known_;  // a service, and the names of two events
  std::vector<Candidate> candidates_;
  std::size_t turn_ = 0;  // among the kinds
};

}  // namespace bruit::workbench
