#include "bruit/core/value.h"

#include <algorithm>
#include <cstring>
#include <limits>
#include <new>

#include "bruit/core/check.h"
#include "bruit/core/fnv.h"

namespace bruit::core {
namespace {

// On AMD's Zen 3, glibc 2.36 copies a large block 30 times more slowly if the target is
// just ahead of the source within their pages. A large value that starts a buffer is such a case.
void copy_value(std::string_view bytes, char* to) {
  constexpr std::size_t page = 4096, slow_distance = 32, fast_piece = 2048;
  const std::uintptr_t distance =
      reinterpret_cast<std::uintptr_t>(to) - reinterpret_cast<std::uintptr_t>(bytes.data());
  const std::size_t piece = distance % page < slow_distance ? fast_piece : bytes.size();
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    std::memcpy(to + at, bytes.data() + at, std::min(piece, bytes.size() - at));
  }
}

}  // namespace

Value::Value(std::string_view bytes) {
  BRUIT_CHECK(bytes.size() <= std::numeric_limits<std::uint32_t>::max());
  void* memory = ::operator new(sizeof(Block) + bytes.size());
  block_ = new (memory)
      Block{.hash{0}, .references = 1, .size = static_cast<std::uint32_t>(bytes.size())};
  copy_value(bytes, reinterpret_cast<char*>(block_ + 1));
}

std::uint64_t Value::compute_hash() const noexcept {
  const std::uint64_t hash = fnv1a(bytes());
  block_->hash.store(hash, std::memory_order_relaxed);
  return hash;
}

void Value::destroy(Block* block) noexcept { ::operator delete(block); }

}  // namespace bruit::core
