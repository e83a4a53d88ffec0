#include "bruit/workbench/warnings/programs/ignored_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"

namespace bruit::workbench {
namespace {

// A step of a transaction: [kind key value].
struct CallStep {
  const ClientCall* call = nullptr;
  const Edn* step = nullptr;

  const Edn& key() const { return parts_of(*step)[1]; }
  const Edn& value() const { return parts_of(*step)[2]; }
};

// A read, and a write that was acknowledged before it.
struct ReadAfterWrite {
  CallStep read;
  CallStep write;
};

class IgnoredWriteFinder {
 public:
  IgnoredWriteFinder(const LoadOptions& load, std::span<const ClientCall> calls,
                     const MessageFlow& flow, std::span<const Outage> outages)
      : load_(load), flow_(flow), outages_(outages), nodes_(load.nodes.size()) {
    for (const ClientCall& call : calls) index_writes(call);
    for (const ClientCall& call : calls) {
      if (call.is_ok()) examine(call);
    }
  }

  void add_to(Findings& findings) const {
    for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
      add_own(node, nodes_[node].of_earlier_transactions, findings);
      add_own(node, nodes_[node].of_same_transaction, findings);
      add_unreplicated(node, findings);
    }
  }

 private:
  struct OwnReads {
    std::uint64_t count = 0;  // of keys that the node itself had written
    std::vector<ReadAfterWrite> missed;
  };
  struct Node {
    OwnReads of_earlier_transactions;
    OwnReads of_same_transaction;
    bool has_returned_foreign = false;  // a value that another node had written
    // Since it last did: the reads of keys whose latest write was on another node.
    std::vector<ReadAfterWrite> foreign_missed;
  };

  void index_writes(const ClientCall& call) {
    for (const Edn& step : parts_of(call.invocation->edn())) {
      if (is_read_step(step)) continue;
      const CallStep write{&call, &step};
      writers_[{write.key(), write.value()}] = &call;
      if (call.is_ok()) acknowledged_[write.key()].push_back(write);
    }
  }

  const ClientCall* writer_of(const Edn& key, const Edn& value) const {
    const auto found = writers_.find({key, value});
    return found == writers_.end() ? nullptr : found->second;
  }

  // The writes of the key that were acknowledged before the read was invoked, oldest first.
  std::span<const CallStep> writes_before(const CallStep& read) const {
    const auto found = acknowledged_.find(read.key());
    if (found == acknowledged_.end()) return {};
    const auto& writes = found->second;
    return {writes.begin(), std::ranges::partition_point(writes, [&](auto& write) {
              return write.call->precedes(*read.call);
            })};
  }

  void examine(const ClientCall& call) {
    std::map<Edn, CallStep> written;  // by key, in this transaction
    for (const Edn& step : parts_of(call.completion->edn())) {
      const CallStep current{&call, &step};
      if (!is_read_step(step)) {
        written[current.key()] = current;
      } else if (const auto write = written.find(current.key()); write != written.end()) {
        OwnReads& reads = nodes_[call.node].of_same_transaction;
        ++reads.count;
        if (!returns(current, write->second)) reads.missed.push_back({current, write->second});
      } else {
        compare_with_own(current);
        compare_with_foreign(current);
      }
    }
  }

  static bool returns(const CallStep& read, const CallStep& write) {
    const auto values = values_read_by(*read.step);
    return std::ranges::contains(values, write.value());
  }

  // A register may also hold a concurrent write, or any write of another node.
  bool ignores(const CallStep& read, const CallStep& write) const {
    if (returns(read, write)) return false;
    if (load_.workload == Workload::txn_list_append || read.value().is_nil()) return true;
    const ClientCall* const writer = writer_of(read.key(), read.value());
    return writer != nullptr && writer->node == read.call->node && writer->is_ok() &&
           writer->precedes(*write.call);
  }

  bool was_down_during(const ReadAfterWrite& pair) const {
    return std::ranges::any_of(outages_, [&](const Outage& outage) {
      return outage.overlaps(outage.node, pair.write.call->invocation->time,
                             pair.read.call->completion->time);
    });
  }

  void compare_with_own(const CallStep& read) {
    const auto writes = writes_before(read);
    const auto own = std::find_if(writes.rbegin(), writes.rend(), [&](const CallStep& write) {
      return write.call->node == read.call->node;
    });
    if (own == writes.rend() || was_down_during({read, *own})) return;
    OwnReads& reads = nodes_[read.call->node].of_earlier_transactions;
    ++reads.count;
    if (ignores(read, *own)) reads.missed.push_back({read, *own});
  }

  void compare_with_foreign(const CallStep& read) {
    Node& node = nodes_[read.call->node];
    for (const Edn& value : values_read_by(*read.step)) {
      const ClientCall* const writer = writer_of(read.key(), value);
      if (writer == nullptr || writer->node == read.call->node) continue;
      node.has_returned_foreign = true;
      node.foreign_missed.clear();
      return;
    }
    const auto writes = writes_before(read);
    if (writes.empty() || writes.back().call->node == read.call->node) return;
    if (!was_down_during({read, writes.back()}))
      node.foreign_missed.push_back({read, writes.back()});
  }

  std::string describe_miss(const ReadAfterWrite& pair) const {
    const auto& [read, write] = pair;
    const std::string origin =
        read.call == write.call
            ? fmt::format("the same transaction had written {}", to_string(write.value()))
            : fmt::format("{} had acknowledged a write of {} {}", load_.nodes[write.call->node],
                          to_string(write.value()), at_time(write.call->completion->time));
    return fmt::format("key {} was read as {} {}, although {}", excerpt(to_string(read.key())),
                       read.value().is_nil() ? "null" : excerpt(to_string(read.value())),
                       at_time(read.call->completion->time), origin);
  }

  // The model permits an old read, so only a habit is reported.
  void add_own(std::uint32_t node, const OwnReads& reads, Findings& findings) const {
    constexpr std::size_t missed_min = 3;
    constexpr std::size_t reads_per_miss_max = 10;
    const std::size_t missed = reads.missed.size();
    if (missed < missed_min || missed * reads_per_miss_max < reads.count) return;
    findings.add({.conduct = Conduct::own_write_ignored,
                  .node = node,
                  .count = missed,
                  .example = describe_miss(reads.missed.front())});
  }

  // Replication may lag, so the node must have missed several writes over a long time.
  static bool is_lasting(std::span<const ReadAfterWrite> misses, std::size_t writes_min,
                         Duration length_min) {
    std::set<const Edn*> writes;
    for (const ReadAfterWrite& miss : misses) writes.insert(miss.write.step);
    return writes.size() >= writes_min && misses.back().read.call->invocation->time -
                                                  misses.front().write.call->completion->time >=
                                              length_min;
  }

  // The misses for which messages had led from the writer to the reader. A partition leaves none.
  std::vector<ReadAfterWrite> with_chains(std::span<const ReadAfterWrite> misses) const {
    constexpr std::size_t samples_max = 500;
    std::vector<ReadAfterWrite> connected;
    for (std::size_t i = 0; i < misses.size(); i += 1 + misses.size() / samples_max) {
      const auto& [read, write] = misses[i];
      if (flow_.has_chain(write.call->node, write.call->invocation->time, read.call->node,
                          read.call->invocation->time)) {
        connected.push_back(misses[i]);
      }
    }
    return connected;
  }

  void add_unreplicated(std::uint32_t index, Findings& findings) const {
    using std::chrono::seconds;
    const Node& node = nodes_[index];
    const auto& misses = node.foreign_missed;
    if (misses.empty()) return;
    const Duration since = misses.front().write.call->completion->time;
    const bool is_isolated = !flow_.was_sent_to(index, since) && !flow_.has_loss(since);
    const Duration length_min = seconds(node.has_returned_foreign ? 10 : is_isolated ? 1 : 2);
    const auto evidence = is_isolated ? misses : with_chains(misses);
    if (!is_lasting(evidence, is_isolated ? 3 : 10, length_min)) return;
    const std::string& name = load_.nodes[index];
    const std::string period =
        node.has_returned_foreign
            ? fmt::format("In the last {:.0f} s, {}",
                          seconds_of(misses.back().read.call->completion->time - since), name)
            : name;
    findings.add(
        {.conduct = Conduct::not_replicated,
         .node = index,
         .count = misses.size(),
         .example = fmt::format(
             "{}. {} returned no write of another node, {}", describe_miss(evidence.front()),
             period,
             is_isolated ? "and was sent no message that could carry one. Send each transaction's "
                           "writes to the other nodes, which `init` lists in node_ids"
                         : "although messages reached it. Check that those messages carry the "
                           "writes, and that the receiver applies them")});
  }

  const LoadOptions& load_;
  const MessageFlow& flow_;
  std::span<const Outage> outages_;
  std::vector<Node> nodes_;
  std::map<std::pair<Edn, Edn>, const ClientCall*> writers_;  // by key and value
  std::map<Edn, std::vector<CallStep>> acknowledged_;         // by key, in the order of completion
};

}  // namespace

void find_ignored_writes(const LoadOptions& load, std::span<const ClientCall> calls,
                         const MessageFlow& flow, std::span<const Outage> outages,
                         Findings& findings) {
  IgnoredWriteFinder(load, calls, flow, outages).add_to(findings);
}

}  // namespace bruit::workbench
