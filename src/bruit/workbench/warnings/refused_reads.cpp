#include "bruit/workbench/warnings/refused_reads.h"

#include <cstdint>
#include <vector>

#include "bruit/checkers/history/client_error.h"

namespace bruit::workbench {

void find_refused_reads(const History& history, const Cluster& cluster, Findings& findings) {
  struct Node {
    std::uint64_t refused = 0;
    const Op* first = nullptr;
    bool has_answered = false;
    bool refused_last = false;
  };
  std::vector<Node> nodes(cluster.nodes);
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis() || op.type == OpType::invoke || op.f != "read") continue;
    Node& node = nodes[cluster.node_of(op.process)];
    if (op.type == OpType::ok) node.has_answered = true;
    if (op.type == OpType::ok || is_timeout(op.error)) continue;
    if (node.first == nullptr) node.first = &op;
    ++node.refused;
    node.refused_last = node.refused_last || op.final;
  }
  for (std::uint32_t index = 0; index < nodes.size(); ++index) {
    const Node& node = nodes[index];
    if (node.has_answered || !node.refused_last) continue;
    findings.add({.conduct = Conduct::reads_refused,
                  .node = index,
                  .count = node.refused,
                  .example = describe_client_error(node.first->error)});
  }
}

}  // namespace bruit::workbench
