// Ownership of a file descriptor, and errors of system calls.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace bruit::agent {

class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }

  int get() const { return number_; }
  explicit operator bool() const { return number_ >= 0; }

 private:
  int number_;
};

inline bool write_whole(int descriptor, std::string_view bytes) {
  return bytes.empty() ||
         std::cmp_equal(::write(descriptor, bytes.data(), bytes.size()), bytes.size());
}

inline std::string last_error() { return std::generic_category().message(errno); }

}  // namespace bruit::agent
