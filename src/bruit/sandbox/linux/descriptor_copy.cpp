#include "bruit/sandbox/linux/descriptor_copy.h"

#include <sys/epoll.h>

#include <array>
#include <cerrno>

namespace bruit::sandbox {
namespace {

// epoll has the bits of poll(), and always reports a hang-up and an error.
std::uint32_t edges_of(short events) { return static_cast<std::uint16_t>(events) | EPOLLET; }

}  // namespace

// The program may keep the file open. Its entry would then outlast this object, and point to it.
DescriptorCopy::~DescriptorCopy() {
  if (events_ != 0) ::epoll_ctl(watcher_, EPOLL_CTL_DEL, descriptor_.get(), nullptr);
}

bool DescriptorCopy::is_watched_for(short events) const {
  return (edges_of(events) & ~events_) == 0;
}

void CopyWatcher::watch(DescriptorCopy& copy, short events) {
  if (copy.is_watched_for(events)) return;
  if (!instance_.is_open()) instance_ = Descriptor(::epoll_create1(EPOLL_CLOEXEC));
  epoll_event entry{.events = copy.events_ | edges_of(events), .data = {.ptr = &copy}};
  const int operation = copy.events_ == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;
  if (::epoll_ctl(instance_.get(), operation, copy.descriptor_.get(), &entry) != 0) return;
  copy.watcher_ = instance_.get();
  copy.events_ = entry.events;
}

void CopyWatcher::collect() const {
  constexpr int batch = 64;
  std::array<epoll_event, batch> events;
  for (bool has_more = instance_.is_open(); has_more;) {
    const int count = ::epoll_wait(instance_.get(), events.data(), batch, 0);
    has_more = count == batch || (count < 0 && errno == EINTR);
    for (int index = 0; index < count; ++index) {
      ++static_cast<DescriptorCopy*>(events.at(index).data.ptr)->wakeups_;
    }
  }
}

}  // namespace bruit::sandbox
