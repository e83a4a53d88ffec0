// The tracer's copies of the descriptors of programs, and what tells it which of them have changed.
#pragma once

#include <cstdint>
#include <utility>

#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {

class DescriptorCopy {
 public:
  // `descriptor` is closed if the tracer could not get a copy.
  explicit DescriptorCopy(Descriptor descriptor) : descriptor_(std::move(descriptor)) {}
  ~DescriptorCopy();
  DescriptorCopy(const DescriptorCopy&) = delete;
  DescriptorCopy& operator=(const DescriptorCopy&) = delete;

  const Descriptor& descriptor() const { return descriptor_; }
  // Whether wakeups() rises when one of these events of poll() begins.
  bool is_watched_for(short events) const;
  // As of the latest CopyWatcher::collect(). It may also rise without a reason.
  std::uint64_t wakeups() const { return wakeups_; }

 private:
  friend class CopyWatcher;

  Descriptor descriptor_;
  int watcher_ = -1;          // the epoll instance; it is set exactly if `events_` is not zero
  std::uint32_t events_ = 0;  // that the instance has for this copy
  std::uint64_t wakeups_ = 0;
};

// It must outlive the copies that it watches.
class CopyWatcher {
 public:
  // Adds these events of poll() to those for which the copy is watched. It may fail silently.
  void watch(DescriptorCopy& copy, short events);
  // Brings the wakeups of all copies up to date, in time that is linear in those that have risen.
  void collect() const;

 private:
  Descriptor instance_;
};

}  // namespace bruit::sandbox
