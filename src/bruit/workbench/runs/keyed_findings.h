// KeyedFindings: merges the findings on independent keys. Source: jepsen/independent.clj, checker.
#pragma once

#include <string>
#include <vector>

#include "bruit/workbench/checkers/jepsen/conclusion.h"

namespace bruit::workbench {

class KeyedFindings {
 public:
  void add(const Edn& key, jepsen::Conclusion conclusion);

  // The map is {:valid? .. :results {key {..}} :failures [key ..]}. The sentences count the keys
  // that are not valid, and are those of the first few.
  jepsen::Conclusion merged() &&;

 private:
  struct Group {
    std::vector<Edn> keys;
    std::vector<std::string> reasons;
  };

  EdnMap results_;
  Group invalid_;
  Group unknown_;
  std::vector<std::string> notes_;
};

}  // namespace bruit::workbench
