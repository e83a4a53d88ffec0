// SearchSummary: what some tests have tried and reported. `hunt`, `replay` and `hunt merge` each
// sum theirs in one, from which the terminal, JSON and JUnit get the same facts.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "bruit/search/classify.h"
#include "bruit/search/summary/remarks.h"
#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

struct SearchSummary {
  // One distinct failure of an application that was ignored.
  struct Ignored {
    static constexpr std::size_t count_max = 100;

    std::string kind;
    std::string gist;  // as in IgnoredFailure, of the first test
    std::uint64_t runs = 0;
    std::set<std::string> faults{};
  };

  std::uint64_t runs = 0;  // that have ended
  std::uint64_t undecided = 0;
  std::uint64_t without_faults = 0;
  std::uint64_t with_faults = 0;            // of which at least one took effect
  std::uint64_t with_only_idle_faults = 0;  // of which none did
  std::uint64_t long_tests = 0;
  // By kind of fault: the tests in which it met a message or struck a running node.
  std::array<std::uint64_t, fault_kind_count> with_fault{};
  std::map<std::string, std::uint64_t> ignored{};     // tests, by kind of violation
  std::map<std::string, Ignored> ignored_failures{};  // by identity
  Remarks remarks{};

  // Counts a test, but not its faults. SearchCoverage adds those.
  void add(const TestOutcome& outcome);
  // `other` is of other tests.
  void add(const SearchSummary& other);
  void add(const std::string& identity, const Ignored& failure);
};

}  // namespace bruit::workbench
