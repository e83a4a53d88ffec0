// The classic solution of challenges 3a to 3e in one file: a spanning tree, retries and batches.
//
//     classic-broadcast        sends each value at once, which passes 3a to 3d
//     classic-broadcast 200    sends a batch on each link every 200 ms, which passes 3e
//
// The node that a client has called sends the value to the root. Every node that sees a value for
// the first time sends it to its children. docs/broadcast/classic.md explains why.
//
// Below are the batches (Batcher), the node with its retries (send), and the tree (central_tree).
#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/maelstrom.h"

namespace {

namespace maelstrom = bruit::maelstrom;
using maelstrom::Message;
using Body = boost::json::object;
using Values = boost::json::array;
using Names = std::vector<std::string>;
using std::chrono::milliseconds;

// --- The batches ---

// Collects values for each peer, and hands over the batches at each tick. It knows neither nodes
// nor messages, so its owner decides when a tick is and how a batch travels.
class Batcher {
 public:
  using Batch = std::vector<std::int64_t>;

  void add(const std::string& peer, std::int64_t value) { batches_[peer].push_back(value); }

  // Returns the batch of each peer that has one, and begins new ones. A later value therefore never
  // joins a batch that is in flight, whose acknowledgement would not cover it.
  std::map<std::string, Batch> tick() { return std::exchange(batches_, {}); }

 private:
  std::map<std::string, Batch> batches_;  // None of them is empty.
};

// --- The node ---

// A leaf has no children to forward to, and the root has no root to send to.
struct Root {
  Names children;
};
struct Relay {
  std::string root;
  Names children;
};
struct Leaf {
  std::string root;
};
using Role = std::variant<Root, Relay, Leaf>;

// Computes the node's place in the tree. It is defined below the node.
Role role_of(const std::string& id, const Names& nodes);

class ClassicBroadcast {
 public:
  ClassicBroadcast(maelstrom::Node& node, milliseconds batch_timeout)
      : node_(node),
        role_(role_of(node.id(), node.node_ids())),
        has_batches_(batch_timeout > milliseconds(0)) {
    node.on("broadcast", [this](const Message& request) {
      receive(request.body.at("message").as_int64(), Source::client);
      return Body{{"type", "broadcast_ok"}};
    });
    node.on("batch", [this](const Message& request) {
      for (const auto& value : request.body.at("messages").as_array()) {
        receive(value.as_int64(), Source::peer);
      }
      return Body{{"type", "batch_ok"}};
    });
    node.on("read", [this](const Message&) {
      return Body{{"type", "read_ok"}, {"messages", Values(seen_.begin(), seen_.end())}};
    });
    node.on("topology", [](const Message&) { return Body{{"type", "topology_ok"}}; });
    if (has_batches_) node.every(batch_timeout, [this] { flush(); });
  }

 private:
  enum class Source : std::uint8_t { client, peer };

  void receive(std::int64_t value, Source source) {
    if (!seen_.insert(value).second) return;
    std::visit([&](const auto& role) { pass_on(role, value, source); }, role_);
    if (!has_batches_) flush();
  }

  void pass_on(const Root& self, std::int64_t value, Source /*source*/) {
    for (const std::string& child : self.children) batcher_.add(child, value);
  }
  void pass_on(const Relay& self, std::int64_t value, Source source) {
    if (source == Source::client) batcher_.add(self.root, value);
    for (const std::string& child : self.children) batcher_.add(child, value);
  }
  void pass_on(const Leaf& self, std::int64_t value, Source source) {
    if (source == Source::client) batcher_.add(self.root, value);
  }

  void flush() {
    for (const auto& [peer, batch] : batcher_.tick()) {
      const Values values(batch.begin(), batch.end());
      node_.spawn(send(peer, {{"type", "batch"}, {"messages", values}}));
    }
  }

  // Challenge 3c: a partition drops messages silently, so the node retransmits the batch until the
  // peer acknowledges it. If only the acknowledgement was lost, the peer ignores the duplicates.
  maelstrom::Task<> send(std::string peer, Body batch) {
    constexpr milliseconds timeout_min{500};  // longer than the round trip of 3d
    constexpr milliseconds timeout_max{2000};
    for (milliseconds timeout = timeout_min;; timeout = std::min(2 * timeout, timeout_max)) {
      const maelstrom::CallResult reply = co_await node_.call(peer, batch, timeout).result();
      if (reply.ok()) co_return;
    }
  }

  maelstrom::Node& node_;
  Role role_;
  bool has_batches_;
  std::set<std::int64_t> seen_;
  Batcher batcher_;
};

// --- The tree. Every node computes the same one from the list of nodes in `init`. ---
//
//     n0    n1    n2    n3    n4
//      |     |     |     |     |
//     n5    n6    n7    n8    n9
//      |     |     |     |     |
//     n10 - n11 - n12 - n13 - n14
//      |     |     |     |     |
//     n15   n16   n17   n18   n19
//      |     |     |     |     |
//     n20   n21   n22   n23   n24

struct Tree {
  std::size_t root = 0;
  std::size_t depth = 0;
  std::vector<std::vector<std::size_t>> children{};  // of each node
};

// Maelstrom puts the nodes row by row into the smallest square that holds them. The neighbours in
// the row come first, so the search below follows the root's row and then each column.
std::vector<std::size_t> grid_neighbours(std::size_t node, std::size_t count) {
  std::size_t width = 1;
  while (width * width < count) ++width;
  std::vector<std::size_t> neighbours;
  if (node % width > 0) neighbours.push_back(node - 1);
  if ((node + 1) % width > 0 && node + 1 < count) neighbours.push_back(node + 1);
  if (node >= width) neighbours.push_back(node - width);
  if (node + width < count) neighbours.push_back(node + width);
  return neighbours;
}

// A breadth-first search reaches each node on a shortest path.
Tree shortest_paths_from(std::size_t root, std::size_t count) {
  Tree tree{.root = root};
  tree.children.resize(count);
  std::map<std::size_t, std::size_t> depths{{root, 0}};
  std::vector<std::size_t> queue{root};
  for (std::size_t next = 0; next < queue.size(); ++next) {
    const std::size_t node = queue[next];
    tree.depth = depths[node];
    for (const std::size_t neighbour : grid_neighbours(node, count)) {
      if (!depths.emplace(neighbour, tree.depth + 1).second) continue;
      tree.children[node].push_back(neighbour);
      queue.push_back(neighbour);
    }
  }
  return tree;
}

// The central node is the one whose tree is the shallowest.
Tree central_tree(std::size_t count) {
  Tree best = shortest_paths_from(0, count);
  for (std::size_t root = 1; root < count; ++root) {
    Tree tree = shortest_paths_from(root, count);
    if (tree.depth < best.depth) best = std::move(tree);
  }
  return best;
}

Role role_of(const std::string& id, const Names& nodes) {
  const Tree tree = central_tree(nodes.size());
  const auto self = static_cast<std::size_t>(std::ranges::find(nodes, id) - nodes.begin());
  Names children;
  for (const std::size_t child : tree.children.at(self)) children.push_back(nodes[child]);
  if (self == tree.root) return Root{children};
  if (children.empty()) return Leaf{nodes[tree.root]};
  return Relay{nodes[tree.root], children};
}

}  // namespace

int main(int argc, char** argv) {
  const std::string_view text = argc > 1 ? argv[1] : "0";
  std::uint32_t timeout = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), timeout);
  if (argc > 2 || error != std::errc() || end != text.data() + text.size()) {
    std::cerr << "The only argument is the batch timeout in milliseconds, such as 200.\n";
    return 2;
  }
  return maelstrom::run<ClassicBroadcast>(milliseconds(timeout));
}
