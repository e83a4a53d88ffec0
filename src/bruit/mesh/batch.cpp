#include "bruit/mesh/batch.h"

#include <utility>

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
  keys_.push_back({space, std::string(key), std::string(value), ttl});
  bytes_ += key.size() + value.size();
}

void Batch::erase(std::string_view key, Space space) {
  keys_.push_back({space, std::string(key), std::nullopt, std::nullopt});
  bytes_ += key.size();
}

void Batch::expire(std::string_view key, std::optional<std::chrono::nanoseconds> ttl, Space space) {
  keys_.push_back({space, std::string(key), std::nullopt, ttl, true});
  bytes_ += key.size();
}

void Batch::take_key_writes(Batch& other) {
  for (KeyWrite& write : other.keys_) {
    const std::size_t size = write.key.size() + (write.value ? write.value->size() : 0);
    other.bytes_ -= size;
    bytes_ += size;
    keys_.push_back(std::move(write));
  }
  other.keys_.clear();
}

void Batch::clear() {
  keys_.clear();
  values_.clear();
  stored_.clear();
  bytes_ = 0;
  awaits_keys_ = false;
}

}  // namespace bruit::mesh
