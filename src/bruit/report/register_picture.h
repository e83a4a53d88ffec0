// RegisterPicture: the operations around the one that makes a register not linearizable, and the
// valid orders of the others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/checkers/register/lin_kv.h"

namespace bruit::workbench::report {

// Positions are those of History::ops. States are positions in KeyResult::values.
struct RegisterPicture {
  static constexpr std::size_t orders_max = 8;

  struct Operation {
    std::size_t invoked = 0;
    std::optional<std::size_t> completed{};
    std::string label{};      // "cas 1 → 2"
    bool is_checked = false;  // false if it failed, or is a read without a usable result
    bool writes_expected =
        false;  // it writes the state that the culprit needs, or is KeyResult::failed_write
  };

  // An operation takes effect between the entry `after` and the next one.
  struct Step {
    std::size_t operation = 0;  // a position in `operations`
    std::size_t after = 0;
    std::uint32_t state = 0;  // afterwards
  };

  // The end of a valid order of all operations that completed before the culprit. The culprit has a
  // step too, which changes nothing: the moment at which it would find `found`.
  struct Order {
    std::uint32_t found = 0;
    std::uint32_t initial = 0;  // the state before the first step
    std::size_t steps_before = 0;
    std::vector<Step> steps{};
  };

  // The window. Operations that ended before it are included if an order uses them within it, and
  // so are the latest one that writes the expected state and the failed write.
  std::size_t from = 0;
  std::size_t to = 0;
  std::vector<Operation> operations{};  // in the order of their invocations
  std::size_t culprit = 0;              // a position in `operations`
  // One for each possible state, the shortest first. Fewer if there are too many states, or if the
  // search gave up.
  std::vector<Order> orders{};
  // Operations before the window that may still take effect, and that no order uses within it.
  std::size_t indeterminate_omitted = 0;
  bool is_expected_written_later = false;  // by an operation that began after the culprit ended
};

// `key` has a counterexample. Linear in the history, plus one search for each order.
RegisterPicture picture_of(const KeyResult& key, const History& history);

}  // namespace bruit::workbench::report
