// What a test records about the packets between its hosts. Times count from the start of the load.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/program_fault.h"
#include "bruit/core/time.h"

namespace bruit::workbench {

// Later packets are not recorded, so no fault aims at them or is named after them.
inline constexpr std::size_t recorded_packets_max = 500'000;

struct PacketRecord {
  // record.json stores these numbers, so they never change. sandbox::WirePacket::Kind has the same.
  enum class Kind : std::uint8_t {
    connect = 0,
    accept = 1,
    data = 2,
    close = 3,
    reset = 4,
    datagram = 5,
    refusal = 6
  };

  core::Duration at{};  // when it arrived or was lost
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  std::uint32_t size = 0;
  bool is_reply = false;  // Its sender has accepted the connection.
  // As first_words_of() in text_shapes.h returns them. Those that may be secret are hidden.
  std::string words{};
  std::string shown{};  // its first bytes, fit to be shown, if the test keeps payloads
  Kind kind = Kind::data;
  core::Duration sent{};
  std::uint64_t connection = 0;  // the same in both directions; zero for a datagram
  std::uint64_t offset = 0;      // the bytes that its sender has sent on the connection before it
  bool is_lost = false;
  std::uint64_t order = 0;  // as in sandbox::WirePacket
  std::string label{};      // as packet_labels.h gives it; empty in any other protocol
  // It tells the kinds of SQL statement apart, whose labels may be cut short. Zero for the rest.
  std::uint32_t statement = 0;
  bool is_part = false;  // It belongs to a statement that another segment executes.
  bool begins_http_request = false;
  bool can_be_refused = false;  // It begins a request in a protocol that RefuseRequests knows.

  // The last reply to `setup` can arrive at the very instant at which the load begins.
  bool precedes_load() const { return at <= core::Duration::zero(); }
  bool has_data() const { return size > 0; }
  // What it shares with the packets that are like it. It is not empty if there is a label.
  std::string label_words() const;
  // Its label, or else its readable words. It may be empty.
  std::string name() const;
  // Its label, or else what the record has of its payload. It is never empty.
  std::string content() const;
  // "COMMIT" with its quotes, or "a packet".
  std::string quoted_name() const;
  // Sets `size`, `words` and `shown`. `head` has at least the first 100 of its bytes.
  void describe_payload(std::string_view head, std::size_t size_sent);
};

std::vector<PacketRecord> with_data(std::span<const PacketRecord> packets);

struct NumberedSegment {
  const PacketRecord* packet = nullptr;
  std::uint32_t number = 0;  // as StrikeSegment::number, for a fault at the start of the load
};
// The TCP segments with data that were sent since the load began and have arrived, in the order of
// their sending. They point into `packets`.
std::vector<NumberedSegment> numbered_segments(std::span<const PacketRecord> packets);

// bruit cannot send a longer request or pass on a longer reply.
inline constexpr std::size_t raced_bytes_max = std::size_t{16} << 20U;

inline constexpr unsigned first_server_error = 500;  // among the statuses of HTTP

// An HTTP/1 request of an application's load, or one that bruit has sent in its name.
struct LoadRequest {
  std::string label{};
  std::uint64_t connection = 0;
  std::uint64_t order = 0;                // of its last segment
  core::Duration sent{};                  // that segment
  std::optional<core::Duration> ended{};  // with its reply or its connection
  unsigned status = 0;                    // 0 without a reply
  bool has_retry_after = false;
  bool only_reads = false;    // It is no POST, PUT, PATCH or DELETE.
  bool is_too_large = false;  // beyond `raced_bytes_max`
  // It has a cookie or an identifier from the reply to the previous request, so no client could
  // send it before that reply.
  bool needs_previous_reply = false;
  unsigned first_status = 0;  // if it was refused with that status, and bruit has sent it again

  // Whether its server has closed the connection instead of replying, or has reported an error.
  bool has_error() const { return ended && (status == 0 || status >= first_server_error); }
  // Whether its status is the one with which servers report that a call has missed its deadline.
  bool has_given_up() const { return status == 503 || status == 504; }
};

// What the faults of segments have met, and what they could meet.
struct SegmentObservations {
  struct Race {
    // Why an overlap with the load's next request shows nothing. record.json stores these numbers.
    enum class Flaw : std::uint8_t { none = 0, other_request = 1, no_reply = 2, deadline = 3 };

    LoadRequest original;
    LoadRequest other{};
    bool is_with_next = false;  // `other` is the load's next request, instead of a copy.
    bool was_claimed = false;   // The load has sent that request too, and has got the kept reply.
    Flaw flaw = Flaw::none;
    std::uint64_t held = 0;  // the order of the segment that was delayed meanwhile, or 0
  };

  struct Burst {
    LoadRequest original;
    std::vector<LoadRequest> copies{};
  };

  std::vector<LoadRequest> requests{};  // the first ones
  // For each StrikeSegment and OverlapRequests: the order of its segment, or 0 if it met none.
  std::vector<std::uint64_t> struck{};
  std::optional<Race> race{};
  std::optional<Burst> burst{};
  // From a server to a client, for each idle connection that the server has closed during a rest.
  std::vector<HostLink> closing_links{};
  // From the sender of the first request that met a forgotten or a closed connection.
  std::optional<HostLink> stale_link{};
};

}  // namespace bruit::workbench
