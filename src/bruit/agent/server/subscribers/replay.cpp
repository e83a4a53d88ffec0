#include "bruit/agent/server/subscribers/replay.h"

namespace bruit::agent {

void Replay::add(const mesh::Mesh& mesh, mesh::Space space, std::string_view name, bool is_pattern,
                 mesh::Cursor delivered, std::optional<mesh::Cursor>& behind) {
  const mesh::Cursor start = mesh.subscription_start();
  const mesh::Cursor received = behind.value_or(delivered);
  // One command or transaction can add several subscriptions, which then share a replay.
  const bool is_running = received < until_;
  if (!is_running && start >= received) return;
  // A replay passes the messages of all topics, which would make thousands of quiet channels slow.
  const mesh::ReadOptions first{.after = start, .limit = 1, .skip_history = true, .space = space};
  if (!is_pattern && mesh.measure(name, first).size() == 0) return;

  if (!is_running) {
    *this = {};
    until_ = received;
  }
  (is_pattern ? patterns_ : topics_[space]).emplace(name);
  if (start < received) behind = start;
}

bool Replay::repeats(const mesh::Value& value, const std::string* pattern) const {
  if (!covers(value.cursor)) return false;
  if (pattern != nullptr) return !patterns_.contains(*pattern);
  const auto topics = topics_.find(value.space);
  return topics == topics_.end() || !topics->second.contains(value.topic);
}

}  // namespace bruit::agent
