#include "bruit/agent/program/allocator.h"

#ifdef BRUIT_HAS_MIMALLOC
#include <mimalloc.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <new>
#include <span>

#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/server/process/row_heap.h"

namespace bruit::agent {
namespace {

// Smaller rows stay with mimalloc, which is faster and has no header. It has few sizes for them,
// and --key-bytes counts several times their memory.
constexpr std::size_t heap_row_bytes_min = 112;

// It is set before the second thread starts. It is never destroyed, because rows may outlive
// main().
constinit RowHeap* row_heap = nullptr;
constinit std::mutex row_heap_mutex;

// Returns a range of addresses that takes no memory yet, or null.
std::byte* reserve_addresses(std::size_t size, std::size_t alignment) {
  std::size_t mapped = size + alignment;
  void* start =
      ::mmap(nullptr, mapped, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (start == MAP_FAILED) return nullptr;
  return static_cast<std::byte*>(std::align(alignment, size, start, mapped));
}

// Holes take addresses even when they take no memory. Rows that do not fit go to mimalloc.
void create_row_heap(std::size_t key_room, rlim_t addresses_max, bool wants_huge_pages) {
  constexpr std::size_t huge_page_bytes = 2 * mebibyte;
  constexpr std::size_t addresses_per_counted_byte = 8;
  const std::size_t wanted = addresses_per_counted_byte * std::max(key_room, 32 * mebibyte);
  const std::size_t size =
      std::min<std::size_t>(wanted, addresses_max / 4) / huge_page_bytes * huge_page_bytes;
  std::byte* const start = reserve_addresses(size, huge_page_bytes);
  if (start == nullptr) return;
  if (wants_huge_pages) ::madvise(start, size, MADV_HUGEPAGE);
  row_heap = new RowHeap(std::span(start, size), std::max(key_room / 4, 2 * huge_page_bytes));
}

}  // namespace
}  // namespace bruit::agent

// The core allocates the rows of keys with this form.
void* operator new(std::size_t size, std::align_val_t alignment) {
  using namespace bruit::agent;
  if (static_cast<std::size_t>(alignment) > RowHeap::alignment) {
    return mi_new_aligned(size, static_cast<std::size_t>(alignment));
  }
  if (row_heap != nullptr && size >= heap_row_bytes_min) {
    const std::scoped_lock lock(row_heap_mutex);
    if (void* const memory = row_heap->allocate(size)) return memory;
  }
  return mi_new(size);
}

void operator delete(void* memory, std::align_val_t /*alignment*/) noexcept {
  using namespace bruit::agent;
  if (row_heap == nullptr || !row_heap->owns(memory)) return mi_free(memory);
  const std::scoped_lock lock(row_heap_mutex);
  row_heap->deallocate(memory);
}

void operator delete(void* memory, std::size_t /*size*/, std::align_val_t alignment) noexcept {
  operator delete(memory, alignment);
}
#endif

namespace bruit::agent {

// mimalloc's own option for large pages first tries the host's pool of reserved huge pages. That
// pool belongs to other programs, and in a container that may use none of it, the mapping succeeds
// and the first access raises SIGBUS. The agent therefore gives mimalloc a range of addresses that
// is marked for transparent huge pages. The range takes no memory until mimalloc commits a part.
// If the range is full or a call fails, mimalloc uses ordinary pages.
void tune_allocator([[maybe_unused]] const mesh::Options& options) {
#ifdef BRUIT_HAS_MIMALLOC
  constexpr std::size_t segment_bytes = 64 * mebibyte;  // the largest of any version of mimalloc
  constexpr std::size_t buffer_bytes = 512 * mebibyte;  // of the clients and the peers
  constexpr std::size_t bytes_per_counted_byte = 3;     // with expired keys and the indexes

  const bool wants_huge_pages = std::getenv("MIMALLOC_LARGE_OS_PAGES") == nullptr;
  rlimit addresses{};
  if (::getrlimit(RLIMIT_AS, &addresses) != 0) return;
  create_row_heap(options.key_bytes_max, addresses.rlim_cur, wants_huge_pages);
  // Under a limit of the address space, the range could leave no room for the stacks of threads.
  if (!wants_huge_pages || addresses.rlim_cur != RLIM_INFINITY) return;

  const std::size_t wanted =
      bytes_per_counted_byte * (options.key_bytes_max + options.retain_bytes) + buffer_bytes;
  const std::size_t size = wanted / segment_bytes * segment_bytes;
  std::byte* const start = reserve_addresses(size, segment_bytes);
  if (start == nullptr || ::madvise(start, size, MADV_HUGEPAGE) != 0) return;
#if MI_MALLOC_VERSION >= 300
  // These versions have reserved a range of their own before main(), and fill it first. No call
  // returns that range, but an allocation this early lies within its first segment.
  const std::size_t reserved = mi_option_get_size(mi_option_arena_reserve);
  if (void* const early = mi_malloc_aligned(1, 64 * kibibyte); early != nullptr) {
    if (reserved > segment_bytes) ::madvise(early, reserved - segment_bytes, MADV_HUGEPAGE);
    mi_free(early);
  }
#endif
  mi_manage_os_memory(start, size, /*is_committed=*/false, /*is_large=*/false, /*is_zero=*/true,
                      /*numa_node=*/-1);
#endif
}

}  // namespace bruit::agent
