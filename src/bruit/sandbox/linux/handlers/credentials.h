// The process ids in SCM_CREDENTIALS, which are virtual for programs and real for the kernel.
#pragma once

#include "bruit/sandbox/linux/calls.h"

namespace bruit::sandbox {

// Lets `handler` handle any call, and translates the credentials of sendmsg() and recvmsg().
Next with_credentials(Machine& machine, Thread& thread, decltype(CallRule::handler) handler);

}  // namespace bruit::sandbox
