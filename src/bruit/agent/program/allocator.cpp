#include "bruit/agent/program/allocator.h"

#ifdef BRUIT_HAS_MIMALLOC
#include <mimalloc.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <cstddef>
#include <cstdlib>
#include <memory>

#include "bruit/agent/protocol/limits.h"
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

  if (std::getenv("MIMALLOC_LARGE_OS_PAGES") != nullptr) return;
  // Under a limit of the address space, the range could leave no room for the stacks of threads.
  rlimit addresses{};
  if (::getrlimit(RLIMIT_AS, &addresses) != 0 || addresses.rlim_cur != RLIM_INFINITY) return;

  const std::size_t wanted =
      bytes_per_counted_byte * (options.key_bytes_max + options.retain_bytes) + buffer_bytes;
  const std::size_t size = wanted / segment_bytes * segment_bytes;
  std::size_t mapped = size + segment_bytes;
  void* start =
      ::mmap(nullptr, mapped, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (start == MAP_FAILED) return;
  std::align(segment_bytes, size, start, mapped);
  if (::madvise(start, size, MADV_HUGEPAGE) != 0) return;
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
