// Warm starts. A search starts the same programs in every test, and most of their CPU time goes
// into loading libraries and modules.
//
// The *prologue* of a program lasts from its exec until its first call that does more than read
// files which the test has not changed. It is a function of those files and of a key: the command,
// the environment, the clock, the random generator, the ids and whatever else exec passes on. So
// the tracer stores the process at the end of its prologue, and turns a later process with the same
// key and the same files into a copy.
//
// A prologue only watches, and lies within one turn of its thread. A run is therefore the same with
// a warm start, without one, and without any prologue.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/linux/warm/process_copy.h"
#include "bruit/sandbox/linux/warm/prologue_inputs.h"

namespace bruit::sandbox {

// The harmless calls whose effects a copy has, or that have none. The filter stops the others
// quietly, so that a prologue ends before them.
std::vector<long> unseen_calls_of_prologues();

class Prologue {
 public:
  // Call this after prepare_image(), in a long first turn. Returns nothing if the process has
  // become a copy, or if it cannot have a warm start.
  static std::optional<Prologue> begin(Machine& machine, Thread& thread);

  // Call this at each stop of the filter, before the call is handled.
  bool includes_call();
  // Call this if it does not. Returns true if the thread must be resumed to make that call again.
  bool store();

 private:
  Prologue(Machine& machine, Thread& thread);

  bool restore();
  bool includes_lookup(const Tracee& call, int index, bool follows_link);
  bool includes_descriptor(int descriptor, bool reads);
  bool includes_ipv6_probe(const Tracee& call);
  bool includes_nscd_probe(const Tracee& call);
  bool add_loaded_files(const std::vector<MemoryRegion>& regions);

  Machine* machine_;
  Thread* thread_;
  std::map<int, std::string> inherited_;  // the descriptors at exec, with their state
  std::string key_;
  ProcessOrigin origin_;
  PrologueInputs inputs_;
  std::uint64_t first_changes_;  // Machine::changes
  std::uint32_t calls_ = 0;
  std::uint32_t probes_ = 0;  // the sockets that includes_ipv6_probe() has admitted
  std::uint32_t bound_probes_ = 0;
  bool has_copied_descriptor_ = false;
};

}  // namespace bruit::sandbox
