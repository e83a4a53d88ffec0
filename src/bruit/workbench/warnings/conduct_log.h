// ConductLog: what the messages of a run show of the nodes' conduct (warnings/conduct.h): answers
// that break the protocol or reach nobody, processes left behind, and how long nodes took to
// answer.
//
// The time of an answer is that from the moment when the request was written to the node until its
// answer was read, so without what the network holds up; long ones of a node that the test had
// frozen meanwhile are left out. Nodes that answer only when a value has reached the others look
// better than they are by as much: stable latency counts from the acknowledgement.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/trace/event_log.h"
#include "bruit/workbench/warnings/conduct.h"

namespace bruit::workbench {

class ConductLog final : public EventLog {
 public:
  explicit ConductLog(const TestOptions& options);

  // An answer that takes this long, or longer, was held back: in this time the node could have
  // heard from another. Less than `held_back_floor` proves nothing on a machine with other work.
  static constexpr Duration held_back_floor = std::chrono::milliseconds(100);
  // A node held answers back if they are at least this many and this share of its answers. Guess:
  // fewer may be a pause of the machine.
  static constexpr std::uint64_t held_back_least = 3;
  static constexpr double held_back_share = 0.05;
  // A node sends a storm if it sends more messages than this for each operation and node. Guess:
  // flooding with acknowledgements takes two, a gossip of all with all each 100 ms at 5 operations
  // a second some 2 too.
  static constexpr std::uint64_t storm_per_operation_and_node = 10;

  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;
  void on_operation(const Op& op, Time now) override;
  void on_lapse(std::optional<std::uint32_t> node, Lapse kind, std::string_view what,
                Time now) override;
  void on_left_behind(std::optional<std::uint32_t> node, std::string_view what) override;
  void on_fault(const Fault& fault, Time now) override;
  void on_faults_over(Time now) override;

  // By node: how many of its latest requests nobody answered. Only those count that the node got,
  // in its present life, and while nodes could reach each other; and none of before a wrong or late
  // answer: who gives such is not silent. Last reads always count: what a node has to recover in is
  // LoadOptions::recovery.
  std::vector<std::uint64_t> unanswered() const;
  // What the test itself did to nodes and disks.
  Outages outages() const { return outages_of(faults_, started_at_.value_or(Time{})); }
  const FaultStretches& faults() const { return faults_; }
  // Everything so far.
  Findings findings() const;
  // {:broadcast {0.5 0.12, 0.95 .., 0.99 .., 1 ..}, :read {..}}, milliseconds; nil before the first
  // answer.
  Edn answer_times() const;

 private:
  struct Worker {
    bool asking = false;
    std::optional<Time> received_at;  // by the node
    std::optional<Time> answered_at;  // the latest message to the client
  };
  struct Answer {
    std::uint32_t node = 0;
    Duration took{};
  };
  struct Node {
    std::uint64_t unanswered = 0;      // see above
    std::optional<Time> strayed_at;    // its latest answer that nobody waited for
    std::uint64_t sent_to_others = 0;  // messages to nodes and services
    bool answers_itself = false;       // it sent itself what looks like an answer
    // Under Maelstrom a node knows that all peers exist once a client has sent it a request other
    // than `init`, or such a peer has sent it a message. Until then it knows only `early_senders`.
    bool knows_peers_exist = false;
    std::set<std::uint32_t> early_senders{};
    std::optional<Time> first_sent{};
  };

  Worker* worker_of(Endpoint client);
  void note_early_message(const Packet& packet);
  void learn_of_peers(const Packet& packet);
  // The test itself had killed or frozen the node at some time in between. After the first
  // operation.
  bool was_down(std::uint32_t node, Time begun, Time ended) const;
  // How many messages the node sent to others for each operation, if that is a storm.
  std::optional<std::uint64_t> storm_of(std::uint32_t node) const;
  void add_storms(Findings& findings) const;
  void add_held_back(Findings& findings, std::string_view f, Conduct conduct) const;

  std::vector<std::string> names_;
  Cluster cluster_;
  Workload workload_;
  bool judges_times_;  // in other workloads a node may have to ask others first
  Duration held_back_after_;
  std::vector<Worker> workers_;
  std::vector<std::uint32_t> worker_of_client_;  // by number, from the first client of the load on
  std::optional<std::uint32_t> invoking_;        // the worker whose request is sent next
  std::map<std::string, std::vector<Answer>, std::less<>> answers_;  // by f
  std::optional<Time> started_at_;
  Findings findings_;
  FaultStretches faults_;
  bool faults_are_over_ = false;  // what is asked now are the last reads
  std::vector<Node> nodes_;
  std::uint64_t operations_ = 0;
};

}  // namespace bruit::workbench
