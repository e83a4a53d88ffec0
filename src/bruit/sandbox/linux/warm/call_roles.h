// CallRoles: decides what a puppet (tape.h) does with each call of a recorded program.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/linux/warm/tape_inputs.h"

namespace bruit::sandbox {

// A puppet skips the first three.
enum class CallRole : std::uint8_t {
  query,       // It changes nothing.
  input_open,  // It opens an input. The next role uses the descriptor (input_descriptors.h).
  input_use,
  made,
  made_on_kernel_file,  // This open() is made, and the reads of its descriptor are skipped.
  made_with_contact,    // Its result may depend on other hosts, or on the host's earlier starts.
  unsupported,
};

// The harmless calls that change only the program's memory, or its mask of signals. The filter of
// a recorded program stops all others.
std::vector<long> calls_unseen_by_tapes();

// For the result of a call with the role `made_on_kernel_file`.
bool is_open_kernel_file(const Machine& machine, Thread& thread, int descriptor);

class CallRoles {
 public:
  // `inputs` outlives the object, and gets the files that the skipped calls read.
  CallRoles(Machine& machine, TapeInputs& inputs, bool is_first_start)
      : machine_(machine), inputs_(inputs), is_first_start_(is_first_start) {}

  // The call has not been handled yet.
  CallRole role_of(Thread& thread, const Tracee& call);
  // The same for a program that exec has just loaded. Returns whether that has made a contact.
  bool note_program(const Thread& thread);

 private:
  CallRole role_of_lookup(const Tracee& call, const GuestPath& given);
  CallRole role_of_paths(const Tracee& call, const std::vector<GuestPath>& paths);
  CallRole role_of_mapping(Thread& thread, const Tracee& call) const;
  bool is_shared(const std::string& path) const;
  bool is_contact(const std::string& path) const;

  Machine& machine_;
  TapeInputs& inputs_;
  bool is_first_start_;
};

}  // namespace bruit::sandbox
