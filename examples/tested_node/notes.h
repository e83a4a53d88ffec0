// Notes: a node for Maelstrom's broadcast workload, with a mistake that only a restart shows. The
// example of docs/workbench/cpp/testing-nodes.md.
//
// Who learns of a note tells every other node, again and again until it answers. So neither lost
// messages nor partitions do harm. But a node that was killed begins with nothing, and nobody tells
// it again what its former life had heard already; unless it asks, which is what `catches_up` is
// for.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "bruit/maelstrom.h"

namespace notes {

using bruit::maelstrom::field;
using bruit::maelstrom::Node;
using bruit::maelstrom::Task;

struct Broadcast {
  static constexpr std::string_view type = "broadcast";
  std::int64_t message = 0;
  static constexpr auto fields = std::tuple(field("message", &Broadcast::message));
};
struct BroadcastOk {
  static constexpr std::string_view type = "broadcast_ok";
  static constexpr std::tuple<> fields{};
};
struct Read {
  static constexpr std::string_view type = "read";
  static constexpr std::tuple<> fields{};
};
struct ReadOk {
  static constexpr std::string_view type = "read_ok";
  std::set<std::int64_t> messages;
  static constexpr auto fields = std::tuple(field("messages", &ReadOk::messages));
};
struct Topology {
  static constexpr std::string_view type = "topology";
  static constexpr std::tuple<> fields{};
};
struct TopologyOk {
  static constexpr std::string_view type = "topology_ok";
  static constexpr std::tuple<> fields{};
};

class Notes {
 public:
  Notes(Node& node, bool catches_up) : node_(node) {
    node.on<Broadcast>([this](const Broadcast& request) {
      learn(request.message);
      return BroadcastOk{};
    });
    node.on<Read>([this](const Read&) { return ReadOk{notes_}; });
    // The first that a node hears, in each of its lives.
    node.on<Topology>([this, catches_up](const Topology&) {
      for (const auto& peer : peers()) {
        if (catches_up) node_.spawn(ask(peer));
      }
      return TopologyOk{};
    });
  }

 private:
  std::vector<std::string> peers() const {
    std::vector<std::string> others;
    for (const auto& id : node_.node_ids()) {
      if (id != node_.id()) others.push_back(id);
    }
    return others;
  }

  void learn(std::int64_t note) {
    if (!notes_.insert(note).second) return;
    for (const auto& peer : peers()) node_.spawn(tell(peer, note));
  }

  Task<> tell(std::string peer, std::int64_t note) {
    const Broadcast news{note};
    co_await node_.ask_until_answered<BroadcastOk>(peer, news);
  }

  Task<> ask(std::string peer) {
    const Read all;
    const ReadOk reply = co_await node_.ask_until_answered<ReadOk>(peer, all);
    for (const std::int64_t note : reply.messages) learn(note);
  }

  Node& node_;
  std::set<std::int64_t> notes_;
};

}  // namespace notes
