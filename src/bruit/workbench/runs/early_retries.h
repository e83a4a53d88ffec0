// EarlyRetries: finds nodes whose timeout is shorter than the round trip.
//
// A request is retried early if its sender repeats the body on the same link before the reply to
// the first copy arrives. That must hold for most answered requests of a type, so a lost message or
// a slow moment does not count. Three other things repeat a body too:
//
// * A node that forwards duplicates. It has then received the body as often as it has sent it.
// * Clients that ask for the same twice. Only the values of a set are unique, so in other workloads
//   a copy must keep its msg_id, or be sent when the load is over.
// * Periodic gossip. It goes on after the reply, with new ids and one body at a time. A node that
//   ignores late replies to its only batch looks the same, so this case has `may_be_gossip`.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class EarlyRetries final : public EventLog {
 public:
  struct Diagnosis {
    Verdict::Finding note;       // of the kind `early-retries`
    bool may_be_gossip = false;  // The note is then of use only if the test has failed.
    bool is_endless = false;     // The copies went on long after the replies.
  };

  // `engine` outlives the object.
  explicit EarlyRetries(const Engine& engine) : engine_(engine) {}

  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;
  void on_lost(const Packet& packet, Time now) override;

  // Of the first type that has early retries. It is linear in the first 2,000 requests.
  std::optional<Diagnosis> diagnosis() const;

 private:
  using Link = std::tuple<std::uint32_t, std::uint32_t>;  // the sender and the receiver
  // One body on one link. The durations count from its first copy.
  struct Request {
    Time sent{};
    std::string id{};
    bool is_own = false;  // Its sender had not received this body.
    std::optional<Duration> first_repeat{};
    std::optional<Duration> round_trip{};
    bool is_forwarded = false;  // The first repeat passed a duplicate on.
    bool keeps_id = false;
    std::size_t late_copies = 0;  // after the reply
    bool is_interleaved = false;  // Two other bodies came between two of its copies.
  };
  struct Series {
    std::map<std::tuple<Link, std::size_t>, Request> requests;  // with the hash of the body
    std::map<Link, std::array<std::size_t, 2>> latest_bodies;   // two different ones, newest first
    std::string first_id;
    bool is_numbered = false;  // It has had more than one msg_id.
  };

  // Null unless the packet is a JSON message between two nodes, and the limit has not been reached.
  const boost::json::object* body_of(const Packet& packet) const;
  bool has_unique_values() const;
  void note_copy(Request& request, Time now, bool is_recent) const;
  std::optional<Diagnosis> diagnose(const std::string& type, const Series& series) const;

  const Engine& engine_;
  std::map<std::string, Series> by_type_;
  std::map<std::tuple<Link, std::string>, Request*> unanswered_;            // with the msg_id
  std::map<std::tuple<std::uint32_t, std::size_t>, std::size_t> receipts_;  // by node and body
  std::size_t requests_ = 0;
  std::size_t copies_ = 0;  // of all requests, followed or not
};

}  // namespace bruit::workbench
