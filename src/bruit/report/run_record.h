// RunRecord: all that a report tells of a run, from the files that the run left.
//
// What is large is bounded: of a run with millions of messages the first ones are kept, or those
// before its failure, and the counts are of all.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/workbench/trace/timed_log.h"

namespace bruit::workbench::report {

// How much is kept.
struct Bounds {
  std::size_t messages = 100'000;
  std::size_t body_bytes = 16'000'000;  // of all bodies together
  std::size_t node_body_bytes = 1'000;  // of one body between nodes
  std::size_t client_body_bytes = 300;  // of one body from or to a client
  std::size_t arrivals = 1'000'000;     // values times nodes
  std::optional<Duration> from{};       // earlier messages are only counted
};

// Who sends and receives: a node or a service by its position, or any client.
inline constexpr std::uint32_t a_client = 0xffff'ffff;
inline constexpr std::uint32_t no_message = 0xffff'ffff;

// All times are since the load began, as in a history; what was before it is negative.
struct Message {
  enum class Fate : std::uint8_t { under_way, received, lost };

  Duration sent{};
  Duration ended{};  // when it was received or lost
  // The messages that were sent between this one and its end. Orders events of the same time.
  std::uint32_t sent_meanwhile = 0;
  std::uint64_t id = 0;
  std::uint32_t from = a_client;
  std::uint32_t to = a_client;
  std::uint32_t type = 0;  // a position in RunRecord::types
  Fate fate = Fate::under_way;
  bool is_heartbeat = false;  // as in heartbeats.h; in an application, a database's handshake
  bool is_duplicated = false;  // the network delivered it more than once

  bool between_nodes() const { return from != a_client && to != a_client; }
};

// A message that reached its receiver late, after a newer one on its link, or for a second time.
struct IrregularDelivery {
  std::uint32_t message = 0;  // This and the other numbers are positions in RunRecord::messages.
  Duration at{};
  std::uint32_t last_sent = 0;  // before the arrival; orders events of the same time
  // The newest message on the link that had arrived before, if it is newer than this one.
  std::uint32_t overtaken_by = no_message;
  bool is_copy = false;
  bool is_late = false;    // never set for a copy
  bool met_pause = false;  // `at` is then the end of the receiver's pause

  bool is_overtaken() const { return overtaken_by != no_message; }
};

// What a message of an application has beyond that of a node.
struct PacketDetail {
  // Of a request or of its reply: in a race with a copy, or in an overlap with the next request.
  enum class Role : std::uint8_t { none, original, copy, first, second };

  std::uint32_t connection = 0;  // counted from 1 in the order of their first messages; 0 for UDP
  Role role = Role::none;
  bool is_reply = false;
};

// One or several equal calls in a row with which a host has changed or synced a file.
struct FileCall {
  Duration at{};  // of the first
  std::uint32_t node = 0;
  std::string text;  // "write() of log"
  std::uint64_t count = 1;
};

struct MessageType {
  std::string name;  // of the body; "?" if it has none
  std::uint64_t between_nodes = 0;
  std::uint64_t with_clients = 0;
};

// A node has a value from now on.
struct Arrival {
  enum class Source : std::uint8_t {
    shown,    // the simulated node says so
    message,  // a message with it arrived
    read,     // the node listed it to a client
  };

  Duration at{};
  ElementId element = 0;
  std::uint32_t node = 0;
  std::uint32_t message = no_message;  // that brought it (or, of a read, the answer)
  Source source = Source::shown;
};

struct Note {
  Duration at{};
  std::string text;
  bool is_of_jepsen = false;  // an entry of its nemesis, and not a line of a schedule
};

// In the directory of a run that `bruit hunt` keeps: the command that runs the test again.
inline constexpr std::string_view replay_file_name = "replay.txt";
inline constexpr std::string_view replay_finding_file_name = "replay-finding.txt";

struct RunRecord {
  std::string folder;  // where it lies, for people
  std::string workload;
  std::vector<std::string> nodes;  // and after them the services that they asked: "lin-kv"
  std::uint32_t services = 0;      // how many of these
  boost::json::object options;
  Edn results;                // nil if the run has none
  std::string results_error;  // why results.edn is unreadable; empty if it is readable or absent
  std::string why;            // what is wrong with transactions or a log, in words
  std::string replay;         // the command in replay_file_name; may be empty
  std::string replay_finding;  // likewise for replay_finding_file_name
  History history;
  std::unordered_set<ElementId> died;  // with the only node that had them, as the results say

  bool has_trace = false;
  bool complete = false;          // the trace has its last line
  std::optional<bool> passed;     // as that line says
  std::uint64_t left_out = 0;     // events beyond the limit of the trace
  std::vector<Message> messages;  // in the order of sending
  std::size_t messages_before_load = 0;
  // Ascending by message, and for each message by time.
  std::vector<IrregularDelivery> irregular_deliveries;
  std::vector<MessageType> types;
  // These three belong to an application.
  std::vector<PacketDetail> packet_details;  // by message
  std::vector<FileCall> file_calls;          // by time
  std::string first_fault;                   // what the verdict tells about it; may be empty
  // Of messages[i], on one line: bodies[body_ends[i - 1], body_ends[i]), a line break at its end.
  std::string bodies;
  std::vector<std::size_t> body_ends;
  std::size_t bodies_kept = 0;  // of the first so many messages
  // Of messages[i], values that were broadcast: carried[carried_ends[i - 1], carried_ends[i]).
  std::vector<ElementId> carried;
  std::vector<std::size_t> carried_ends;
  std::uint64_t message_count = 0;  // of all, kept or not
  // Messages sent in each second of the load and after.
  std::vector<std::uint64_t> between_nodes_by_second;
  std::vector<std::uint64_t> with_clients_by_second;

  // By time, the first of each value at each node. Of real processes it is inferred.
  std::vector<Arrival> arrivals;
  bool arrivals_are_inferred = false;
  // Some may be missing: who has no arrival of a value may have it all the same.
  bool arrivals_are_partial = false;
  std::vector<Note> faults;  // lines of a schedule: "kill n2"
  std::optional<Duration> faults_over;
  std::vector<Note> violations;
  Duration load_began{};                   // since the run began
  std::vector<LogLine> log;                // with times since the load began
  std::vector<std::size_t> stale_replies;  // of seq-kv: ascending positions in `messages`
  std::string last_stale_reply;            // what it returned, and the write that it missed

  // Those of the cluster. Services hold nothing for clients to read, and have no client.
  std::uint32_t node_count() const { return static_cast<std::uint32_t>(nodes.size()) - services; }
  // Its messages are then its packets, as in packet_messages.h.
  bool is_of_application() const { return workload == "application"; }
  // Empty if it was not kept.
  std::string_view body_of(std::size_t message) const {
    const std::size_t begin = message == 0 ? 0 : body_ends[message - 1];
    return std::string_view(bodies).substr(begin, body_ends[message] - begin - 1);
  }
  std::span<const ElementId> carried_by(std::size_t message) const {
    const std::size_t begin = message == 0 ? 0 : carried_ends[message - 1];
    return {carried.data() + begin, carried_ends[message] - begin};
  }
};

// Nothing unless the record has the number of clients.
std::optional<Cluster> cluster_of_run(const RunRecord& record);
// The node that a client process talks to, if the record has the size of the cluster.
std::optional<std::uint32_t> node_of_process(const RunRecord& record, std::int64_t process);

}  // namespace bruit::workbench::report
