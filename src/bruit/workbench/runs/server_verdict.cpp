#include "bruit/workbench/runs/server_verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>
#include <vector>

#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/history/cluster.h"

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

}  // namespace

ServerVerdict judge_servers(const Engine& engine, const std::optional<VirtualTimeReport>& report) {
  const TestOptions& options = engine.options();
  if (options.server.empty() || engine.early_end() || !report) return {};
  const std::optional<std::size_t> from = engine.final_reads_from();
  const auto successes = successes_by_node(
      std::span(engine.history().ops).subspan(from.value_or(0)), cluster_of(options));
  std::vector<std::string> silent;
  std::string last_words;
  for (const auto& [node, has_success] : successes) {
    if (has_success) continue;
    if (silent.empty()) last_words = report->server_words[node];
    silent.push_back(options.nodes[node]);
  }
  if (silent.empty()) return {};
  if (from && silent.size() == successes.size()) {
    return {true,
            "Every final read failed, so nothing shows that the servers have kept their data. If "
            "they need more time, raise --recovery." +
                last_words};
  }
  return {false, fmt::format("No {} succeeded on {}.{}", from ? "final read" : "operation",
                             enumerate(silent), last_words)};
}

}  // namespace bruit::workbench
