// RecentInput: the last lines that a node was given, to tell which one it was handling when it
// failed.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/workbench/network/packet.h"

namespace bruit::workbench {

class RecentInput {
 public:
  // `line` includes its line break.
  void on_delivered(const Packet& packet, std::string_view line);
  void on_replied(Endpoint to, std::int64_t in_reply_to);
  // The node has finished with all lines so far, and waits for more.
  void on_idle() { settled_ = count_; }

  // An excerpt of the request with this sender and msg_id, if it is among the last lines.
  std::optional<std::string> find_request(Endpoint from, std::int64_t msg_id) const;

  // Lines for the report of a crash, each after a line break. The node has not read the last
  // `unread_bytes` of its input. A node may read ahead, so there can be several candidates.
  std::string describe(std::size_t unread_bytes) const;
  // The id of the packet that the node was handling, if there is only one candidate.
  std::optional<std::uint64_t> handled_packet(std::size_t unread_bytes) const;

 private:
  struct Line {
    std::string text;      // its beginning
    std::size_t size = 0;  // of the whole line
    std::uint64_t packet = 0;
    Endpoint from = Endpoint::node(0);
    std::optional<std::int64_t> msg_id;
    bool is_answered = false;

    std::string shown() const;
  };
  static constexpr std::size_t lines_kept = 64;

  std::uint64_t oldest() const { return count_ < lines_kept ? 0 : count_ - lines_kept; }
  // The number after that of the last line that the node has read.
  std::uint64_t end_of_read(std::size_t unread_bytes) const;
  const Line& line_at(std::uint64_t number) const { return lines_[number % lines_kept]; }
  std::optional<std::uint64_t> number_of(Endpoint from, std::int64_t msg_id) const;

  std::array<Line, lines_kept> lines_;
  std::uint64_t count_ = 0;    // of all lines
  std::uint64_t settled_ = 0;  // the node had handled the lines before this one
};

}  // namespace bruit::workbench
