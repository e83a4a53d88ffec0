// How much of a socket's output the operating system still holds.
#pragma once

#include <sys/ioctl.h>
#include <sys/socket.h>

#include <cstddef>

namespace bruit::mesh::detail {

// For TCP, returns the bytes that the peer has not acknowledged. For a Unix socket on Linux, it
// returns the memory of the buffers that the peer has not read completely, which exceeds their
// bytes. It returns zero if the system cannot tell.
inline std::size_t send_queue_size(int socket) {
  int size = 0;
#ifdef SO_NWRITE
  socklen_t length = sizeof size;
  const int result = ::getsockopt(socket, SOL_SOCKET, SO_NWRITE, &size, &length);
#else
  const int result = ::ioctl(socket, TIOCOUTQ, &size);  // the synonym of SIOCOUTQ
#endif
  return result == 0 && size > 0 ? static_cast<std::size_t>(size) : 0;
}

}  // namespace bruit::mesh::detail
