// RowHeap: an allocator that merges adjacent free blocks, and returns large ones to the system.
//
// mimalloc gives each size its own pages, and one live key keeps a whole page from other sizes. If
// the values of a cache change their size, and a few keys of each size stay, the memory therefore
// grows by the whole cache for each size. Here the hole between two keys serves any smaller size.
//
// Free blocks are in lists by size, as in TLSF, so that allocating and freeing take constant time.
// A block begins with its size and flags. A free one then has its links, and ends with its size.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

namespace bruit::agent {

// It is not thread-safe.
class RowHeap {
 public:
  static constexpr std::size_t alignment = 8;

  // `range` is a mapping of whole pages without access rights. Once blocks of `idle_bytes_max` are
  // free and may be resident, the heap returns their whole pages to the system.
  RowHeap(std::span<std::byte> range, std::size_t idle_bytes_max);

  // It reads only constants, so any thread may call it at any time.
  bool owns(const void* memory) const;
  // Returns null if the range is full.
  void* allocate(std::size_t size);
  void deallocate(void* memory);

 private:
  struct Block;
  // Each power of two has this many lists.
  static constexpr unsigned step_bits = 5;
  static constexpr std::size_t list_count = 64 << step_bits;

  static std::size_t list_of(std::size_t size);
  Block* find_block(std::size_t size) const;
  bool grow(std::size_t size);
  void link(Block* block, std::size_t size, bool is_returned);
  void unlink(Block* block);
  void merge_and_link(Block* block);
  void return_pages();

  std::span<std::byte> range_;
  std::size_t used_ = 0;  // the accessible start of the range, which ends with an empty block
  std::size_t idle_bytes_max_;
  std::size_t free_bytes_ = 0;
  std::size_t freed_bytes_ = 0;                             // since the latest return_pages()
  std::array<Block*, list_count> lists_{};                  // No two free blocks are adjacent.
  std::array<std::uint64_t, list_count / 64> is_filled_{};  // one bit for each list
};

}  // namespace bruit::agent
