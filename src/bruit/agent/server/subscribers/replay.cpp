#include "bruit/agent/server/subscribers/replay.h"

#include "bruit/agent/server/command.h"

namespace bruit::agent {

void Replay::add(const mesh::Mesh& mesh, mesh::Space space, std::string_view name, bool is_pattern,
                 mesh::Cursor delivered, std::optional<mesh::Cursor>& behind) {
  const mesh::Cursor start = mesh.subscription_start();
  const mesh::Cursor received = behind.value_or(delivered);
  // One command or transaction can add several subscriptions, which then share a replay.
  const bool is_running = received < until_;
  if (!is_running && start >= received) return;
  const mesh::ReadOptions first{
      .after = start, .limit = 1, .skip_history = true, .space = space, .is_peek = true};
  if (!is_pattern && mesh.measure(name, first).size() == 0) return;

  if (!is_running) {
    *this = {};
    until_ = received;
  }
  TopicSet& topics = space == shard_space ? names_.shards : names_.topics;
  (is_pattern ? names_.patterns : topics).emplace(name);
  if (start < received) behind = start;
}

bool Replay::repeats(const mesh::Value& value, const std::string* pattern) const {
  if (!covers(value.cursor)) return false;
  if (pattern != nullptr) return !names_.patterns.contains(*pattern);
  return !(value.space == shard_space ? names_.shards : names_.topics).contains(value.topic);
}

}  // namespace bruit::agent
