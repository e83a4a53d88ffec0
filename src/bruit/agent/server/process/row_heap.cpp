#include "bruit/agent/server/process/row_heap.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <functional>
#include <memory>

namespace bruit::agent {
namespace {

constexpr std::size_t heap_word = sizeof(std::size_t);
constexpr std::size_t heap_block_min = 4 * heap_word;
constexpr std::size_t heap_growth = std::size_t{2} << 20;  // one huge page

// The flags in a block's size.
constexpr std::size_t is_free_flag = 1, follows_free_flag = 2, is_returned_flag = 4;

std::size_t round_up(std::size_t size, std::size_t unit) { return (size + unit - 1) / unit * unit; }

}  // namespace

struct RowHeap::Block {
  std::size_t header;
  Block* next;  // These two are in free blocks only.
  Block* previous;

  static Block* at(std::byte* address) { return reinterpret_cast<Block*>(address); }
  std::byte* bytes() { return reinterpret_cast<std::byte*>(this); }
  std::size_t size() const { return header & ~(alignment - 1); }
  bool has(std::size_t flag) const { return (header & flag) != 0; }
  Block* after() { return at(bytes() + size()); }
  // It needs follows_free_flag.
  Block* before() {
    std::size_t distance = 0;
    std::memcpy(&distance, bytes() - heap_word, heap_word);
    return at(bytes() - distance);
  }
};

RowHeap::RowHeap(std::span<std::byte> range, std::size_t idle_bytes_max)
    : range_(range), idle_bytes_max_(idle_bytes_max) {}

bool RowHeap::owns(const void* memory) const {
  const std::less<const void*> is_below;
  return !is_below(memory, range_.data()) && is_below(memory, range_.data() + range_.size());
}

// --- The lists ---

std::size_t RowHeap::list_of(std::size_t size) {
  const auto shift = static_cast<unsigned>(std::bit_width(size)) - 1 - step_bits;
  return (std::size_t{shift} << step_bits) + (size >> shift);
}

// In the list of `size` itself, only the first block is tried. It fits if all values have one size.
RowHeap::Block* RowHeap::find_block(std::size_t size) const {
  const std::size_t own = list_of(size);
  if (lists_[own] != nullptr && lists_[own]->size() >= size) return lists_[own];
  for (std::size_t list = own + 1; list < list_count; list = round_up(list + 1, 64)) {
    const std::uint64_t filled = is_filled_[list / 64] >> list % 64;
    if (filled != 0) return lists_[list + static_cast<std::size_t>(std::countr_zero(filled))];
  }
  return nullptr;
}

void RowHeap::link(Block* block, std::size_t size, bool is_returned) {
  const std::size_t list = list_of(size);
  *block = {size | is_free_flag | (is_returned ? is_returned_flag : 0), lists_[list], nullptr};
  std::memcpy(block->bytes() + size - heap_word, &size, heap_word);
  block->after()->header |= follows_free_flag;
  if (block->next != nullptr) block->next->previous = block;
  lists_[list] = block;
  is_filled_[list / 64] |= std::uint64_t{1} << list % 64;
  free_bytes_ += size;
}

void RowHeap::unlink(Block* block) {
  const std::size_t list = list_of(block->size());
  (block->previous != nullptr ? block->previous->next : lists_[list]) = block->next;
  if (block->next != nullptr) block->next->previous = block->previous;
  if (lists_[list] == nullptr) is_filled_[list / 64] &= ~(std::uint64_t{1} << list % 64);
  free_bytes_ -= block->size();
}

void RowHeap::merge_and_link(Block* block) {
  std::size_t size = block->size();
  if (Block* const after = block->after(); after->has(is_free_flag)) {
    unlink(after);
    size += after->size();
  }
  if (block->has(follows_free_flag)) {
    block = block->before();
    unlink(block);
    size += block->size();
  }
  link(block, size, false);
}

// --- The system's memory ---

// The empty block at the end becomes the start of the new one.
bool RowHeap::grow(std::size_t size) {
  const std::size_t added = round_up(size + size / 8 + heap_word, heap_growth);
  std::byte* const start = range_.data() + used_;
  if (added > range_.size() - used_ || ::mprotect(start, added, PROT_READ | PROT_WRITE) != 0) {
    return false;
  }
  Block* const block = Block::at(used_ == 0 ? start : start - heap_word);
  block->header |= used_ == 0 ? added - heap_word : added;
  used_ += added;
  merge_and_link(block);
  return true;
}

void RowHeap::return_pages() {
  const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  freed_bytes_ = 0;
#ifdef MADV_NOHUGEPAGE
  // The kernel would fill the holes again, in order to form huge pages.
  ::madvise(range_.data(), range_.size(), MADV_NOHUGEPAGE);
#endif
  for (Block* const first : std::span(lists_).subspan(list_of(page))) {
    for (Block* block = first; block != nullptr; block = block->next) {
      if (block->has(is_returned_flag)) continue;
      block->header |= is_returned_flag;
      void* inner = block + 1;
      std::size_t size = block->size() - heap_block_min;
      if (std::align(page, page, inner, size) != nullptr) {
        ::madvise(inner, size / page * page, MADV_DONTNEED);
      }
    }
  }
}

// --- Blocks ---

void* RowHeap::allocate(std::size_t size) {
  if (size > range_.size()) return nullptr;
  size = std::max(round_up(size + heap_word, alignment), heap_block_min);
  Block* block = find_block(size);
  if (block == nullptr && grow(size)) block = find_block(size);
  if (block == nullptr) return nullptr;
  unlink(block);
  if (const std::size_t rest = block->size() - size; rest >= heap_block_min) {
    link(Block::at(block->bytes() + size), rest, block->has(is_returned_flag));
    block->header = size;
  } else {
    block->header = block->size();
    block->after()->header &= ~follows_free_flag;
  }
  return block->bytes() + heap_word;
}

void RowHeap::deallocate(void* memory) {
  Block* const block = Block::at(static_cast<std::byte*>(memory) - heap_word);
  freed_bytes_ += block->size();
  merge_and_link(block);
  if (std::min(freed_bytes_, free_bytes_) >= idle_bytes_max_) return_pages();
}

}  // namespace bruit::agent
