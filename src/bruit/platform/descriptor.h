// Ownership of a file descriptor. It is the same on every system, so its users link nothing.
#pragma once

#include <unistd.h>

#include <utility>

namespace bruit::platform {

class Descriptor {
 public:
  Descriptor() = default;
  // A negative number, as a failed system call returns it, gives a descriptor that is not open.
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() { close(); }

  int get() const { return number_; }
  bool is_open() const { return number_ >= 0; }
  void close() {
    if (is_open()) ::close(std::exchange(number_, -1));
  }

 private:
  int number_ = -1;
};

}  // namespace bruit::platform
