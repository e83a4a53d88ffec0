// BankTotals: the sum of all balances at each successful read of a bank.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/workbench/history/edn.h"

namespace bruit::workbench {

struct BankTotals {
  struct Read {
    std::size_t completed = 0;  // a position in History::ops
    std::int64_t total = 0;     // a balance of nil counts as 0
    bool is_wrong = false;      // the checker rejects the read, for its total or for a balance
  };

  Edn key;  // nil for a single bank
  std::int64_t expected = 0;
  std::vector<Read> reads;  // in the order of their completions
};

}  // namespace bruit::workbench
