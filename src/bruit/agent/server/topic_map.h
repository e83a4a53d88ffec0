// Hash containers with string keys that a string_view can look up.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace bruit::agent {

class Session;

struct TopicHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const {
    return std::hash<std::string_view>{}(text);
  }
};

template <typename Mapped>
using TopicMap = std::unordered_map<std::string, Mapped, TopicHash, std::equal_to<>>;
using TopicSet = std::unordered_set<std::string, TopicHash, std::equal_to<>>;

// A session removes itself from every index when it closes.
using SessionIndex = TopicMap<std::unordered_set<Session*>>;

inline void remove_from(SessionIndex& index, std::string_view key, Session& session) {
  const auto found = index.find(key);
  if (found == index.end()) return;
  found->second.erase(&session);
  if (found->second.empty()) index.erase(found);
}

}  // namespace bruit::agent
