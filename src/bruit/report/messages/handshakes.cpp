#include "bruit/report/messages/handshakes.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace bruit::workbench::report {
namespace {

// The labels are those of packet_labels.h, which joins the requests of one packet with "; ".
bool has_only_greetings(std::string_view label) {
  constexpr auto greetings = std::to_array<std::string_view>(
      {"startup", "authentication", "terminate", "quit", "HELLO", "AUTH", "CLIENT", "QUIT"});
  for (std::size_t at = 0; at < label.size();) {
    const std::size_t end = std::min(label.find("; ", at), label.size());
    const std::string_view request = label.substr(at, end - at);
    if (!std::ranges::contains(greetings, request.substr(0, request.find(' ')))) return false;
    at = end + 2;
  }
  return !label.empty();
}

bool is_refused_login(std::string_view label) {
  constexpr auto errors = std::to_array<std::string_view>({"FATAL", "ERR", "WRONGPASS", "NOAUTH"});
  return std::ranges::any_of(errors, [&](auto word) { return label.contains(word); });
}

}  // namespace

bool Handshakes::includes(const PacketRecord& packet) {
  if (packet.is_reply ? packet.label == "greeting" : has_only_greetings(packet.label)) {
    open_.insert(packet.connection);
  } else if (!packet.is_reply) {
    open_.erase(packet.connection);
  }
  return open_.contains(packet.connection) && !packet.is_lost && !is_refused_login(packet.label);
}

}  // namespace bruit::workbench::report
