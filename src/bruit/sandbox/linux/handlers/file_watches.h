// inotify, whose watches are the kernel's.
//
// Many programs watch settings that never change during a test, and such a watch has no effect. So
// the sandbox reports a watch only when it matters: when a program reads an event, or when another
// sandbox causes one, for which the program might otherwise wait unnoticed.
#pragma once

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// For any call that reads from an inotify instance, once that call cannot block.
Next read_file_events(Machine& machine, Thread& thread);

// Call this after threads of the machine have run. Returns whether one of its instances has new
// events, which a call such as rename() causes without counting in Machine::changes.
bool find_file_events(Machine& machine);

}  // namespace bruit::sandbox
