#include "bruit/agent/server/input_budget.h"

#include <utility>

#include "bruit/agent/server/session.h"

namespace bruit::agent {

// Idle clients keep their buffers, so half of the limit is reserved for large requests.
bool InputBudget::has_spare_room() const { return bytes_ < total_input_bytes_max / 2; }

bool InputBudget::is_exceeded() const { return bytes_ > total_input_bytes_max; }

bool InputBudget::try_to_grow(Session& session, Share& share, std::size_t bytes,
                              Command::Writes kind) {
  if (share.request == 0) {
    share.request = ++last_request_;
    share.kind = kind;
    line_of(share).requests.insert(share.request);
  }
  Line& line = line_of(share);
  const std::size_t further_bytes = bytes - share.bytes;
  const bool never_waits =
      bytes < small_request_bytes_max || share.request == *line.requests.begin();
  if (bytes_ + further_bytes > total_input_bytes_max && !never_waits) {
    line.waiting[share.request] = {&session, further_bytes};
    return false;
  }
  line.waiting.erase(share.request);
  resize(share, bytes);
  return true;
}

void InputBudget::resize(Share& share, std::size_t bytes) {
  const std::size_t before = std::exchange(share.bytes, bytes);
  bytes_ = bytes_ - before + bytes;
  if (bytes < before) wake_waiting();
}

void InputBudget::end_request(Share& share) {
  if (share.request == 0) return;
  line_of(share).waiting.erase(share.request);
  line_of(share).requests.erase(std::exchange(share.request, 0));
  wake_waiting();
}

void InputBudget::wake_waiting() {
  for (const Line& line : lines_) {
    std::size_t bytes = bytes_;
    for (const auto& [request, waiting] : line.waiting) {
      bytes += waiting.further_bytes;
      if (bytes > total_input_bytes_max && request != *line.requests.begin()) break;
      waiting.session->schedule_turn();
    }
  }
}

}  // namespace bruit::agent
