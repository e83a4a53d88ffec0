// The settings of the memory allocator, if the agent is built with mimalloc.
#pragma once

#include "bruit/mesh/options.h"

namespace bruit::agent {

// Gives the keys a RowHeap, and asks for transparent huge pages for the memory that a member with
// these options needs. The lookup of a key among millions otherwise misses the TLB three times. It
// is called before an agent starts, and asks for none if the environment has
// MIMALLOC_LARGE_OS_PAGES.
void tune_allocator(const mesh::Options& options);

}  // namespace bruit::agent
