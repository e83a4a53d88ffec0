#include "bruit/mesh/batch.h"

#include "bruit/mesh/stored_value.h"

namespace bruit::mesh {

std::size_t Batch::publish(std::string_view topic, std::string_view bytes, Space space) {
  const std::size_t start = stored_.size();
  detail::append_label(space, topic, stored_);
  stored_ += bytes;
  values_.push_back({space, topic.size(), bytes.size(), stored_.size() - start});
  bytes_ += topic.size() + bytes.size();
  return values_.size() - 1;
}

void Batch::set(std::string_view key, std::string_view value,
                std::optional<std::chrono::nanoseconds> ttl, Space space) {
  written_.append(key).append(value);
  keys_.push_back({space, key.size(), value.size(), ttl});
  bytes_ += key.size() + value.size();
}

void Batch::erase(std::string_view key, Space space) {
  written_ += key;
  keys_.push_back({space, key.size(), std::nullopt, std::nullopt});
  bytes_ += key.size();
}

void Batch::expire(std::string_view key, std::optional<std::chrono::nanoseconds> ttl, Space space) {
  written_ += key;
  keys_.push_back({space, key.size(), std::nullopt, ttl, true});
  bytes_ += key.size();
}

void Batch::take_key_writes(Batch& other) {
  written_ += other.written_;
  keys_.append_range(other.keys_);
  bytes_ += other.written_.size();
  other.bytes_ -= other.written_.size();
  other.written_.clear();
  other.keys_.clear();
}

void Batch::clear() {
  keys_.clear();
  written_.clear();
  values_.clear();
  stored_.clear();
  bytes_ = 0;
  awaits_keys_ = false;
}

}  // namespace bruit::mesh
