// An image has the memory and the registers of all programs of a sandbox. It turns their puppets
// (tape.h) into those programs.
//
// The pages are copied into ordinary memory. Pages that were mapped from the tape would behave
// differently, as when MADV_DONTNEED must clear them.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/linux/warm/puppets.h"

namespace bruit::sandbox {

// The memory that programs may have changed through a shared mapping, and may have unmapped since.
struct SharedMemory {
  // Call this before each call on the tape, so that the recorder and the player have the same.
  void note(const Tracee& call);

  // A browser maps hundreds. They get the upper half of the usual limit of descriptors.
  static constexpr int files_max = 512;
  std::vector<Descriptor> files;  // They are in memory, and no disk covers them.
  std::set<int> segments;         // of System V
};

bool is_shared_mmap(const Registers& call);

// What empties a program that exec has just loaded, or nothing if it cannot become a puppet.
std::optional<CallList> calls_that_empty(const Thread& thread);
// What a puppet does for a call of mremap() that has just returned this address.
CallList calls_that_remap(const Tracee& call, Word address);

// Adds the pages to the file of the tapes, and returns the rest of the image. Returns nothing if
// that file is full, or if a puppet could not get the same state now.
std::optional<std::string> store_image(Machine& machine, const SharedMemory& shared);
// It leaves alone the programs that have yet to run. Throws TapeMismatch.
void restore_image(Machine& machine, const SharedMemory& shared, std::string_view image);

}  // namespace bruit::sandbox
