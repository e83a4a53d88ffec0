// The checker of a bank, whose transfers must not change the total. Source: jepsen/tests/bank.clj.
#pragma once

#include <cstdint>
#include <optional>

#include "bruit/checkers/check_result.h"

namespace bruit::workbench::jepsen {

struct BankRules {
  std::optional<std::int64_t> total{};  // if absent, that of the first read with any account
  bool allows_negative_balances = false;
};

// A read returns a map from accounts to balances, or a vector of balances. Jepsen takes the
// accounts from the test's options, which a history lacks. Here they are those of the first read
// and of all transfers. Throws std::invalid_argument for any other read, for a balance that is
// neither an integer nor nil, and for a total beyond 64 bits.
CheckResult check_bank(const History& history, const BankRules& rules);

}  // namespace bruit::workbench::jepsen
