// KeyedFindings: merges the findings on independent keys. Source: jepsen/independent.clj, checker.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "bruit/checkers/check_result.h"

namespace bruit::workbench {

class KeyedFindings {
 public:
  // `positions` has the position in the whole history for each entry of the key's history.
  void add(const Edn& key, CheckResult result, std::span<const std::size_t> positions);

  // The map is {:valid? .. :results {key {..}} :failures [key ..]}. The sentences count the keys
  // that are not valid, and are those of the first few.
  CheckResult merged() &&;

 private:
  struct Group {
    std::vector<Edn> keys;
    std::vector<std::string> reasons;
  };

  EdnMap results_;
  Group invalid_;
  Group unknown_;
  CheckResult all_;  // the notes, the pictures and the earliest proof
};

}  // namespace bruit::workbench
