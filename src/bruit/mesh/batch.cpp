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

void Batch::clear() {
  values_.clear();
  stored_.clear();
  bytes_ = 0;
}

}  // namespace bruit::mesh
