// conduct: what a node did that Maelstrom accepts and should not, and what its author will want to
// know of.
//
// What Maelstrom's verdict rests on can be bent: by reads that list what nobody broadcast or list
// it twice, by values that come and go, by acknowledgements that are held back until the value is
// everywhere. Such breaches are warnings, unless they prove wrong data or --strict is given.
// Remarks never fail a test: what they tell is in Maelstrom's verdict already, or has another cause
// than the node. The exact definition of each warning is in docs/workbench/results.md.
//
// Here is what the history shows; conduct_log.h sees what only the messages show.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/workbench/warnings/outages.h"

namespace bruit::workbench {

enum class Conduct : std::uint8_t {
  // Breaches, from the history.
  duplicate,        // a read listed a value more than once
  phantom,          // a read listed a value that nobody had broadcast
  vanished,         // a later read of the same node did not list what an earlier one had listed
  last_read_lacks,  // the last read of a node did not list what that of another node did
  reads_refused,    // every read was answered with an error, the last one too
  // Breaches, from the messages.
  malformed_answer,  // fields that are missing, surplus or of the wrong kind; the wrong type
  stray_answer,      // to a client, and answers none of its requests, or one once more
  untyped_message,   // a body without a type that is a string
  loose_json,        // no JSON by the book: a control character as it is, a byte that is no UTF-8
  odd_id,            // a msg_id or in_reply_to that is no signed 64-bit integer
  borrowed_name,     // a message under another's name
  untidy_init_ok,    // further fields, or a msg_id that is no integer
  field_left_out,    // of a request to a service
  no_interpreter_line,  // a script without #!
  fell_silent,          // answers nothing any more, and lives
  acknowledgement_held_back,
  read_held_back,
  // Breaches, from what clients of registers, transactions and logs were answered (workloads/).
  empty_read,         // null or error 20, after a write to the same key had been acknowledged
  other_transaction,  // not the operations, or not the keys, that were asked for
  invented_value,     // a read of a value that nobody had asked to be written
  offset_forgotten,   // a committed offset that the same node had acknowledged, and now is lower
  offset_invented,    // a committed offset that nobody had committed
  poll_below,         // a message below the offset that was asked for
  unread_tail,        // a log that a client could not poll to its end in ten seconds of quiet
  impossible_sum,     // a read before the final ones, beyond all that was added until then
  // Breaches in a valid run of programs: work that the node has skipped (engine/skipped_work.h).
  mostly_refused,      // most operations of one kind failed, although no fault was active
  final_read_refused,  // it replied to earlier reads, but to the final ones with errors
  own_write_ignored,   // transactions did not read what the same node had written
  not_replicated,      // transactions never read what another node had written
  commits_not_shared,  // it never listed an offset that was committed on another node
  shared_state,        // it returned data that no message could have brought
  // Remarks.
  late_answer,           // to a client that no longer waits for it
  no_answer,             // none within the client's timeout
  no_answer_while_down,  // the same, while the test itself had killed or frozen the node
  message_storm,         // so many messages to others that something must go round and round
  error_answer,          // "not-supported" and its like: the node does not know what it is asked
  process_left_behind,   // something that the node had started ran still when the test ended
  early_message,         // to a peer that Maelstrom may not have started yet
};

// "duplicate", "acknowledgement-held-back", ...: as results.edn has it.
std::string_view to_string(Conduct conduct);
bool is_breach(Conduct conduct);
// Whether no correct node could have returned such data, however stale its state is.
bool proves_wrong_data(Conduct conduct);
std::vector<std::string> breach_names();

// In the place of a node: it is not known which one it was.
inline constexpr std::uint32_t unknown_node = ~std::uint32_t{0};

// All that one node did of one kind.
struct Finding {
  Conduct conduct{};
  std::uint32_t node = 0;
  std::uint64_t count = 0;  // reads, values, answers, processes: what describe() says
  std::string example;      // the first one
  friend bool operator==(const Finding&, const Finding&) = default;
};

// Findings by node and kind; the first example of each is kept.
class Findings {
 public:
  // Counts one more. `example` is called if it is the first.
  template <typename Example>
  void add(Conduct conduct, std::uint32_t node, Example example) {
    Finding& finding = of(conduct, node);
    if (finding.count++ == 0) finding.example = example();
  }
  // Adds a finding with its count.
  void add(Finding finding);

  // By kind, then by node.
  std::vector<Finding> sorted() const;

 private:
  Finding& of(Conduct conduct, std::uint32_t node);
  std::vector<Finding> findings_;
};

// "n3 listed a value more than once in 12 reads; the first: ..."
std::string describe(const Finding& finding, std::span<const std::string> nodes);

// All that nodes did of one kind.
struct KindOfFinding {
  Conduct conduct{};
  std::vector<std::uint32_t> nodes;  // ascending
  std::uint64_t count = 0;
  std::string example;  // of the first node
};
// `findings` are by kind, then by node, and so is the result. What nobody knows the node of stands
// by itself.
std::vector<KindOfFinding> merge_nodes(std::span<const Finding> findings);
// "n1 and n3 left 12 requests without an answer; the first (n1): ..."
std::string describe(const KindOfFinding& kind, std::span<const std::string> nodes);

// What the reads and the outcomes of operations show. Reads and additions are those of set_full.h;
// other operations are only looked at for remarks. A read costs what it lists and what its node
// has listed before. `outages` are by their beginning.
Findings check_conduct(const History& history, const Cluster& cluster,
                       std::span<const Outage> outages = {});

// {:count .. :list ({:kind :duplicate, :node "n0", :count 12, :breach? true, :what "n0 listed .."}
// ..)}, and with `strict` also :valid?, which is false if there is a breach.
Edn to_edn(std::span<const Finding> findings, std::span<const std::string> nodes, bool strict);

}  // namespace bruit::workbench
