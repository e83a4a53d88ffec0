// Stale replies of seq-kv: replies that ignore a write which the service had already acknowledged.
//
// Sequential consistency allows them. The service may execute any request that changes nothing on
// an old state: a read, a swap that fails, or a swap or write of the value that the key had then.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

// Keys and values are JSON texts.
struct SeqKvReply {
  enum class Kind : std::uint8_t {
    read,      // a value, or key-does-not-exist
    written,   // write_ok
    swapped,   // cas_ok
    rejected,  // a swap that failed
  };
  struct Staleness {
    std::string returned;  // for people: a value, an error, or what the service acknowledged
    std::string seen;      // the value that the node must assume; empty for a missing key
    std::string latest;
    std::uint32_t writer = 0;  // the node that wrote `latest`
    Time written_at{};
  };

  Kind kind{};
  std::string key;
  std::optional<Staleness> stale{};
};

// Follows the messages to and from seq-kv, in the order of sending.
class StaleReplyDetector {
 public:
  void on_request(std::uint32_t node, const boost::json::object& body);
  // Nothing if the request is unknown or malformed.
  std::optional<SeqKvReply> on_reply(std::uint32_t node, const boost::json::object& body, Time now);

 private:
  struct Request {
    bool is_swap = false;
    std::string key;
    std::string from;
    std::string to;  // the value of a write, or the new value of a swap
  };
  struct Write {
    std::string value;
    std::uint32_t node = 0;
    Time at{};
  };

  // By node and msg_id. Requests with the same ID are answered in order.
  std::multimap<std::pair<std::uint32_t, std::string>, Request> requests_;
  std::map<std::string, Write> latest_;  // by key
};

// A stale reply that a node received. A position is the number of operations that the history had
// at that moment, which orders events of the same instant.
struct ReceivedStaleReply {
  static constexpr std::size_t never = ~std::size_t{0};

  std::uint32_t node = 0;
  std::uint64_t packet = 0;
  std::string key;
  SeqKvReply::Staleness staleness;
  Time sent_at{};
  std::size_t position = 0;
  // The position of the node's next read or successful swap of the key.
  std::size_t superseded_at = never;
  // Before that, the node replaced the value with `write`, or a swap of it failed.
  bool is_overwritten = false;
  bool has_failed_swap = false;
};

class StaleReplyLog final : public EventLog {
 public:
  // If the recorded values exceed this size, the older half of the replies is dropped.
  static constexpr std::size_t bytes_max = 64'000'000;

  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;
  void on_lost(const Packet& packet, Time /*now*/) override { in_flight_.erase(packet.id); }
  void on_operation(const Op& op, Time /*now*/) override { position_ = op.index + 1; }

  // In the order of receipt.
  const std::vector<ReceivedStaleReply>& replies() const { return replies_; }

 private:
  void record(const Packet& packet, SeqKvReply&& reply);

  StaleReplyDetector detector_;
  std::unordered_map<std::uint64_t, SeqKvReply> in_flight_;  // by packet
  std::vector<ReceivedStaleReply> replies_;
  std::size_t dropped_ = 0;  // from the front of replies_
  std::size_t bytes_ = 0;
  // By node and key: the reply that is not yet superseded, counted from the first of the run.
  std::map<std::pair<std::uint32_t, std::string>, std::size_t> current_;
  std::size_t position_ = 0;
};

}  // namespace bruit::workbench
