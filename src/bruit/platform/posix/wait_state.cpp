#include "bruit/platform/wait_state.h"

#include "bruit/platform/processes.h"

namespace bruit::platform {

bool can_observe_waiting() { return false; }

WaitState wait_state(pid_t process) {
  return is_runnable(process) ? WaitState::busy : WaitState::unknown;
}

}  // namespace bruit::platform
