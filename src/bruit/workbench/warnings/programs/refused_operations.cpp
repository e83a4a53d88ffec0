#include "bruit/workbench/warnings/programs/refused_operations.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

#include "bruit/checkers/history/client_error.h"
#include "bruit/checkers/stats.h"

namespace bruit::workbench {
namespace {

// The outcomes of one kind of operation.
struct RefusalTally {
  std::uint64_t ok = 0;
  std::uint64_t failed = 0;
  std::uint64_t timeouts = 0;   // among the failed
  std::uint64_t conflicts = 0;  // among the failed: errors that a correct store returns too
  const Op* example = nullptr;

  void add(const Op& completion) {
    if (completion.type == OpType::ok) {
      ++ok;
      return;
    }
    ++failed;
    example = &completion;
    if (is_timeout(completion.error)) ++timeouts;
    const auto error = parts_of(completion.error);
    for (const char* name : {"precondition-failed", "key-does-not-exist", "txn-conflict"}) {
      if (!error.empty() && error.front().is_keyword(name)) ++conflicts;
    }
  }

  // A timeout blocks its client for seconds, so a test has room for only a few of them. A correct
  // lin-kv completes about one swap in five.
  bool exceeds(std::uint64_t refusals_per_success) const {
    constexpr std::uint64_t timeouts_min = 3;
    constexpr std::uint64_t errors_min = 10;
    constexpr std::uint64_t conflicts_min = 100;
    constexpr std::uint64_t conflicts_per_success = 30;
    const std::uint64_t refusals = failed - conflicts;
    if (conflicts >= conflicts_min && conflicts > conflicts_per_success * ok) return true;
    return (timeouts >= timeouts_min || refusals >= errors_min) &&
           refusals > refusals_per_success * (ok + conflicts);
  }
};

// Read-only transactions are counted apart, because they could hide that nothing is written.
std::string refusal_kind_of(const Op& invocation) {
  if (invocation.f != "txn") return fmt::format("`{}` operations", invocation.f);
  return has_write_step(invocation) ? "transactions that write" : "read-only transactions";
}

// A node that refused all of its reads is reported by refused_reads.h.
void find_refused_final_reads(Workload workload, std::span<const ClientCall> calls,
                              Findings& findings) {
  // The final reads of g-set are not marked, but they are the last to start, all at once.
  Duration last_start{};
  for (const ClientCall& call : calls) last_start = std::max(last_start, call.invocation->time);
  std::map<std::uint32_t, RefusalTally> final_reads;  // by node
  std::map<std::uint32_t, bool> has_answered;
  for (const ClientCall& call : calls) {
    if (call.completion->f != "read") continue;
    if (call.is_ok()) has_answered[call.node] = true;
    if (workload == Workload::g_set ? call.invocation->time == last_start
                                    : call.invocation->final) {
      final_reads[call.node].add(*call.completion);
    }
  }
  for (const auto& [node, tally] : final_reads) {
    if (tally.ok > 0 || tally.failed == tally.timeouts || !has_answered[node]) continue;
    findings.add({.conduct = Conduct::final_read_refused,
                  .node = node,
                  .count = tally.failed,
                  .example = describe_client_error(tally.example->error)});
  }
}

}  // namespace

void find_refused_operations(Workload workload, std::span<const ClientCall> calls,
                             const std::function<bool(const ClientCall&)>& may_be_due_to_fault,
                             Findings& findings) {
  find_refused_final_reads(workload, calls, findings);
  std::map<std::string, RefusalTally> of_cluster;  // by kind
  std::map<std::pair<std::uint32_t, std::string>, RefusalTally> of_nodes;
  for (const ClientCall& call : calls) {
    if (StatsResult::may_always_fail(call.invocation->f) || may_be_due_to_fault(call)) continue;
    const std::string kind = refusal_kind_of(*call.invocation);
    of_cluster[kind].add(*call.completion);
    of_nodes[{call.node, kind}].add(*call.completion);
  }
  // In a consistent store, the followers may refuse everything, and so may all nodes until they
  // have elected a leader.
  const bool may_have_leader = workload == Workload::lin_kv || has_transactions(workload);
  for (const auto& [place, tally] : of_nodes) {
    const auto& [node, kind] = place;
    const bool is_excessive = may_have_leader ? of_cluster[kind].exceeds(9) : tally.exceeds(1);
    if (!is_excessive || tally.failed == 0) continue;
    findings.add({.conduct = Conduct::mostly_refused,
                  .node = node,
                  .count = tally.failed,
                  .example = fmt::format("{} of {} {} succeeded; the last failure was {}", tally.ok,
                                         tally.ok + tally.failed, kind,
                                         describe_client_error(tally.example->error))});
  }
}

}  // namespace bruit::workbench
