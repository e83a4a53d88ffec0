#include "bruit/agent/server/subscribers/pending_pushes.h"

#include <algorithm>

namespace bruit::agent {

template <typename Push>
template <typename Visit>
void PendingPushes::Queue<Push>::note_write(std::uint64_t end, std::size_t left,
                                            const Visit& visit) {
  for (; has_unwritten() && unwritten_bytes - items[written].extent >= left; ++written) {
    Item& item = items[written];
    unwritten_bytes -= static_cast<std::size_t>(item.extent);
    item.extent = end + left - unwritten_bytes;
    visit(item.push);
  }
}

template <typename Push>
void PendingPushes::Queue<Push>::forget_until(std::uint64_t received) {
  std::size_t count = 0;
  while (count < written && items[count].extent <= received) ++count;
  written -= count;
  erase_oldest(items, count);
}

std::optional<mesh::Cursor> PendingPushes::earliest_message() const {
  if (messages_.empty()) return std::nullopt;
  return std::ranges::min(messages_.items, {}, &Queue<mesh::Cursor>::Item::push).push;
}

void PendingPushes::note_write(std::size_t bytes, std::size_t left, TurnClock::time_point now,
                               mesh::Mesh* mesh) {
  if (bytes == 0 || empty()) return;
  backlog_.add(bytes, now);
  messages_.note_write(backlog_.end(), left, [mesh](mesh::Cursor cursor) {
    if (mesh != nullptr) mesh->note_delivery(cursor, mesh::Delivery::sent);
  });
  events_.note_write(backlog_.end(), left, [mesh](const Event& event) {
    if (mesh == nullptr) return;
    mesh->note_key_delivery(event.database, event.key, event.has_expired, mesh::Delivery::sent);
  });
  reads_.note_write(backlog_.end(), left, [](const Read&) {});  // Mesh::read() has reported those.
}

void PendingPushes::forget_received(std::size_t queued) {
  const std::uint64_t received = backlog_.trim(queued);
  messages_.forget_until(received);
  events_.forget_until(received);
  reads_.forget_until(received);
  if (empty()) backlog_.clear();
  kept_ = written();
}

void PendingPushes::give_up(mesh::Mesh& mesh) const {
  std::vector<mesh::Cursor> unsent;
  unsent.reserve(messages_.items.size());
  for (const auto& item : messages_.items) unsent.push_back(item.push);
  const auto add = [&unsent](const auto& entry) { unsent.push_back(entry.cursor); };
  for (const auto& item : reads_.items) {
    mesh::ReadOptions range = item.push.range;
    range.is_peek = true;
    mesh.read(item.push.topic, range, add, add);
  }
  for (const mesh::Cursor cursor : unsent) mesh.note_delivery(cursor, mesh::Delivery::unsent);
  // The mesh keeps the first `has_expired` of a key, which must be that of its latest event.
  std::for_each(events_.items.rbegin(), events_.items.rend(), [&mesh](const auto& item) {
    const Event& event = item.push;
    mesh.note_key_delivery(event.database, event.key, event.has_expired, mesh::Delivery::unsent);
  });
}

}  // namespace bruit::agent
