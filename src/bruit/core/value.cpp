#include "bruit/core/value.h"

#include <cstring>
#include <limits>
#include <new>

#include "bruit/core/check.h"
#include "bruit/core/fnv.h"

namespace bruit::core {

Value::Value(std::string_view bytes) {
  BRUIT_CHECK(bytes.size() <= std::numeric_limits<std::uint32_t>::max());
  void* memory = ::operator new(sizeof(Block) + bytes.size());
  block_ = new (memory)
      Block{.hash{0}, .references = 1, .size = static_cast<std::uint32_t>(bytes.size())};
  if (!bytes.empty()) std::memcpy(static_cast<void*>(block_ + 1), bytes.data(), bytes.size());
}

std::uint64_t Value::compute_hash() const noexcept {
  const std::uint64_t hash = fnv1a(bytes());
  block_->hash.store(hash, std::memory_order_relaxed);
  return hash;
}

void Value::destroy(Block* block) noexcept { ::operator delete(block); }

}  // namespace bruit::core
