// RoutineLines: what the services log around a fault in tests that pass, such as the recovery of a
// database. Such a line does not tell why another test with that kind of fault has failed.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "bruit/search/classify.h"

namespace bruit::workbench {

class RoutineLines {
 public:
  // Only a test without any violation counts. One whose violation is ignored does not.
  void add(const HuntCase& test, const TestOutcome& outcome);
  // Removes the lines that passing tests have logged, if `test` has all their kinds of fault.
  void remove_from(std::vector<QuotedLine>& log, const HuntCase& test) const;

 private:
  std::map<std::set<FaultKind>, LineKinds> lines_;
};

}  // namespace bruit::workbench
