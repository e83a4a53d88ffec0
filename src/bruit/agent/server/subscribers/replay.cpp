#include "bruit/agent/server/subscribers/replay.h"

#include "bruit/agent/server/command.h"

namespace bruit::agent {
namespace {

std::size_t index_of_starts(mesh::Space space, bool is_pattern) {
  if (is_pattern) return 2;
  return space == shard_space ? 1 : 0;
}

}  // namespace

void Replay::add(const mesh::Mesh& mesh, mesh::Space space, std::string_view name, bool is_pattern,
                 mesh::Cursor start, mesh::Cursor delivered, std::optional<mesh::Cursor>& behind) {
  const mesh::Cursor received = behind.value_or(delivered);
  // One command or transaction can add several subscriptions, which then share a replay.
  const bool is_running = received < until_;
  if (!is_running && start >= received) return;
  const mesh::ReadOptions first{.after = start, .limit = 1, .space = space, .is_peek = true};
  if (!is_pattern && mesh.measure(name, first).size() == 0) return;

  if (!is_running) {
    *this = {};
    until_ = received;
  }
  TopicSet& topics = space == shard_space ? names_.shards : names_.topics;
  (is_pattern ? names_.patterns : topics).emplace(name);
  starts_[index_of_starts(space, is_pattern)][std::string(name)] = start;
  if (start < received) behind = start;
}

bool Replay::repeats(const mesh::Value& value, const std::string* pattern) const {
  if (!covers(value.cursor)) return false;
  const TopicMap<mesh::Cursor>& starts = starts_[index_of_starts(value.space, pattern != nullptr)];
  const auto start = starts.find(pattern != nullptr ? std::string_view(*pattern) : value.topic);
  return start == starts.end() || value.cursor <= start->second;
}

}  // namespace bruit::agent
