#include "bruit/sandbox/linux/handlers/credentials.h"

#include <sys/socket.h>
#include <sys/syscall.h>

#include "bruit/sandbox/linux/handlers/transfer.h"

namespace bruit::sandbox {
namespace {

// The address of the credentials in the message of the current call, or 0.
Word address_of_credentials(const Tracee& tracee) {
  const auto header = tracee.get<MessageHeader>(tracee.arg(1));
  for (Word at = 0; at + CMSG_LEN(sizeof(ucred)) <= header.control_size;) {
    const auto head = tracee.get<cmsghdr>(header.control + at);
    if (head.cmsg_len < CMSG_LEN(0) || head.cmsg_len > header.control_size - at) break;
    if (head.cmsg_level == SOL_SOCKET && head.cmsg_type == SCM_CREDENTIALS) {
      return header.control + at + CMSG_LEN(0);
    }
    at += CMSG_ALIGN(head.cmsg_len);
  }
  return 0;
}

// Runs the call now if its handler has left it to the kernel.
void complete_message_call(Thread& thread, Next next) {
  if (next != Next::run || thread.is_repeating || thread.result) return;
  finish(thread, thread.tracee.run_call());
}

Next send_credentials(Machine& machine, Thread& thread, decltype(CallRule::handler) handler) {
  const Tracee& tracee = thread.tracee;
  const Word address = address_of_credentials(tracee);
  if (address == 0) return handler(machine, thread);
  const auto given = tracee.get<ucred>(address);
  ucred real = given;
  real.pid = machine.ids.to_real(given.pid);
  if (machine.image() != nullptr) real.uid = real.gid = 0;  // pretended_user.h
  tracee.put(address, real);
  const Next next = handler(machine, thread);
  complete_message_call(thread, next);
  tracee.put(address, given);
  return next;
}

// With MSG_WAITALL, only the first step receives control messages.
Next receive_credentials(Machine& machine, Thread& thread, decltype(CallRule::handler) handler) {
  const Tracee& tracee = thread.tracee;
  const bool has_room =
      thread.transferred == 0 && tracee.get<MessageHeader>(tracee.arg(1)).control_size > 0;
  const Next next = handler(machine, thread);
  if (!has_room) return next;
  complete_message_call(thread, next);
  const bool has_received = thread.transferred > 0 || thread.result.value_or(-1) >= 0;
  if (const Word address = has_received ? address_of_credentials(tracee) : 0; address != 0) {
    auto sender = tracee.get<ucred>(address);
    const Process* const process = machine.find_process(sender.pid);
    if (process != nullptr && machine.image() != nullptr) process->user.own(sender.uid, sender.gid);
    sender.pid = machine.ids.to_virtual(sender.pid);
    tracee.put(address, sender);
  }
  return next;
}

}  // namespace

Next with_credentials(Machine& machine, Thread& thread, decltype(CallRule::handler) handler) {
  const long number = thread.tracee.number();
  if (number == SYS_sendmsg) return send_credentials(machine, thread, handler);
  const bool may_receive = number == SYS_recvmsg && machine.passes_credentials;
  return may_receive ? receive_credentials(machine, thread, handler) : handler(machine, thread);
}

}  // namespace bruit::sandbox
