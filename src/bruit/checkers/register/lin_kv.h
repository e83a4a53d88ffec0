// lin-kv: is every key of a store a linearizable register?
//
// Source: Maelstrom 0.2.4, workload/lin_kv.clj, which has Jepsen 0.3.7 check each key by itself
// (independent.clj) with Knossos (model cas-register). As there, a read that found nil fits any
// state, an operation without an outcome may happen at any time from its invocation on, and one
// that failed did not happen. The search is our own (register_linearizability.h), and so is what is
// told of a failure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/shape/calls.h"
#include "bruit/checkers/register/register_linearizability.h"
#include "bruit/checkers/validity.h"

namespace bruit::workbench {

// What was found of one key.
struct KeyResult {
  // The end of a valid order of the operations that completed before the counterexample.
  struct Order {
    struct Step {
      std::size_t operation = 0;  // a position in `operations`
      std::uint32_t state = 0;    // afterwards
    };
    std::size_t steps_before = 0;
    std::uint32_t initial = 0;  // the state before the first of `steps`
    std::vector<Step> steps{};
    std::uint32_t found = 0;  // the state at its end
  };

  Edn key;  // nil for a single register
  // The operations that were checked, and for each the position of its invocation in History::ops
  // (which is also RegisterOperation::invoked).
  std::vector<RegisterOperation> operations;
  // Of the numbers in the operations. That of 0 is the initial value, where nil means empty. A
  // mutex has :unlocked and :locked, and its operations are swaps between them.
  std::vector<Edn> values;
  LinearizabilityResult result;
  // The completion of a failed write or cas that would explain the counterexample had it happened.
  std::optional<std::size_t> failed_write{};
  bool may_be_stale = false;  // besides the failed write, an earlier operation wrote that value
  // Only of a model (models/model_check.h): the label of each operation, such as "append 3", and an
  // order for each possible state. These need not be all possible states.
  std::vector<std::string> labels{};
  std::vector<Order> orders{};

  bool is_of_model() const { return !labels.empty(); }
};

// Values that the system chose, and not the client.
struct ChosenValues {
  std::uint64_t count =
      0;  // writes and swaps that completed with another value than their argument
  // The indices of such writes without an outcome. They are checked as writes of nil.
  std::vector<std::uint64_t> unknown_writes{};
};

// An initial value with which a rejected operation fits.
struct InitialValue {
  Edn value;
  bool makes_valid = false;  // the whole history is then linearizable
};

struct LinKvResult {
  std::vector<KeyResult> keys;  // in the order of their first operations
  std::optional<InitialValue> better_initial{};  // from find_initial_value(), if it was called
  ChosenValues chosen{};

  Validity validity() const;
};

// What a read of an empty register means: a successful read of nil, or a read that failed with
// :key-does-not-exist.
enum class NilReads : std::uint8_t {
  fit_any_state,  // as in Knossos
  are_checked,
};

struct RegisterRules {
  NilReads nil_reads = NilReads::fit_any_state;
  Edn initial{};  // of each register
  Pairs pairs = Pairs::may_have_keys;
};

// Looks at the operations :read, :write and :cas. Their values are [key ..], or else no value has a
// key and the history is of a single register. Throws std::invalid_argument for any other value.
LinKvResult check_lin_kv(const History& history, const RegisterRules& rules = {});

// Looks among the values that the operations expected up to the failure of a key, for the first few
// keys that failed. `result` is that of the same history.
std::optional<InitialValue> find_initial_value(const LinKvResult& result, const History& history,
                                               RegisterRules rules);

struct NilReadCounts {
  std::uint64_t ok = 0;
  std::uint64_t failed = 0;
};
NilReadCounts count_nil_reads(const History& history, Pairs pairs);

// Whether the operation failed with the error key-does-not-exist.
bool reports_missing_key(const Op& completion);

// The completion of the operation that fits no order. `key` has a counterexample.
const Op& rejected_reply(const KeyResult& key, const History& history);
// "key 3: a read returned 2, but the register can only have held 1 at that time". `key` has a
// counterexample.
std::string describe_violation(const KeyResult& key);
// The position of the last successful completion before that of the counterexample.
std::optional<std::size_t> previous_success(const KeyResult& key);
// "reached its limit of 1000000000 comparisons"
std::string describe_limit(LinearizabilityResult::Limit limit);

// {:valid? .. :results {key {:linearizable {..} :valid? ..}} :failures [key ..]}
Edn to_edn(const LinKvResult& result, const History& history);
// The map :linearizable of one key.
Edn to_edn(const KeyResult& key, const History& history);

}  // namespace bruit::workbench
