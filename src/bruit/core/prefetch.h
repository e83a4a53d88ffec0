// A hint that memory will soon be read.
#pragma once

namespace bruit::core {

// GCC removes the calls of a function that only prefetches, because it sees no effect in them. The
// empty statement counts as one.
inline void prefetch_line(const void* address) {
  __builtin_prefetch(address);
  asm volatile("");
}

}  // namespace bruit::core
