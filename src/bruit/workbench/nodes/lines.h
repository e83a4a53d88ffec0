// Lines: packets as the lines that programs read and write, and all that can be wrong with what
// they write (Maelstrom 0.2.4, doc/protocol.md, process.clj, net.clj).
//
// Both hosts of programs use it, that of processes and that of nodes of our library, so that either
// accepts and refuses the same.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "bruit/maelstrom/codec.h"
#include "bruit/workbench/nodes/host.h"
#include "bruit/workbench/nodes/recent_input.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

class Lines {
 public:
  // Both outlive the object.
  Lines(const TestOptions& options, HostContext& context);

  // Appends the packet as the line that `node` reads, line break included.
  void write(const Packet& packet, std::uint32_t node, std::string& out);

  // Sends the message that `node` printed, without its line break. What is a lapse is told. Returns
  // what is so wrong with the line that the test cannot go on, for people, to follow "node n1 ".
  std::optional<std::string> read(std::uint32_t node, std::string_view line, Time now);

  maelstrom::MessageReader& reader() { return reader_; }

  // The node has handled all of its input.
  void on_idle(std::uint32_t node) { inputs_[node].on_idle(); }
  // A new process of the node starts.
  void on_launch(std::uint32_t node) { inputs_[node] = {}; }
  // For the report of a crash: what the node was handling (recent_input.h).
  std::string describe_input(std::uint32_t node, std::size_t unread_bytes) const {
    return inputs_[node].describe(unread_bytes);
  }
  std::optional<std::uint64_t> handled_packet(std::uint32_t node, std::size_t unread_bytes) const {
    return inputs_[node].handled_packet(unread_bytes);
  }
  // For the report of any failure: the node's first reply with src and dest swapped, after a line
  // break. Empty if there was none.
  std::string describe_swap(std::uint32_t node) const {
    return swaps_[node].empty() ? "" : "\n  " + swaps_[node];
  }

 private:
  void append_name(Endpoint endpoint, std::string& out) const;
  std::optional<Endpoint> find(std::string_view name) const;
  std::string find_swap(std::uint32_t node, Endpoint source, const maelstrom::Message& message);

  const TestOptions& options_;
  HostContext& context_;
  std::unordered_map<std::string, std::uint32_t> index_of_;
  maelstrom::MessageReader reader_{maelstrom::Strictness::as_maelstrom};
  std::vector<RecentInput> inputs_;  // by node
  std::vector<std::string> swaps_;   // by node
  std::uint32_t clients_seen_ = 0;   // numbers below it have sent something
};

}  // namespace bruit::workbench
