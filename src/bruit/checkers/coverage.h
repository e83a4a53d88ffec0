// Coverage: which client operations a workload's checker checked, and which it did not.
//
// Maelstrom's checkers ignore some results, such as every counter read but the final ones. With
// Rigor::complete those results are checked here; otherwise they are counted as unchecked.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/shape/calls.h"
#include "bruit/checkers/validity.h"

namespace bruit::workbench {

enum class Rigor : std::uint8_t { as_maelstrom, complete };

struct Coverage {
  // When unchecked operations make a verdict unknown.
  enum class Doubt : std::uint8_t { never, if_complete, always };

  struct Unchecked {
    std::string f;
    std::string reason;
    Doubt doubt = Doubt::never;
    std::uint64_t count = 0;
  };

  Rigor rigor = Rigor::as_maelstrom;
  std::uint64_t count = 0;  // operations; an invocation and its completion are one
  std::vector<Unchecked> unchecked{};
  // Why the checker compared no result with an expected one. Empty if it compared any.
  std::string nothing_compared{};
  // Having compared nothing makes the verdict unknown, as it does with Rigor::complete.
  bool must_compare = false;
  // Fields of the operations that no checker read and that may change their meaning.
  std::vector<std::string> ignored_fields{};
  // What the further checks of Rigor::complete found: the total, and sentences on the first few.
  std::uint64_t error_count = 0;
  std::vector<std::string> errors{};
  // The lowest index at which an operation began that the checker dropped, and that may have
  // changed the state. It may explain any failure after that.
  std::optional<std::uint64_t> first_dropped{};

  void add_dropped(std::uint64_t index);
  void add_unchecked(std::string_view f, std::string_view reason, Doubt doubt,
                     std::uint64_t operations = 1);
  // A write without an outcome, whose value the system chooses.
  void add_unrecorded_write(std::string_view f, std::uint64_t index);
  void add_error(std::string sentence);
  // Counts the successful `known` operations that the file attributes to the nemesis.
  void add_nemesis_operations(const OperationNames& known, const ReadSummary& summary);

  // Errors count only if no operation was dropped.
  Validity validity() const;
};

// Counts the operations of a workload without transactions, and those that its checker does not
// know. Linear in the history.
Coverage count_operations(std::string_view checker, const OperationNames& known,
                          const History& history, Rigor rigor);

// Adds what the checker of a Maelstrom workload ignores in the history of one object, which has
// passed that checker without an exception. Linear in the history.
void add_ignored_counter_results(const History& history, Coverage& coverage);
void add_ignored_register_results(const History& history, Pairs pairs, Coverage& coverage);
// The same for Jepsen's set-full. `has_only_added_values`: another check has covered the values
// that no client tried to add.
void add_ignored_set_results(const History& history, bool has_only_added_values,
                             Coverage& coverage);

// Jepsen's sets, counters and queues take attempts from invocations and acknowledgements from
// completions. Counts the successful operations `f` in which the two values differ.
void add_changed_arguments(const History& history, std::string_view f, Coverage& coverage);
// Counts the operations `f` that succeeded with the result false, which may mean that they failed.
void add_false_results(const History& history, std::string_view f, Coverage& coverage);

// {:valid? .. :count .. :checked-count .. :unchecked-count .. :unchecked [{:f :count :reason}]},
// with :nothing-compared, :error-count and :errors where they apply.
Edn to_edn(const Coverage& coverage);

// The errors, and the reasons for an unknown verdict, one line each.
std::string describe_problems(const Coverage& coverage);
// What was not checked but does not affect the verdict, one sentence each.
std::vector<std::string> describe_gaps(const Coverage& coverage);

}  // namespace bruit::workbench
