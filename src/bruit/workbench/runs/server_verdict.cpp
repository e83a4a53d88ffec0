#include "bruit/workbench/runs/server_verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>
#include <variant>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/check_result.h"
#include "bruit/checkers/history/cluster.h"

namespace bruit::workbench {
namespace {

// For each node that was asked, whether any operation succeeded.
std::map<std::uint32_t, bool> successes_by_node(std::span<const Op> ops, const Cluster& cluster) {
  std::map<std::uint32_t, bool> successes;
  for (const Op& op : ops) {
    if (op.process.is_nemesis()) continue;
    bool& has_success = successes[cluster.node_of(op.process)];
    has_success = has_success || op.type == OpType::ok;
  }
  return successes;
}

// The first crash after the last successful operation began, unless no operation followed it.
// `is_first` tells that no earlier crash has shown what the servers keep.
struct UncheckedCrash {
  Duration at{};
  bool is_first = false;
};

std::optional<UncheckedCrash> find_unchecked_crash(const Engine& engine) {
  std::map<std::int64_t, Duration> invoked;  // by process
  Duration last_invocation = Duration::min();
  Duration last_success = Duration::min();
  for (const Op& op : engine.history().ops) {
    if (op.process.is_nemesis()) continue;
    if (op.type == OpType::invoke) invoked[op.process.id] = last_invocation = op.time;
    if (op.type == OpType::ok) last_success = std::max(last_success, invoked[op.process.id]);
  }
  bool is_first = true;
  for (const auto& [at, fault] : engine.scenario().faults) {
    if (!std::holds_alternative<Kill>(fault) || at > last_invocation) continue;
    if (at > last_success) return UncheckedCrash{at, is_first};
    is_first = false;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Verdict::Finding> observe_servers(const Engine& engine,
                                                const std::optional<VirtualTimeReport>& report) {
  const TestOptions& options = engine.options();
  if (options.environment.server.empty() || engine.early_end() || !report) return {};
  const auto finding = [](Severity severity, Sentences text) {
    return Verdict::Finding{.kind = std::string(finding_kinds::silent_servers),
                            .severity = severity,
                            .text = std::move(text)};
  };
  // Advice is a sentence of its own, because a search quotes only the first, and lacks these flags.
  const auto advice = [&](std::string_view flag) {
    return fmt::format("If they need more time, raise {}.",
                       engine.read_back() ? "--expect-reads" : flag);
  };
  const std::optional<std::size_t> from = engine.final_reads_from();
  if (const auto crash = from ? std::nullopt : find_unchecked_crash(engine)) {
    return finding(
        crash->is_first ? Severity::doubt : Severity::note,
        {fmt::format("No operation succeeded after the crash {}, so nothing shows that the "
                     "servers have kept their data.",
                     at_time(crash->at)),
         advice("--time-limit")});
  }
  const auto successes = successes_by_node(
      std::span(engine.history().ops).subspan(from.value_or(0)), cluster_of(options.load));
  std::vector<std::string> silent;
  std::string last_words;
  for (const auto& [node, has_success] : successes) {
    if (has_success) continue;
    if (silent.empty()) last_words = report->server_words[node];
    silent.push_back(options.load.nodes[node]);
  }
  if (silent.empty()) return {};
  if (from && silent.size() == successes.size()) {
    return finding(
        Severity::doubt,
        {"Every final read failed, so nothing shows that the servers have kept their data.",
         advice("--recovery") + last_words});
  }
  return finding(Severity::note,
                 {fmt::format("No {} succeeded on {}.{}", from ? "final read" : "operation",
                              enumerate(silent), last_words)});
}

}  // namespace bruit::workbench
