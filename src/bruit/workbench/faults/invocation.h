// Invocation: what a client asks, as a scenario lists it.
//
//     broadcast              broadcast, read
//     echo                   echo NUMBER
//     unique-ids             generate
//     g-set                  add, read
//     g-counter, pn-counter  add DELTA, read
//     lin-kv                 read KEY, write KEY VALUE, cas KEY FROM TO
//     kafka                  send KEY, poll, assign KEY..., crash
//     txn-list-append        txn r KEY; append KEY; ...
//     txn-rw-register        txn r KEY; w KEY; ...
//
// Where a checker relies on values that differ, none is given: the workload counts them, as it does
// in its random load. So any list of invocations is a test that can be judged.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// The :f of an operation.
enum class Verb : std::uint8_t {
  broadcast,
  read,
  echo,
  generate,
  add,
  write,
  cas,
  send,
  poll,
  assign,
  crash,
  txn,
};
// Of static storage.
std::string_view to_string(Verb verb);

// A step of a transaction.
struct KeyAccess {
  enum class Kind : std::uint8_t { read, write, append };
  Kind kind{};
  std::int32_t key = 0;
  friend bool operator==(const KeyAccess&, const KeyAccess&) = default;
};

struct Invocation {
  Verb verb = Verb::broadcast;
  std::vector<std::int32_t> arguments{};  // as above; negative only a DELTA of pn-counter
  std::vector<KeyAccess> steps{};         // of `txn`, at least one
  friend bool operator==(const Invocation&, const Invocation&) = default;
};

// An operation that a cluster with a leader cannot complete without one. Where the workload has
// keys, it changes only the key `number`.
Invocation change_of(Workload workload, std::int32_t number);

// The first `number` of the changes that check a recovery. It is far from the keys of the load.
inline constexpr std::int32_t first_recovery_key = 1'000'001;

// "cas 0 3 4"
std::string to_text(const Invocation& invocation);
// Reads that back; a semicolon is a word. Throws std::invalid_argument, which says what was
// expected.
Invocation parse_invocation(std::span<const std::string_view> words, Workload workload);

// What `op` asks. It is an invocation that the workbench's own clients made in this workload.
Invocation invocation_of(const Op& op, const ElementTable& elements, Workload workload);

}  // namespace bruit::workbench
