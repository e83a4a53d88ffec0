// CheckResult: what the checker of a workload found. The results in EDN and JSON, the reasons and
// the pictures of a report all come from it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bruit/checkers/first_example.h"
#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/paragraphs.h"
#include "bruit/checkers/register/lin_kv.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/checkers/validity.h"

namespace bruit::workbench {

using Sentences = std::vector<std::string>;

// The result of each successful read of a counter, or the sum of all balances of a bank.
struct ReadTotals {
  struct Read {
    std::size_t completed = 0;  // a position in History::ops
    std::int64_t total = 0;     // a balance of nil counts as 0
    bool is_wrong = false;      // the checker rejects the read, for its total or for a balance
    std::int64_t lower = 0;     // of a counter: its bounds, as in counter_bounds.h
    std::int64_t upper = 0;
  };

  Edn key;  // nil for a single object
  bool is_counter = false;
  std::int64_t expected = 0;  // of a bank
  std::vector<Read> reads;    // in the order of their completions
};

// What a report draws, with one item for each key.
struct Pictures {
  LinKvResult linearizations{};
  std::vector<ReadTotals> totals{};
};

struct CheckResult {
  Validity validity = Validity::unknown;
  Edn map{};  // the section :workload of the results, whose :valid? is `validity`
  // Why the verdict is not valid. Empty if the sentences name nodes, which a history does not know;
  // Checker::explain then composes them.
  Sentences reasons{};
  // Of transactions and logs: a paragraph for each kind of anomaly, and the first example in them.
  Paragraphs paragraphs{};
  FirstExample example{};
  // Of transactions and logs: the kinds of anomalies that the map names, in its order.
  std::vector<std::string> anomalies{};
  // The map names no anomaly but :empty-transaction-graph, which `anomalies` omits. Elle fails such
  // a history, although small tests of correct nodes often have no dependency.
  bool lacks_dependencies = false;
  // Of a counter: a final read is above every sum that its additions allow.
  bool exceeds_every_sum = false;
  Sentences notes{};                        // anomalies that the checker allows
  std::optional<SetFullResult> set_full{};  // if that checker ran
  bool has_unexpected_values = false;       // set-full has reported values that were never added
  std::uint64_t unverifiable_sends = 0;     // of a log, as in KafkaResult
  // If the verdict is invalid: the index of the entry after which no operation can repair that.
  std::optional<std::uint64_t> proven_at{};
  Pictures pictures{};
  bool has_only_proofs = false;  // it is a result of Checker::prove

  void note_proof(std::uint64_t index) { proven_at = std::min(proven_at.value_or(index), index); }
  void set_anomalies(std::vector<std::string> names) {
    anomalies = std::move(names);
    lacks_dependencies = std::erase(anomalies, "empty-transaction-graph") > 0 && anomalies.empty();
  }
  // Changes the verdict in both places.
  void set_validity(Validity verdict) {
    validity = verdict;
    map.get_if<EdnMap>()->set("valid?", to_edn(verdict));
  }
};

// "process 3 (index 12)"
inline std::string who(const Op& op) {
  return "process " + std::to_string(op.process.id) + " (index " + std::to_string(op.index) + ")";
}

}  // namespace bruit::workbench
